import type { NodeView, WatchedNodes } from '../../checkers/property.ts'
import {
  crash,
  type Fault,
  heal,
  partition,
  partitionOneWay,
  pause,
  restart,
  type TimedFault,
} from '../../faults/fault.ts'
import { drawLogUniform, sortByTime } from '../../faults/generator.ts'
import { Random } from '../../kernel/random.ts'
import type { Micros } from '../../kernel/time.ts'
import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import { type Run, Simulation } from '../../simulation/simulation.ts'
import { ChangeDetector, listKindsUnderTest } from '../search/change-detector.ts'
import { AlignedTimers } from './aligned-timers.ts'
import type { AllowedFaults, NodeFaultKind } from './allowed-faults.ts'
import {
  drawFaultInjectionStrategy,
  type FaultInjectionStrategy,
} from './fault-injection-strategy.ts'
import type { GuidedRun, GuidedRunOptions } from './guided-run.ts'
import { HeldMessages } from './held-messages.ts'

/**
 * The run ends once no server's abstract state (see `FaultInjectionRun`) has changed for this
 * percentage of the fault period, the part of a run in which faults are injected.
 */
const idleLimitPercent = 12

/** Bit flags for the actions to take when a node's abstract state changes. */
const actionBits = { inject: 1, release: 2 } as const

/** A fault that lasts until the next one is injected. */
interface OpenEndedFault extends TimedFault {
  readonly node: string
  readonly kind: NodeFaultKind
}

/**
 * A guided run that injects crashes, pauses and partitions, and delivers held messages, right after
 * a server's abstract state (a coarse summary of its state, such as its role) changes. It records
 * its decisions so that they can be replayed as a plan.
 */
export class FaultInjectionRun implements GuidedRun {
  private readonly scenario: Scenario
  private readonly allowedFaults: AllowedFaults
  private readonly basePlan: Plan
  private readonly random: Random
  private readonly strategy: FaultInjectionStrategy
  private readonly isRecorded: boolean
  private readonly nodes: readonly string[]
  private readonly messages: HeldMessages
  private readonly timers: AlignedTimers
  /** Injected faults whose duration is known. */
  private readonly faults: TimedFault[] = []
  /** When each faulty node recovers, in µs. */
  private readonly downUntil = new Map<string, Micros>()
  private openFault: OpenEndedFault | null = null
  private simulation: Simulation | null = null
  /** The `actionBits` drawn for each node's next event, by node index. */
  private readonly plannedActions: Uint8Array
  private injectionsLeft: number
  private lastChangeAt: Micros = 0

  constructor(scenario: Scenario, allowedFaults: AllowedFaults, seed: string, isRecorded: boolean) {
    this.scenario = scenario
    this.allowedFaults = allowedFaults
    this.basePlan = allowedFaults.createBasePlan(seed)
    this.random = new Random(`${seed}/adversary`)
    this.strategy = drawFaultInjectionStrategy(this.random, allowedFaults)
    this.isRecorded = isRecorded
    this.injectionsLeft = this.strategy.injectionsMax
    this.nodes = Object.keys(scenario.nodes)
    const isServer = this.nodes.map((id) => allowedFaults.servers.includes(id))
    this.plannedActions = new Uint8Array(this.nodes.length)
    this.messages = new HeldMessages(isServer, this.random, this.strategy)
    this.timers = new AlignedTimers(this.random, this.strategy, isRecorded)
  }

  execute(options: GuidedRunOptions): Run {
    const { basePlan, messages, timers, allowedFaults, strategy, isRecorded } = this
    const simulation = new Simulation(this.scenario, {
      plan: basePlan,
      // The policy that decides how each message is delivered.
      fates: messages,
      timers,
      watch: (nodes) => this.watch(nodes),
      // Skips copying messages and checking them for mutation.
      messages: 'trusted',
      recordSent: isRecorded,
      ...options,
    })
    this.simulation = simulation
    const end = Math.floor((allowedFaults.end * strategy.runLengthPercent) / 100)
    const idleLimit = Math.ceil((allowedFaults.end * idleLimitPercent) / 100)
    while (simulation.now < end && simulation.violations.length === 0) {
      const before = simulation.now
      if (before - this.lastChangeAt > idleLimit) break
      simulation.runUntil(Math.min(end, this.lastChangeAt + idleLimit + 1))
      if (simulation.now === before) break
    }
    return simulation.finish()
  }

  /**
   * Converts the run's decisions into a plan. Pins are fixed delays for individual messages and
   * timers.
   */
  toPlan({ endedAt, sent = [] }: Run): Plan {
    const pins = this.messages.toPins(sent, this.nodes)
    const { pins: timers } = this.timers
    const openFaults =
      this.openFault === null ? [] : [{ at: this.openFault.at, fault: this.openFault.fault }]
    return {
      ...this.basePlan,
      faults: sortByTime([...this.basePlan.faults, ...this.faults, ...openFaults]),
      until: endedAt,
      ...(pins.length > 0 && { pins }),
      ...(timers.length > 0 && { timers }),
    }
  }

  private watch(nodes: WatchedNodes): (node: NodeView, now: Micros) => void {
    const kinds = listKindsUnderTest(this.scenario)
    const detector = new ChangeDetector(nodes, kinds, this.scenario.abstract)
    const isWatched = nodes.map(({ kind }) => kinds.includes(kind))
    return (node, now) => {
      if (isWatched[node.index]) this.onServerEvent(node, now, detector)
    }
  }

  /** Called after a server has handled an event, crashed or started. */
  private onServerEvent(node: NodeView, now: Micros, detector: ChangeDetector): void {
    const { random, strategy, plannedActions } = this
    const planned = plannedActions[node.index]!
    const next = this.drawNextActions()
    plannedActions[node.index] = next
    // Detecting a change needs the abstract state after this event and after the previous one.
    // Actions are drawn one event ahead, so most events can skip the abstraction.
    const hasChanged = planned + next > 0 && detector.detectChange(node)
    if (hasChanged) {
      this.lastChangeAt = now
      if ((planned & actionBits.release) !== 0) this.deliverHeldMessage(node.index, now)
    }
    const shouldInject =
      (hasChanged && (planned & actionBits.inject) !== 0) ||
      (strategy.injectsAtEventOneIn > 0 && random.chance(1, strategy.injectsAtEventOneIn))
    if (shouldInject && this.injectionsLeft > 0) this.injectRandomFault(node, now)
  }

  /** Draws the actions to take if a node's next event changes its abstract state. */
  private drawNextActions(): number {
    const { random, strategy } = this
    const inject = random.chance(1, strategy.injectsAtChangeOneIn) ? actionBits.inject : 0
    const release =
      strategy.holdsOneIn > 0 && random.chance(1, strategy.releasesOneIn) ? actionBits.release : 0
    return inject | release
  }

  private injectRandomFault(node: NodeView, now: Micros): void {
    const { random, strategy, messages, allowedFaults } = this
    this.injectionsLeft--
    const target = random.chance(strategy.targetsBusiestPercent, 100)
      ? this.nodes[messages.findBusiestSender()]!
      : random.chance(1, 4)
        ? random.pick(allowedFaults.servers)
        : node.id
    messages.resetSendCounts()
    const kind = random.pick(strategy.faultKinds)
    if (!allowedFaults.targets[kind].includes(target)) return
    if (strategy.durationRange === null) this.moveOpenFault(target, kind, now)
    else this.injectTimedFault(target, kind, now, drawLogUniform(random, ...strategy.durationRange))
  }

  private deliverHeldMessage(to: number, now: Micros): void {
    const delay = this.random.int(1, 4 * this.allowedFaults.medianLatency)
    const message = this.messages.take(to, now + delay)
    if (message !== null) this.simulation!.deliverLater(delay, message)
  }

  /** Ends the current open-ended fault and injects one on a different node. */
  private moveOpenFault(node: string, kind: NodeFaultKind, now: Micros): void {
    const previous = this.openFault
    if (previous !== null) {
      if (previous.node === node || previous.at > now) return
      this.scheduleFault(now + 1, previous.kind === 'crash' ? restart(previous.node) : heal())
      this.faults.push({
        at: previous.at,
        fault: { ...previous.fault, lasts: now + 1 - previous.at } as Fault,
      })
    }
    const at = now + 2
    const fault = this.createFault(node, kind)
    this.openFault = { node, kind, at, fault }
    this.scheduleFault(at, fault)
  }

  /** Injects a fault for `lasts` µs, unless too many nodes are already down. */
  private injectTimedFault(node: string, kind: NodeFaultKind, now: Micros, lasts: Micros): void {
    const { downUntil, allowedFaults } = this
    for (const [other, until] of downUntil) if (until < now) downUntil.delete(other)
    if (downUntil.has(node) || downUntil.size >= allowedFaults.downMax) return
    downUntil.set(node, now + 1 + lasts)
    const fault = { ...this.createFault(node, kind), lasts } as Fault
    this.faults.push({ at: now + 1, fault })
    this.scheduleFault(now + 1, fault)
  }

  private createFault(node: string, kind: NodeFaultKind): Fault {
    const others = this.allowedFaults.servers.filter((other) => other !== node)
    switch (kind) {
      case 'crash':
        return crash(node)
      case 'pause':
        return pause(node)
      case 'cut':
        return partition([[node], others])
      case 'cut one way':
        return this.random.chance(1, 2)
          ? partitionOneWay([node], others)
          : partitionOneWay(others, [node])
      default:
        return kind satisfies never
    }
  }

  /** Has the simulation inject a fault at time `at`, in µs. */
  private scheduleFault(at: Micros, fault: Fault): void {
    this.simulation!.strikeLater(at - this.simulation!.now, fault)
  }
}
