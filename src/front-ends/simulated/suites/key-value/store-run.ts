import type { Sim } from '../../../../real-code/inline/sim-interface.ts'
import { sortBy } from '../../../../simulator/data/collections.ts'
import { emitDiagnostic } from '../../../../simulator/kernel/diagnostics.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import { getSuiteNotes } from '../../checks/test-observations.ts'
import { Client, type Wait } from './client.ts'
import { Cluster } from './cluster.ts'
import { describeCourse } from './finding-text.ts'
import { probeOpenWrites } from './hanging-writes.ts'
import { Interruptions } from './interruptions.ts'
import { KeySweeps } from './membership/key-sweeps.ts'
import { Operator } from './membership/operator.ts'
import { listTried } from './omissions.ts'
import { runNotes } from './pass-report.ts'
import { poll } from './polling.ts'
import { hasEnded } from './request.ts'
import type { RunSettings } from './settings.ts'
import { type Load, type MembershipStep, type Role, type Step, toMicros } from './steps.ts'
import { StoreChecks } from './store-checks.ts'
import { Updates } from './updates.ts'

/** How long a step waits for another server to take over, in timeouts. */
const takeoverTimeouts = { get: 2, put: 4 }

/** How long `find-leader` watches the messages, in timeouts. */
const observationTimeouts = 0.3

/** A store that needs more timeouts for its first write probably has a longer timeout. */
const startUpTimeoutsMax = 6

/** The body of one run of the key-value suite, which executes the steps of its plan. */
export class StoreRun {
  private readonly sim: Sim
  private readonly settings: RunSettings
  private readonly client: Client
  private readonly cluster: Cluster
  private readonly checks: StoreChecks
  private readonly updates: Updates
  private readonly interruptions: Interruptions
  private readonly operator: Operator
  private readonly sweeps: KeySweeps
  /** The number of requests before the current episode. */
  private episodeStart = 0

  constructor(sim: Sim, settings: RunSettings) {
    this.sim = sim
    this.settings = settings
    this.client = new Client(sim, settings)
    this.cluster = new Cluster(this.client, settings)
    this.checks = new StoreChecks(this.client, this.cluster, settings)
    this.updates = new Updates(this.client, this.cluster, settings)
    this.interruptions = new Interruptions(this.client, this.cluster, this.updates, settings)
    this.operator = new Operator(this.client, this.cluster, settings)
    this.sweeps = new KeySweeps(this.client, this.cluster, this.updates, settings)
    getSuiteNotes(this.client.node.run).describeFaults = () =>
      describeCourse(this.cluster.listFaults(), this.client.members.changes)
    this.cluster.control.onSend((...send) => this.client.traffic.add(...send))
  }

  async run(): Promise<void> {
    const { adapter, timeout, isAdapterCheck } = this.settings
    await this.client.sleep(timeout)
    if (adapter.setup !== undefined && !(await this.setUp())) this.note(runNotes.skipped)
    else if (isAdapterCheck) {
      await this.checks.requireWorkingAdapter()
      if (adapter.addServer !== undefined) await this.operator.requireWorkingAdapter()
    } else await this.testStore()
    this.client.close()
  }

  private async testStore(): Promise<void> {
    const { client, cluster, checks, interruptions, operator, settings } = this
    const { members } = client
    const { faultPeriod, timeout } = settings
    for (const step of this.sim.operations as Step[]) {
      if (step.type === 'settle') {
        if (members.changes.length > 0) await operator.complete()
        // It would demand a write.
        if (interruptions.isExhausted || members.hasOpenChange()) break
      }
      await this.execute(step)
    }
    if (members.changes.length > 0) await operator.complete()
    await cluster.endFaults()
    await client.sleep(Math.max(timeout / 2, (faultPeriod?.end ?? 0) - client.now))
    await checks.requireRecovery()
    if (client.openCalls.areEffectsBinding()) await probeOpenWrites(client, timeout)
    await checks.requireSettledRequests()
    if (settings.isRough) await checks.requireWritableKeys()
    await checks.requireAgreedMembers()
    // Those two checks have made further requests.
    await checks.requireSettledRequests()
    const tried = listTried({ client, cluster, checks, interruptions, settings })
    getSuiteNotes(client.node.run).tried = tried
    if (checks.hasSkippedServers) this.note(runNotes.skippedServers)
    if (checks.startUpTime > 0)
      this.note(
        checks.startUpTime > startUpTimeoutsMax * timeout
          ? runNotes.slowStart
          : runNotes.timelyStart,
      )
  }

  /**
   * Returns false if a fault came first, as it may in a guided or a shrunk run. The members may then
   * not know each other, which is no bug of the store.
   */
  private async setUp(): Promise<boolean> {
    const { faultPeriod, timeout } = this.settings
    // Searches give healthy machines such quirks from the start.
    const findFault = () =>
      this.cluster
        .listFaults()
        .find(({ fault }) => fault.type !== 'runtime' && fault.type !== 'disk')
    await this.checks.requireSetup(() => findFault() !== undefined)
    await this.client.sleep(timeout)
    const early = findFault()
    if (early !== undefined && early.at >= (faultPeriod?.start ?? Infinity))
      emitDiagnostic({
        code: 'not-checked',
        subject: 'setup',
        message:
          'runs were skipped, because their faults began before setup had returned. Raise the option deadline, of which setup gets a third.',
      })
    return early === undefined
  }

  private async execute(step: Step): Promise<void> {
    const { client, cluster } = this
    switch (step.type) {
      case 'settle':
        return this.settle(step.rotation, step.second)
      case 'put':
      case 'get':
      case 'cas':
      case 'delete':
        if (step.at !== undefined) await client.sleep(this.scale(step.at) - client.now)
        for (const server of cluster.select(step.to))
          client.send(step.type, server, client.chooseKey(step.key))
        return
      case 'write': {
        const [server] = cluster.select([step.to])
        if (server === undefined) return
        const request = client.send('put', server, client.chooseKey(step.key))
        return client.waitUntil(() => hasEnded(request), this.scale(1))
      }
      case 'poll':
        return this.awaitTakeover(cluster.select(step.to), step.request)
      case 'exclude':
        if (await cluster.exclude(step.role)) await this.checks.requireWrite()
        return
      case 'update':
        return this.updates.make(step)
      case 'read-back':
        return this.updates.readBack(step.to)
      case 'interrupt':
        return this.interruptions.execute(step)
      case 'wait':
        return client.sleep(this.scale(step.lasts))
      case 'await-replies': {
        const requests = client.requests.slice(this.episodeStart)
        return client.waitUntil(() => requests.every(hasEnded), this.scale(step.lasts))
      }
      case 'await-message': {
        const senders = cluster.selectRunning([step.from])
        const recipients = cluster.selectRunning([step.to])
        await this.awaitMessage((from, to) => senders.includes(from) && recipients.includes(to))
        return
      }
      case 'heal':
        return cluster.healLinks()
      case 'slow':
        return cluster.slowLinks()
      case 'partition':
      case 'drop':
      case 'hold':
      case 'delay':
        return cluster.disturbLinks(step)
      case 'pause':
      case 'resume':
      case 'kill':
      case 'crash':
      case 'restart':
        return cluster.disturbNodes(step)
      default:
        return this.executeMembershipStep(step)
    }
  }

  private async executeMembershipStep(step: MembershipStep): Promise<void> {
    const { operator, sweeps } = this
    switch (step.type) {
      case 'start-server':
      case 'select-leaver':
        return operator.begin(step)
      case 'request-change':
        return operator.request(step.to)
      case 'await-change': {
        const isComplete = () => !this.client.members.hasOpenChange()
        return this.createWait(step.load)(isComplete, this.scale(step.lasts))
      }
      case 'await-messages':
        return this.awaitChangeMessages(step.count, step.of)
      case 'complete-changes':
        return operator.complete(this.createWait(step.load))
      case 'divide':
        return this.cluster.divide(step.preferred)
      case 'find-leader':
        return this.findLeader()
      case 'fill':
        return sweeps.fill(step.to, step.count, step.missedBy)
      case 'read-all':
        return sweeps.readAll(step.to, step.missedBy)
      case 'rewrite-all':
        return sweeps.rewriteAll(step.to)
      default:
        return step satisfies never
    }
  }

  private createWait(load: Load | undefined): Wait {
    return load ? this.sweeps.createLoad(load.to, load.seed) : this.client.waitUntil
  }

  private async settle(rotation: number, second?: Role): Promise<void> {
    const { client, cluster } = this
    await cluster.endFaults()
    if (client.requests.length > 0) await client.sleep(this.scale(0.5))
    const { server } = await this.checks.requireWrite()
    cluster.assignRoles(server, rotation, second && cluster.select([second])[0])
    client.node.describer?.addEffect(`takes ${server} for the leader`)
    this.episodeStart = client.requests.length
  }

  /** A follower that forwards a write may acknowledge it first, but it sends only to its leader. */
  private async findLeader(): Promise<void> {
    const { client, cluster } = this
    const candidates = cluster.selectInOrder(['leader', 'unchanged'])
    if (candidates.length === 0) return
    const recipients = new Map(candidates.map((name) => [name, new Set<string>()]))
    client.traffic.onPeerMessage = (from, to) => recipients.get(from)?.add(to)
    client.send('put', candidates[0]!, client.chooseKey('fresh'))
    await client.sleep(this.scale(observationTimeouts))
    client.traffic.onPeerMessage = null
    const [leader] = sortBy(candidates, (name) => -recipients.get(name)!.size)
    cluster.assignRoles(leader!, 0)
    client.node.describer?.addEffect(`takes ${leader} for the leader`)
  }

  private async awaitTakeover(servers: readonly string[], kind: 'put' | 'get'): Promise<void> {
    const { client } = this
    const { timeout } = this.settings
    const success = await poll(client, {
      servers,
      timeout,
      // The first election shows how long one takes, even if the option `timeout` is too low.
      limit: takeoverTimeouts[kind] * Math.max(timeout, this.checks.startUpTime),
      send: (server) =>
        client.send(kind, server, client.chooseKey(kind === 'put' ? 'fresh' : 'acknowledged')),
      isEager: kind === 'get',
    })
    if (kind === 'put' && servers.length > 0)
      this.note(success ? runNotes.takeover : runNotes.noTakeover)
  }

  private async awaitChangeMessages(count: number, role?: Role): Promise<void> {
    const servers = role && this.cluster.selectRunning([role])
    const matches = (...ends: string[]) => servers?.some((name) => ends.includes(name)) ?? true
    for (let left = count; left > 0 && this.client.members.hasOpenChange(); left--)
      if (!(await this.awaitMessage(matches))) return
  }

  /** Returns false if none is sent within a timeout. */
  private async awaitMessage(matches: (from: string, to: string) => boolean): Promise<boolean> {
    const { client } = this
    let isSent = false
    client.traffic.onPeerMessage = (from, to) => {
      isSent ||= matches(from, to)
      if (isSent) client.notify()
    }
    await client.waitUntil(() => isSent, this.scale(1))
    client.traffic.onPeerMessage = null
    return isSent
  }

  private scale(timeouts: number): Micros {
    return toMicros(timeouts, this.settings.timeout)
  }

  private note(label: string): void {
    this.client.node.instance.ctx.note(label)
    this.client.node.describer?.markAsProgress(label)
  }
}
