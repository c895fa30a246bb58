import type { Span } from '../../faults/generator.ts'
import type { Micros } from '../../kernel/time.ts'
import type { AimedFaultKind } from './allowed-faults.ts'
import type { FaultScheduler, ScheduledFault } from './fault-scheduler.ts'
import type { LossyPartition } from './lossy-partition.ts'
import { delayMin, drawDuration, drawOneIn, type RunContext } from './run-context.ts'
import { type Signal, type StepSelection, StepSelector } from './step-selector.ts'

/**
 * The server that a fault is aimed at: the `actor` whose step was selected, the `busiest`
 * sender since the last fault (probably a leader), or `any`.
 */
export type TargetChoice = 'actor' | 'busiest' | 'any'

export interface NemesisStrategy {
  /** Which steps of the servers, such as sends or state changes, trigger a fault. */
  readonly steps: StepSelection
  readonly kinds: readonly AimedFaultKind[]
  readonly targets: readonly TargetChoice[]
  /** The range of fault durations in µs, as far as the scenario allows them. */
  readonly durations: Span
  /** The longest time in µs between a step and its fault. */
  readonly delayMax: Micros
  /** The shortest time in µs between two faults, which lets the system make progress. */
  readonly cooldown: Micros
  /** The longest time in µs without a fault; `Infinity` to wait for a selected step. */
  readonly idleMax: Micros
  /**
   * One in this many of the steps right after a fault triggers another, because bugs cluster around
   * recovery; 0 for none.
   */
  readonly followsUpOneIn: number
  /**
   * Whether a fault that follows a send at once also loses that message and the rest of the step's
   * messages, as if it had come in the middle of a broadcast.
   */
  readonly interruptsSends: boolean
  /** Whether each fault ends the previous one, whose target then returns with stale state. */
  readonly isRolling: boolean
}

/** The most follow-up faults (see `followsUpOneIn`) after each ordinary one. */
const followUpsMax = 2

/** Injects one family of faults (a nemesis, in Jepsen's terms) right after selected steps. */
export class Nemesis {
  private readonly context: RunContext
  private readonly strategy: NemesisStrategy
  private readonly scheduler: FaultScheduler
  private readonly selector: StepSelector
  private readonly servers: readonly number[]
  /** By node index: messages sent to other servers since the last fault. */
  private readonly sendCounts: Int32Array
  private previous: { readonly target: number; readonly fault: ScheduledFault } | null = null
  /** No fault is injected before this time, in µs. */
  private readyAt: Micros = 0
  private lastFaultAt: Micros
  /** The index of the node whose sends are lost, and the instant in µs at which they are. */
  private interrupted = { node: -1, at: -1 }
  /** Until when steps count as right after a fault, in µs, and how many more faults may follow. */
  private followUp = { until: 0, left: 0 }

  constructor(context: RunContext, strategy: NemesisStrategy, scheduler: FaultScheduler) {
    this.context = context
    this.strategy = strategy
    this.scheduler = scheduler
    this.selector = new StepSelector(context.random, strategy.steps)
    this.servers = context.isServer.flatMap((isServer, index) => (isServer ? index : []))
    this.sendCounts = new Int32Array(context.nodes.length)
    this.lastFaultAt = context.simulation.now
  }

  /** Whether a fault has cut off the messages that the node sends at this instant. */
  interrupts(node: number, now: Micros): boolean {
    return this.interrupted.at === now && this.interrupted.node === node
  }

  countSend(node: number): void {
    this.sendCounts[node]!++
  }

  /**
   * Reacts to a server's step.
   * @param signal The kind of step.
   * @param detail Tells steps of that kind apart, for example by the type of the message sent.
   * @param lossyPartition If given, it emulates `partition` faults by losing messages.
   */
  onStep(
    signal: Signal,
    detail: number,
    actor: number,
    now: Micros,
    lossyPartition: LossyPartition | null,
  ): void {
    const isDue =
      this.selector.select(signal, detail, now) || now - this.lastFaultAt > this.strategy.idleMax
    if (isDue && now >= this.readyAt) {
      if (this.injectFault(actor, now, lossyPartition)) this.followUp.left = followUpsMax
    } else if (
      signal === 'send' &&
      now < this.followUp.until &&
      this.followUp.left > 0 &&
      drawOneIn(this.context.random, this.strategy.followsUpOneIn) &&
      this.injectFault(actor, now, lossyPartition)
    )
      this.followUp.left--
  }

  private injectFault(actor: number, now: Micros, lossyPartition: LossyPartition | null): boolean {
    const { context, scheduler, previous } = this
    const { random, nodes, allowedFaults } = context
    const { kinds, durations, cooldown, isRolling, interruptsSends } = this.strategy
    const kind = random.pick(kinds)
    const target = this.selectTarget(kind, actor)
    this.lastFaultAt = now
    this.sendCounts.fill(0)
    const template = random.pick(allowedFaults.listTemplates(kind, nodes[target]!))
    let at = now + this.drawDelay(actor, now)
    if (lossyPartition !== null && template.fault.type === 'partition') {
      const [min, max] = durations
      const lasts = drawDuration(random, min, Math.min(max, template.limits.durations[1]))
      lossyPartition.begin(template.fault.cut, target, at, lasts)
    } else {
      if (isRolling && previous !== null) {
        const isActive = previous.fault.at + previous.fault.lasts > at
        if ((isActive && previous.target === target) || !scheduler.endBy(previous.fault, at))
          return false
        at++
      }
      const fault = scheduler.inject(template, at, durations)
      if (fault === null) return false
      this.previous = { target, fault }
      this.followUp.until = at + fault.lasts + 2 * allowedFaults.deliveries.typicalLatency
    }
    if (interruptsSends && target === actor) this.interrupted = { node: actor, at: now }
    this.readyAt = at + random.int(0, cooldown)
    return true
  }

  /** Draws the time in µs until the fault. It may fall into a blocking call of the actor. */
  private drawDelay(actor: number, now: Micros): Micros {
    const { random, simulation } = this.context
    const busyFor = simulation.hosts[actor]!.busyUntil - now
    if (busyFor > 1 && random.chance(1, 2)) return random.int(1, busyFor)
    return delayMin + random.int(0, this.strategy.delayMax)
  }

  private selectTarget(kind: AimedFaultKind, actor: number): number {
    const { random, nodes, allowedFaults, fixedTarget, crashesOneNode } = this.context
    if (kind === 'wipe') {
      // Only one node ever loses its disk, so that replicated data survives.
      const candidates = allowedFaults.listTargets(kind)
      return nodes.indexOf(candidates[fixedTarget % candidates.length]!)
    }
    const preferred =
      kind === 'crash' && crashesOneNode ? fixedTarget : this.findPreferredTarget(actor)
    return preferred !== null && allowedFaults.listTemplates(kind, nodes[preferred]!).length > 0
      ? preferred
      : nodes.indexOf(random.pick(allowedFaults.listTargets(kind)))
  }

  private findPreferredTarget(actor: number): number | null {
    const { servers, sendCounts } = this
    const { random } = this.context
    const choice = random.pick(this.strategy.targets)
    switch (choice) {
      case 'actor':
        return actor
      case 'busiest':
        return servers.reduce((a, b) => (sendCounts[b]! > sendCounts[a]! ? b : a), actor)
      case 'any':
        return null
      default:
        return choice satisfies never
    }
  }
}
