// Adds and removes servers, as a careful operator would. A call that has failed may still take
// effect, and a call with a whole list of members may undo another. So if two changes have been open
// at once, only a repetition completes either, after all faults and earlier calls have ended. No
// server is switched off while any change is open. A store may refuse a change at every server for
// ever; the run then keeps its servers, and makes no further change.

import { difference } from '../../../../../protocols/problems/node-lists.ts'
import { appendTo } from '../../../../../simulator/data/collections.ts'
import type { Micros } from '../../../../../simulator/kernel/time.ts'
import type { Client, Wait } from '../client.ts'
import type { Cluster } from '../cluster.ts'
import type { RunSettings } from '../settings.ts'
import { type BeginStep, type Leaver, type Role, toMicros } from '../steps.ts'
import { describeUnfinishedChange } from './change-text.ts'
import { type Change, type ChangeCall, hasCallEnded, isComplete, type Members } from './members.ts'

/** In timeouts: how long a new server runs before its addition is requested. */
const startUpTimeouts = 0.1

/** In timeouts: how long restarted servers get to join by themselves, before a call is repeated. */
const recoveryTimeouts = 0.5

/** In timeouts: each pause between two repetitions is so much longer than the last. */
const backoffTimeouts = 1 / 8

export class Operator {
  private readonly client: Client
  private readonly cluster: Cluster
  private readonly members: Members
  private readonly settings: RunSettings
  /** The calls that have not been waited for. */
  private recentCalls: ChangeCall[] = []
  /** Whether a change has begun since the latest `complete`. */
  private hasWork = false
  private hasGivenUp = false
  /** The servers at which `complete` has repeated each change. */
  private readonly repeatedAt = new Map<Change, string[]>()

  constructor(client: Client, cluster: Cluster, settings: RunSettings) {
    this.client = client
    this.cluster = cluster
    this.members = client.members
    this.settings = settings
  }

  /** Starts a new server, or selects one to remove. Either opens a change. */
  async begin(step: BeginStep): Promise<void> {
    const { client, cluster, members } = this
    // Not only by a step of its own, which shrinking could remove.
    const mayOverlap = step.overlaps && this.settings.tolerates.overlappingChanges !== false
    if (!mayOverlap && !(step.keepsFaults && this.isIdle())) await this.complete()
    const isAddition = step.type === 'start-server'
    const name = isAddition ? this.selectNewServer() : this.selectLeaver(step.node)
    if (name === undefined || this.hasGivenUp) return
    const open = members.listOpenChanges()
    for (const call of open.flatMap(({ calls }) => calls)) call.isConclusive = false
    const method = isAddition ? 'addServer' : 'removeServer'
    const overlaps = !this.isIdle()
    members.changes.push({ method, name, begunAt: client.now, overlaps, calls: [] })
    this.hasWork = true
    cluster.noteChange(name, isAddition ? step.side : undefined)
    if (isAddition) await cluster.switchOn(name)
  }

  /** Requests the first change that has had no call. It does not wait for the result. */
  async request(roles: readonly Role[]): Promise<void> {
    const change = this.members.changes.find(({ calls }) => calls.length === 0)
    if (change === undefined || this.hasGivenUp) return
    const timeLeft = change.begunAt + this.scale(startUpTimeouts) - this.client.now
    if (change.method === 'addServer' && timeLeft > 0) await this.client.sleep(timeLeft)
    this.callInTurn(change, this.cluster.selectInOrder(roles))
  }

  /** Ends all faults, repeats the open changes until they return, and switches removed servers off. */
  async complete(wait: Wait = this.client.waitUntil): Promise<void> {
    if (!this.hasWork) return
    this.hasWork = false
    await this.cluster.endFaults()
    await this.awaitEarlierCalls(wait)
    if (this.members.hasOpenChange()) await wait(() => false, this.scale(recoveryTimeouts))
    let end = this.client.now + this.settings.deadline
    for (let round = 0; ; round++) {
      const open = this.members.listOpenChanges()
      if (open.length === 0) return this.switchRemovedServersOff()
      if (this.client.now < end) {
        // A store may accept one open change only after the other.
        const servers = new Set([...this.cluster.select(['leader']), ...this.members.serving])
        await this.repeat(open[round % open.length]!, [...servers], round, wait)
        continue
      }
      await this.repeatAtOtherServers(open, wait)
      this.hasGivenUp = !open.some(isComplete)
      if (this.hasGivenUp) return
      end = this.client.now + this.settings.deadline
    }
  }

  /** Makes one addition and one removal, so that mistakes of the adapter do not go unnoticed. */
  async requireWorkingAdapter(): Promise<void> {
    const steps = [{ type: 'start-server' }, { type: 'select-leaver', node: 'newest' }] as const
    for (const step of steps) {
      await this.begin(step)
      await this.complete()
      const [change] = this.members.listOpenChanges()
      if (change !== undefined)
        throw this.client.refuse([
          describeUnfinishedChange(change, this.settings.deadline),
          this.client.traffic.describeLastReply(),
        ])
    }
  }

  /** Whether no earlier call can still take effect, as one that has failed may. */
  private isIdle(): boolean {
    const haveReturned = this.recentCalls.every(({ returnedAt }) => returnedAt !== undefined)
    return haveReturned && !this.members.hasOpenChange()
  }

  /** The last of a new server's `nodes` must be there, because it may be its seed. */
  private selectNewServer(): string | undefined {
    const { adapter, nodes, spares } = this.settings
    const { changes } = this.members
    const started = changes.filter(({ method }) => method === 'addServer')
    const seed = started.at(-1)?.name ?? nodes.at(-1)
    const isLeaving = changes.some(({ method, name }) => method === 'removeServer' && name === seed)
    return adapter.addServer === undefined || isLeaving ? undefined : spares[started.length]
  }

  /** A store may need as many servers as it began with, for example for a fixed quorum. */
  private selectLeaver(node: Leaver): string | undefined {
    const { adapter, nodes } = this.settings
    const stable = this.members.listStable()
    if (adapter.removeServer === undefined || stable.length <= nodes.length) return undefined
    if (node === 'newest') return stable.at(-1)
    // The newest member stays, as the seed of the next.
    const others = stable.slice(0, -1)
    return node === 'oldest' ? others[0] : (this.cluster.select([node], others)[0] ?? others[0])
  }

  private async callInTurn(change: Change, servers: readonly string[]): Promise<void> {
    const hasOverlap = () => change.overlaps || change !== this.members.changes.at(-1)
    for (const server of servers) {
      if (!this.members.serving.includes(server)) continue
      const call = await this.call(change, server, !hasOverlap())
      // From `complete` on, only its repetitions are made.
      if (call.error === undefined || !this.hasWork || isComplete(change)) return
    }
  }

  /** The last resort: a server that joins or leaves may be the leader by now. */
  private async repeatAtOtherServers(changes: readonly Change[], wait: Wait): Promise<void> {
    for (const change of changes) {
      const servers = difference(this.members.listRunning(), this.repeatedAt.get(change) ?? [])
      if (servers.length > 0) await this.repeat(change, servers, 0, wait)
    }
  }

  /** Calls each server once. */
  private async repeat(
    change: Change,
    servers: readonly string[],
    round: number,
    wait: Wait,
  ): Promise<void> {
    const isDone = () => isComplete(change)
    for (const server of servers) {
      if (isDone()) break
      appendTo(this.repeatedAt, change, server)
      this.call(change, server, true)
      const call = change.calls.at(-1)!
      await wait(() => isDone() || hasCallEnded(call), this.settings.deadline)
    }
    await wait(isDone, this.scale(backoffTimeouts * (round + 1)))
    await this.awaitEarlierCalls(wait)
  }

  private async call(change: Change, server: string, isConclusive: boolean): Promise<ChangeCall> {
    const { client, members } = this
    const { call, outcome } = client.sendChange(change, server, isConclusive)
    change.calls.push(call)
    this.recentCalls.push(call)
    if (await outcome) members.noteReturn(change, call, client.now)
    else call.failedAt = client.now
    client.notify()
    return call
  }

  /** No earlier call may take effect after a later one. Only one that outlasts the deadline is lost. */
  private async awaitEarlierCalls(wait: Wait): Promise<void> {
    await wait(() => this.recentCalls.every(hasCallEnded), this.settings.deadline)
    this.recentCalls = []
    const holdTime = this.cluster.control.getHoldTime()
    if (holdTime > 0) await this.client.sleep(holdTime)
  }

  private async switchRemovedServersOff(): Promise<void> {
    const { client } = this
    const removals = this.members.changes.filter(
      ({ method, switchedOffAt }) => method === 'removeServer' && switchedOffAt === undefined,
    )
    if (removals.length === 0) return
    await client.sleep(this.settings.timeout)
    for (const removal of removals) removal.switchedOffAt = client.now
    await this.cluster.switchOff(removals.map(({ name }) => name))
  }

  private scale(timeouts: number): Micros {
    return toMicros(timeouts, this.settings.timeout)
  }
}
