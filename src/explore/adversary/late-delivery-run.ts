/**
 * A guided run that looks for stale-message bugs. It archives a sample of the messages between
 * servers, forces role changes by isolating or crashing the busiest server, and delivers bursts of
 * archived messages after such changes. It has no protocol knowledge: it sees only message types,
 * traffic, and a coarse signature of each node's state.
 *
 * Its partitions drop individual messages instead of cutting links, because the reply to a late
 * message must get through: a stale acknowledgement harms only a leader that receives nothing
 * newer. The plan lists these losses and the late arrivals, so it replays without this class.
 */
import type { NodeView } from '../../checkers/property.ts'
import { crash, type TimedFault, wipe } from '../../faults/fault.ts'
import { drawLogUniform, sortByTime } from '../../faults/generator.ts'
import { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AnyMessage } from '../../node/context.ts'
import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulation/simulation.ts'
import {
  type DeliveryDecision,
  type DeliveryPolicy,
  LinkMessageCounter,
} from '../../simulation/transport/pinned-network.ts'
import type { AllowedFaults } from './allowed-faults.ts'
import { ChangedArrivals } from './changed-arrivals.ts'
import type { GuidedRun, GuidedRunOptions } from './guided-run.ts'
import { drawLateDeliveryStrategy, type LateDeliveryStrategy } from './late-delivery-strategy.ts'
import { MessageArchive } from './message-archive.ts'

/**
 * The length of a run, and how often its scheduled actions are polled, in units of
 * `strategy.timeout`.
 */
const timeoutsPerRun = 24
const pollsPerTimeout = 40

/**
 * A late message may change a role, which triggers another burst. This limit ends that feedback.
 */
const lateDeliveriesMax = 1_500

/** Per-server tracking state. */
interface Server {
  readonly id: string
  readonly index: number
  /** A summary of the server's role (see `computeSignature`); `null` before its first event. */
  signature: string | null
  /** Incremented whenever the signature changes. */
  epoch: number
  /** How many messages it has sent since the last disruption. */
  sends: number
  /** Arrival times of late messages. A message sent at one of these times is treated as a reply. */
  readonly lateArrivals: Set<Micros>
}

export class LateDeliveryRun implements GuidedRun, DeliveryPolicy {
  private readonly scenario: Scenario
  private readonly allowedFaults: AllowedFaults
  private readonly basePlan: Plan
  private readonly random: Random
  private readonly strategy: LateDeliveryStrategy
  private readonly isRecorded: boolean
  private readonly nodes: readonly string[]
  private readonly servers: readonly Server[]
  private readonly serversByIndex: readonly (Server | undefined)[]
  private readonly counts: LinkMessageCounter
  private readonly archive = new MessageArchive()
  private readonly isTypeArchived = new Map<string, boolean>()
  private readonly arrivals = new ChangedArrivals()
  private readonly faults: TimedFault[] = []
  /**
   * The current partition: when each link starts dropping messages, and when the partition ends.
   */
  private cut = { links: new Map<number, Micros>(), until: 0 }
  private scheduled: { readonly at: Micros; readonly action: () => void }[] = []
  private downUntil: Micros = 0
  private wipesLeft: number
  private deliveriesLeft = lateDeliveriesMax
  private simulation!: Simulation

  constructor(scenario: Scenario, allowedFaults: AllowedFaults, seed: string, isRecorded: boolean) {
    this.scenario = scenario
    this.allowedFaults = allowedFaults
    this.basePlan = allowedFaults.createBasePlan(seed)
    this.random = new Random(`${seed}/late delivery`)
    this.strategy = drawLateDeliveryStrategy(this.random, allowedFaults)
    this.isRecorded = isRecorded
    this.nodes = Object.keys(scenario.nodes)
    this.serversByIndex = this.nodes.map((id, index) =>
      allowedFaults.servers.includes(id)
        ? { id, index, signature: null, epoch: 0, sends: 0, lateArrivals: new Set() }
        : undefined,
    )
    this.servers = this.serversByIndex.filter((server) => server !== undefined)
    this.counts = new LinkMessageCounter(this.nodes.length)
    this.wipesLeft = allowedFaults.wipes.countMax
  }

  execute(options: GuidedRunOptions): Run {
    const { timeout } = this.strategy
    const simulation = new Simulation(this.scenario, {
      plan: this.basePlan,
      // The policy that decides how each message is delivered; see `next`.
      fates: this,
      watch: () => (node) => this.observe(node),
      // Skips copying messages and checking them for mutation.
      messages: 'trusted',
      recordSent: this.isRecorded,
      ...options,
    })
    this.simulation = simulation
    const end = Math.min(this.allowedFaults.end - 1, timeoutsPerRun * timeout)
    this.schedule(this.drawDuration(0.05, 3), () => this.disrupt())
    while (simulation.now < end && simulation.violations.length === 0) {
      const due = this.scheduled.filter(({ at }) => at <= simulation.now)
      if (due.length > 0) this.scheduled = this.scheduled.filter(({ at }) => at > simulation.now)
      for (const { action } of due) action()
      const before = simulation.now
      simulation.runUntil(Math.min(end, before + Math.ceil(timeout / pollsPerTimeout)))
      if (simulation.now === before) break
    }
    return simulation.finish()
  }

  toPlan({ endedAt, sent = [] }: Run): Plan {
    const pins = this.arrivals.toPins(sent, this.nodes)
    const faults = this.faults.filter(({ at }) => at <= endedAt)
    return {
      ...this.basePlan,
      faults: sortByTime([...this.basePlan.faults, ...faults]),
      until: endedAt,
      ...(pins.length > 0 && { pins }),
    }
  }

  /** Archives a message that is being sent, and decides whether it is dropped. */
  next(from: number, to: number, message: AnyMessage, call: number): DeliveryDecision | null {
    const nth = this.counts.next(from, to)
    const sender = this.serversByIndex[from]
    if (from === to || sender === undefined || this.serversByIndex[to] === undefined) return null
    const { strategy, archive, cut } = this
    const { now } = this.simulation
    const sent = { from, to, message, call, nth, sentAt: now }
    sender.sends++
    let isDropped = sender.lateArrivals.has(now)
      ? this.drawOneIn(strategy.losesReplyOneIn)
      : now < cut.until && now >= (cut.links.get(this.getLinkIndex(from, to)) ?? cut.until)

    if (!this.isTypeArchived.has(message.type))
      this.isTypeArchived.set(message.type, this.drawOneIn(strategy.archivesTypeOneIn))
    if (this.isTypeArchived.get(message.type)) {
      isDropped ||= archive.isFirst(sent, sender.epoch) && this.drawOneIn(strategy.withholdsOneIn)
      if (isDropped || this.allowedFaults.lateDelivery.repeats) archive.add(sent, sender.epoch)
    }
    if (!isDropped) return null
    this.arrivals.withhold(sent)
    return { arrivals: [] }
  }

  /** Reacts when a server has changed its role or restarted. */
  private observe({ index, up, state }: NodeView): void {
    const server = this.serversByIndex[index]
    if (server === undefined) return
    const before = server.signature
    server.signature = up ? this.computeSignature(state) : 'down'
    if (server.signature === before) return
    server.epoch++
    if (before === null || !up) return

    const { random, strategy, servers } = this
    if (this.drawOneIn(strategy.burstsAtChangeOneIn)) this.deliverBurst(server)
    if (this.drawOneIn(2 * strategy.burstsAtChangeOneIn)) this.deliverBurst(random.pick(servers))
    if (strategy.crashes && this.drawOneIn(strategy.disruptsAtChangeOneIn))
      this.schedule(this.drawDuration(0.005, 0.1), () => this.crash(server))
    else if (this.drawOneIn(2 * strategy.disruptsAtChangeOneIn))
      this.schedule(this.drawDuration(0.005, 0.5), () =>
        this.isolate(this.drawOneIn(2) ? server : random.pick(servers)),
      )
  }

  /**
   * Returns a string that changes with a node's role, built from its booleans, strings and `type`
   * tags but not node ids.
   */
  private computeSignature(state: unknown): string {
    let signature = ''
    for (const value of Object.values(state as object)) {
      if (typeof value === 'boolean') signature += value ? '1' : '0'
      else if (typeof value === 'string') signature += this.nodes.includes(value) ? '' : value
      else if (typeof value?.type === 'string') signature += value.type
    }
    return signature
  }

  /** Crashes or isolates a server, usually the busiest one, which is likely to be the leader. */
  private disrupt(): void {
    const { random, strategy, servers } = this
    const busiest = servers.reduce((a, b) => (b.sends > a.sends ? b : a))
    const target = this.drawOneIn(4) ? random.pick(servers) : busiest
    for (const server of servers) server.sends = 0
    if (this.drawOneIn(2)) this.deliverBurst(target)
    if (strategy.crashes && this.drawOneIn(2))
      this.crash(servers.find(({ id }) => id === strategy.wipedNode) ?? target)
    else if (this.drawOneIn(2)) this.isolate(target)
    else this.schedule(this.drawDuration(0.05, 0.5), () => this.isolate(target))
    this.schedule(
      drawLogUniform(
        random,
        Math.ceil(strategy.disruptionInterval / 2),
        2 * strategy.disruptionInterval,
      ),
      () => this.disrupt(),
    )
  }

  /** Delivers several archived messages that the server sent or was sent. */
  private deliverBurst({ index }: Server): void {
    const { random, strategy, simulation, arrivals } = this
    const { repeats, delayMax } = this.allowedFaults.lateDelivery
    const count = Math.min(random.int(1, strategy.burstMax), this.deliveriesLeft)
    if (count === 0) return
    this.deliveriesLeft -= count
    for (const sent of this.archive.sample(random, index, count, strategy.isBurstOneType)) {
      const delay = this.drawDuration(0.005, 0.2)
      if (
        simulation.now + delay - sent.sentAt > delayMax ||
        (!repeats && arrivals.arrivesLate(sent))
      )
        continue
      simulation.deliverLater(delay, sent)
      arrivals.add(sent, simulation.now + delay)
      this.serversByIndex[sent.to]!.lateArrivals.add(simulation.now + delay)
    }
  }

  /** Crashes a server for a short time. Only one is down at a time. */
  private crash({ id }: Server): void {
    const { simulation, allowedFaults } = this
    const isWipe = id === this.strategy.wipedNode && this.wipesLeft > 0
    if (simulation.now < this.downUntil || !(isWipe || allowedFaults.targets.crash.includes(id)))
      return
    if (isWipe) this.wipesLeft--
    const lasts = this.drawDuration(0.005, 0.5)
    const fault = (isWipe ? wipe : crash)(id, { lasts })
    this.downUntil = simulation.now + lasts + 1
    this.faults.push({ at: simulation.now + 1, fault })
    // Injects the fault 1 µs from now.
    simulation.strikeLater(1, fault)
  }

  /**
   * Replaces the current partition with one that isolates `target`, in a large cluster sometimes
   * together with a second server.
   */
  private isolate(target: Server): void {
    const { random, strategy, servers } = this
    const { now } = this.simulation
    const chosen =
      servers.length > 4 && this.drawOneIn(2) ? [target, random.pick(servers)] : [target]
    const side = chosen.filter(({ id }) => this.allowedFaults.targets.cut.includes(id))
    const lasts = this.drawDuration(1, 7.5)
    const cut = { links: new Map<number, Micros>(), until: now + lasts }
    this.cut = cut
    for (const a of side)
      for (const b of servers) {
        if (side.includes(b) || this.drawOneIn(strategy.sparesLinkOneIn)) continue
        const dropsFrom =
          now + (this.drawOneIn(2) ? random.int(0, strategy.linkFailureDelayMax) : 0)
        cut.links
          .set(this.getLinkIndex(a.index, b.index), dropsFrom)
          .set(this.getLinkIndex(b.index, a.index), dropsFrom)
      }
    for (let burst = 0; burst < strategy.burstsPerPartition; burst++)
      this.schedule(random.int(0, lasts), () => {
        if (this.cut === cut) this.deliverBurst(target)
      })
  }

  private schedule(delay: Micros, action: () => void): void {
    this.scheduled.push({ at: this.simulation.now + delay, action })
  }

  /** Draws a log-uniform duration between two multiples of the timeout. */
  private drawDuration(min: number, max: number): Micros {
    const { timeout } = this.strategy
    return drawLogUniform(this.random, Math.ceil(min * timeout), Math.ceil(max * timeout))
  }

  /** Returns `true` with probability 1/n; never for 0. */
  private drawOneIn(n: number): boolean {
    return n > 0 && this.random.chance(1, n)
  }

  private getLinkIndex(from: number, to: number): number {
    return from * this.nodes.length + to
  }
}
