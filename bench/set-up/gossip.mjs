import { chaos, lateMessages, ms, seconds } from 'lightcone'
import { expect, test } from 'vitest'
import { measureSimulated } from './meter.mjs'

/** Has a bug: it does not save its items, so a crash loses them. */
class Replica {
  items = []

  constructor(peers, send) {
    this.peers = peers
    this.send = send
    this.gossip()
  }

  add(items) {
    this.items = [...new Set([...this.items, ...items])]
  }

  gossip() {
    for (const peer of this.peers) this.send(peer, { type: 'gossip', items: this.items })
    setTimeout(() => this.gossip(), 1000)
  }
}

// One seed, because releases order their searches differently, and would shrink different failures.
const options = { seed: 1, faults: [chaos({ every: seconds(1) }), lateMessages()] }

test('every replica gets every accepted item', () =>
  measureSimulated(options, async (sim) => {
    const ids = ['a', 'b', 'c']
    const handles = ids.map((id) =>
      sim.node(id, (node) => {
        const peers = ids.filter((peer) => peer !== id)
        const replica = new Replica(peers, node.send)
        node.onMessage((message) => replica.add(message.items))
        return replica
      }),
    )
    const accepted = []
    for (const handle of handles) {
      await sim.sleep(ms(700))
      const item = `from ${handle.name}`
      await handle
        .run((replica) => replica.add([item]))
        .then(
          () => accepted.push(item),
          (error) => expect(error.name).toBe('CrashError'),
        )
    }
    await sim.endFaults()
    for (const handle of handles)
      for (const item of accepted)
        await expect.poll(() => handle.value?.items, { timeout: 30_000 }).toContain(item)
  }))
