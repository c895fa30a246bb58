// Protocols on random timers, with an invariant. A bug and its fix share their source text, so the
// steps of one have the same names in the other.

import { ms, seconds } from 'lightcone'
import type { Sim, SimNode } from 'lightcone/inline'

const sleep = (time: number) => new Promise((resolve) => setTimeout(resolve, time))
const ids = ['n1', 'n2', 'n3']

interface Proposal {
  readonly ballot: number
  readonly value?: string
}

/** Single-decree Paxos with an exponential backoff. With the bug, it adopts the oldest proposal. */
class Paxos {
  decided: string | undefined
  private promised = 0
  private accepted: Proposal | null = null
  private readonly node: SimNode

  constructor(node: SimNode, hasBug: boolean) {
    this.node = node
    node.onMessage(({ type, ballot, value }: Proposal & { type: string }) => {
      if (ballot < this.promised) return null
      this.promised = ballot
      if (type === 'accept') this.accepted = { ballot, value }
      return { accepted: this.accepted }
    })
    this.propose(hasBug)
  }

  private async propose(hasBug: boolean) {
    const { name } = this.node
    for (let round = 1; this.decided === undefined; round++) {
      await sleep(5 + Math.random() * 20 * 2 ** Math.min(round, 4))
      const ballot = 10 * round + ids.indexOf(name)
      const promises = await this.callAll({ type: 'prepare', ballot })
      if (promises.length < 2) continue
      const seen = promises.flatMap(({ accepted }) => accepted ?? [])
      const value = seen.sort((a, b) => b.ballot - a.ballot).at(hasBug ? -1 : 0)?.value ?? name
      if ((await this.callAll({ type: 'accept', ballot, value })).length >= 2) this.decided = value
    }
  }

  private async callAll(message: object) {
    const calls = ids.map((id) =>
      this.node.call<{ accepted: Proposal | null }>(id, message, ms(100)).catch(() => null),
    )
    return (await Promise.all(calls)).filter(Boolean)
  }
}

const leaseMs = 300

class LeaseServer {
  holder: string | null = null
  private expiry: NodeJS.Timeout | undefined

  constructor(node: SimNode) {
    node.onMessage(({ sentAt }: { sentAt: number }, from) => {
      if ((this.holder ?? from) !== from) return
      this.holder = from
      clearTimeout(this.expiry)
      this.expiry = setTimeout(() => Object.assign(this, { holder: null }), leaseMs)
      node.send(from, { type: 'granted', sentAt })
    })
  }
}

/** With the bug, it counts its lease from the grant's arrival. */
class LeaseClient {
  isHolder = false
  private expiry: NodeJS.Timeout | undefined

  constructor(node: SimNode, hasBug: boolean) {
    const request = () => {
      node.send('server', { type: 'acquire', sentAt: Date.now() })
      setTimeout(request, 40 + Math.random() * 80)
    }
    request()
    node.onMessage(({ sentAt }: { sentAt: number }) => {
      const timeLeft = leaseMs - 30 - (hasBug ? 0 : Date.now() - sentAt)
      if (timeLeft <= 0) return
      this.isHolder = true
      clearTimeout(this.expiry)
      this.expiry = setTimeout(() => Object.assign(this, { isHolder: false }), timeLeft)
    })
  }
}

export const classProtocols = {
  async backoff(sim: Sim, hasBug: boolean) {
    const nodes = ids.map((id) => sim.node(id, (node) => new Paxos(node, hasBug)))
    sim.always(() => new Set(nodes.flatMap(({ value }) => value?.decided ?? [])).size <= 1)
    await sim.endFaults()
    await sim.until(() => nodes.every(({ value }) => value.decided), seconds(30))
  },
  async lease(sim: Sim, hasBug: boolean) {
    sim.node('server', (node) => new LeaseServer(node))
    const clients = ['a', 'b'].map((id) => sim.node(id, (node) => new LeaseClient(node, hasBug)))
    sim.always(() => !clients.every(({ value }) => value?.isHolder))
    await sim.endFaults()
  },
}
