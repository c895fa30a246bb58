import {
  listCrashTargets,
  type Tolerance,
} from '../../../../protocols/conformance/fault-profiles.ts'
import { difference, without } from '../../../../protocols/problems/node-lists.ts'
import { delayMessages } from '../../../../simulator/faults/delay.ts'
import {
  addNode,
  clog,
  crash,
  degrade,
  type Fault,
  heal,
  partition,
  partitionOneWay,
  pause,
  removeNode,
  restart,
  resume,
  type TimedFault,
} from '../../../../simulator/faults/fault.ts'
import { sortByTime } from '../../../../simulator/faults/generator.ts'
import { kill } from '../../../../simulator/faults/operational-faults.ts'
import { getDuration } from '../../../../simulator/faults/traits.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import { uniform } from '../../../../simulator/network/latency.ts'
import type { DriverControl } from '../../../../simulator/simulation/loop/driver-control.ts'
import type { SimulatedEnvironment } from '../../../../simulator/simulation/loop/simulated-environment.ts'
import type { Client } from './client.ts'
import type { Members } from './membership/members.ts'
import type { RunSettings } from './settings.ts'
import { type LinkStep, type NodeStep, type Role, toMicros } from './steps.ts'

const toleranceByLinkStep: Readonly<Record<LinkStep['type'], keyof Tolerance>> = {
  partition: 'partitions',
  drop: 'partitions',
  hold: 'delays',
  delay: 'delays',
}

/** Slow links between the servers let a client's request overtake their messages. */
const slowLatencyFactors = [8, 12] as const

export interface InjectedFault extends TimedFault {
  /** Where it has stopped its server, as in "before it renames state.json". */
  readonly point?: string
}

/**
 * The roles of the servers in one run, and the faults that its steps inject. A fault that is not
 * tolerated is skipped here, so that this also holds for the steps of a saved failure.
 */
export class Cluster {
  readonly control: DriverControl
  /** When the last server that a step has stopped restarts, in µs. */
  private restartedAt: Micros = 0
  private linksFaultyUntil: Micros = 0
  private readonly client: Client
  private readonly members: Members
  private readonly settings: RunSettings
  private readonly paused = new Set<string>()
  /** The servers that are down until a step restarts them. */
  private readonly stopped = new Set<string>()
  private readonly injected: InjectedFault[] = []
  private roles: Readonly<Record<Role, readonly string[]>> = {
    leader: [],
    first: [],
    second: [],
    changed: [],
    unchanged: [],
    minority: [],
    rest: [],
  }

  constructor(client: Client, settings: RunSettings) {
    this.client = client
    this.members = client.members
    this.settings = settings
    this.control = (client.node.instance.environment as SimulatedEnvironment).control!
    this.assignRoles(settings.nodes[0]!, 0)
  }

  /** @param second A server for the second half, in place of the one that `rotation` selects. */
  assignRoles(leader: string, rotation: number, second?: string): void {
    const followers = without(this.members.serving, leader)
    const offset = second === undefined ? rotation : followers.indexOf(second) + 1
    const selectHalf = (half: number) =>
      followers.filter((_, index) => (index + offset) % 2 === half)
    this.roles = {
      ...this.roles,
      leader: [leader],
      first: selectHalf(0),
      second: selectHalf(1),
      changed: [],
      unchanged: this.members.serving,
    }
  }

  divide(preferred: readonly Role[]): void {
    const servers = [...new Set([...this.selectInOrder(preferred), ...this.members.serving])]
    const minority = servers.splice(0, servers.length >> 1)
    this.roles = { ...this.roles, minority, rest: servers }
  }

  /** Notes that the addition or removal of a server has begun. */
  noteChange(name: string, side?: 'minority' | 'rest'): void {
    const { roles } = this
    this.roles = {
      ...roles,
      changed: [...roles.changed, name],
      unchanged: without(roles.unchanged, name),
      ...(side && { [side]: [...roles[side], name] }),
    }
  }

  select(roles: readonly Role[], among = this.members.serving): string[] {
    return among.filter((name) => roles.some((role) => this.roles[role].includes(name)))
  }

  /** Like `select`, but in the order of the roles. */
  selectInOrder(roles: readonly Role[]): string[] {
    return [...new Set(roles.flatMap((role) => this.select([role])))]
  }

  /** Like `select`, but also selects the servers whose change is open. */
  selectRunning(roles: readonly Role[]): string[] {
    return this.select(roles, this.members.listRunning())
  }

  /** Leaves out the servers with a permanent fault, and those that may be no members. */
  listHealthy(): string[] {
    const faulty = this.control.instances.filter(({ isHealthy }) => !isHealthy)
    return this.members.listStable().filter((name) => !faulty.some(({ id }) => id === name))
  }

  areAllUp(): boolean {
    return this.control.instances.every(
      ({ isMember, up, isHealthy }) => !isMember || (up && isHealthy),
    )
  }

  /** Lists the servers with these roles that may be stopped and restarted. */
  selectCrashTargets(roles: readonly Role[]): string[] {
    const { nodes, tolerates } = this.settings
    const selected = tolerates.crashes ? this.selectRunning(roles) : []
    if (tolerates.majorityCrashes !== false) return selected
    return selected.filter((name) => listCrashTargets(nodes, tolerates).includes(name))
  }

  /** Lists the faults so far, and the steps that ended some. */
  listFaults(): InjectedFault[] {
    const own = new Set(this.injected.map(({ fault }) => fault))
    const others = this.control.faultLog.entries.filter(({ fault }) => !own.has(fault))
    return sortByTime([...others, ...this.injected]).filter(
      ({ fault }) => fault.type !== 'add' && fault.type !== 'remove',
    )
  }

  async disturbLinks(step: LinkStep): Promise<void> {
    const { tolerates, timeout, adapter } = this.settings
    const from = this.selectRunning(step.from)
    const to = difference(this.selectRunning(step.to), from)
    if (tolerates[toleranceByLinkStep[step.type]] === false) return
    if (from.length === 0 || to.length === 0) return
    // A router stays with the larger side. The servers behind it may have no other link.
    if (adapter.server !== undefined) (from.length > to.length ? from : to).push('server')
    const duration = this.toDuration(step)
    const create = {
      partition: () => partition([from, to], duration),
      drop: () => partitionOneWay(from, to, duration),
      hold: () => clog(from, to, duration),
      delay: () => delayMessages({ from, to, by: toMicros(step.by!, timeout), ...duration }),
    }
    await this.injectLinkFault(create[step.type]())
  }

  /**
   * Ends all faults, and cuts off a minority with this role. The others cannot tell that from servers
   * that stay down, so they must go on. Returns false if the store need not tolerate it.
   */
  async exclude(role: Role): Promise<boolean> {
    const { adapter, tolerates } = this.settings
    const nodes = this.members.serving
    // Until a change is complete, it is not known which servers are a majority.
    if (this.members.hasOpenChange()) return false
    // Servers without a disk may already be short of a majority after a restart.
    const isOff = tolerates.partitions === false || tolerates.majorityCrashes === false
    const excluded = this.select([role]).slice(0, (nodes.length - 1) >> 1)
    if (isOff || !tolerates.permanent?.includes('crash') || excluded.length === 0) return false
    await this.endFaults()
    const router = adapter.server === undefined ? [] : ['server']
    const others = [...router, ...difference(nodes, excluded)]
    await this.injectLinkFault(partition([excluded, others]))
    return true
  }

  async slowLinks(): Promise<void> {
    const { latencyMin, tolerates } = this.settings
    const nodes = this.members.listRunning()
    const [min, max] = slowLatencyFactors
    const latency = uniform(min * latencyMin, max * latencyMin)
    if (tolerates.delays !== false)
      await this.injectLinkFault(degrade({ latency }, { from: nodes, to: nodes }))
  }

  async healLinks(): Promise<void> {
    if (this.linksFaultyUntil > this.client.now) await this.inject([heal()])
    this.linksFaultyUntil = 0
  }

  async disturbNodes(step: NodeStep): Promise<void> {
    const selected = this.selectRunning(step.nodes)
    const duration = this.toDuration(step)
    if (step.type === 'resume') await this.resume(selected)
    else if (step.type === 'restart') await this.restart(selected)
    else if (step.type === 'pause') {
      if (this.settings.tolerates.pauses === false) return
      if (duration.lasts === undefined) for (const name of selected) this.paused.add(name)
      await this.inject(selected.map((name) => pause(name, duration)))
    } else if (this.settings.tolerates.crashes)
      await this.stop(this.selectCrashTargets(step.nodes), step)
  }

  /** @param victims Some of `selectCrashTargets`. */
  stop(victims: readonly string[], how: Omit<NodeStep, 'nodes'>, point?: string): Promise<void> {
    const duration = this.toDuration(how)
    if (duration.lasts === undefined) for (const name of victims) this.stopped.add(name)
    else this.restartedAt = Math.max(this.restartedAt, this.client.now + duration.lasts)
    const losesPower = how.type === 'crash' && this.settings.tolerates.powerLoss !== false
    const loss = how.losesUnsynced && { losesUnsynced: true }
    return this.inject(
      victims.map((name) =>
        losesPower ? { ...crash(name, duration), ...loss } : kill(name, duration),
      ),
      point,
    )
  }

  restart(servers: readonly string[]): Promise<void> {
    return this.inject(
      servers.filter((name) => this.stopped.delete(name)).map((name) => restart(name)),
    )
  }

  switchOn(server: string): Promise<void> {
    return this.inject([addNode(server)])
  }

  switchOff(servers: readonly string[]): Promise<void> {
    return this.inject(servers.map((name) => removeNode(name)))
  }

  async endFaults(): Promise<void> {
    await this.healLinks()
    await this.resume(this.members.listRunning())
    await this.restart(this.members.listRunning())
    if (this.restartedAt > this.client.now)
      await this.client.sleep(this.restartedAt - this.client.now)
  }

  private resume(servers: readonly string[]): Promise<void> {
    return this.inject(
      servers.filter((name) => this.paused.delete(name)).map((name) => resume(name)),
    )
  }

  private toDuration({ lasts }: Pick<LinkStep, 'lasts'>): { lasts?: Micros } {
    return lasts === undefined ? {} : { lasts: toMicros(lasts, this.settings.timeout) }
  }

  private injectLinkFault(fault: Fault): Promise<void> {
    const end = this.client.now + (getDuration(fault) ?? Infinity)
    this.linksFaultyUntil = Math.max(this.linksFaultyUntil, end)
    return this.inject([fault])
  }

  /** Resolves once the faults have taken effect. */
  private async inject(faults: readonly Fault[], point?: string): Promise<void> {
    for (const fault of faults) {
      this.injected.push({ at: this.client.now, fault, ...(point && { point }) })
      this.control.inject(fault)
    }
    if (faults.length > 0) await this.client.sleep(0)
  }
}
