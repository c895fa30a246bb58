import type { History } from '../../simulator/checkers/history.ts'
import type { Span } from '../../simulator/faults/generator.ts'
import type { Random } from '../../simulator/kernel/random.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { DeliveryDecision } from '../../simulator/simulation/transport/pinned-network.ts'
import type { AimedFaultKind } from '../fault-model/fault-templates.ts'
import type { FaultScheduler, ScheduledFault } from './fault-scheduler.ts'
import type { LossyPartition } from './lossy-partition.ts'
import { lost } from './message-rules.ts'
import { Quota } from './quota.ts'
import {
  delayMin,
  drawDuration,
  drawOneIn,
  type OutgoingMessage,
  type RunContext,
} from './run-context.ts'

/**
 * The server that a fault is aimed at: the `actor` whose step was selected, the `busiest`
 * sender since the last fault (probably a leader), or `any`.
 */
export type TargetChoice = 'actor' | 'busiest' | 'any'

/**
 * What happens to a message that is sent just before a fault hits its sender. It is `lost` as if
 * the fault had come in the middle of a broadcast, or arrives `late`, from a dead incarnation.
 */
export type LastMessageDelivery = 'arrive' | 'lost' | 'late'

export interface NemesisStrategy {
  /** Which steps of the servers, such as sends or state changes, trigger a fault. */
  readonly steps: StepSelection
  readonly kinds: readonly AimedFaultKind[]
  readonly targets: readonly TargetChoice[]
  /** The range of fault durations in µs, as far as the scenario allows them. */
  readonly durations: Span
  /** The longest time in µs between a step and its fault. */
  readonly delayMax: Micros
  /** Whether the fault comes after 1 µs, before the step's messages to its own node arrive. */
  readonly isImmediate?: boolean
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
   * If a fault follows a send at once, each of these is drawn for that message and for the rest of
   * the step's messages.
   */
  readonly lastMessages: readonly LastMessageDelivery[]
  /** How long after the end of the fault a `late` message arrives, in µs. */
  readonly lateBy: Span
  /**
   * After this many faults in which no client operation succeeded, it waits for one. Further faults
   * would only keep the system from doing anything that could go wrong.
   */
  readonly faultsWithoutProgressMax: number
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
  private previous: { readonly target: number; readonly fault: ScheduledFault } | null = null
  /** No fault is injected before this time, in µs. */
  private readyAt: Micros = 0
  /** The faults since a client operation last succeeded, and when the first of them began, in µs. */
  private withoutProgress = { faults: 0, since: 0 }
  /** The last step that triggered a fault of its own node, and the end of that fault, in µs. */
  private interrupted = { node: -1, at: -1, until: -1 }
  /** Until when steps count as right after a fault, in µs, and how many more faults may follow. */
  private readonly followUp = { until: 0, left: 0 }
  private readonly selector: StepSelector
  private readonly servers: number[]
  /** By node index: messages sent to other servers since the last fault. */
  private readonly sendCounts: Int32Array
  private lastFaultAt: Micros
  private readonly quota: Quota

  constructor(context: RunContext, strategy: NemesisStrategy, scheduler: FaultScheduler) {
    this.context = context
    this.strategy = strategy
    this.scheduler = scheduler
    this.selector = createStepSelector(context.random, strategy.steps)
    this.servers = context.isServer.flatMap((isServer, index) => (isServer ? index : []))
    this.sendCounts = new Int32Array(context.nodes.length)
    this.lastFaultAt = context.simulation.now
    this.quota = new Quota(30, 120, context.end)
  }

  /** Decides the delivery of a message whose sender is about to be hit; `null` for any other. */
  decide(sent: OutgoingMessage): DeliveryDecision | null {
    const { faultModel, outages, random, end } = this.context
    const { lastMessages, lateBy } = this.strategy
    const { from, to, sentAt } = sent
    const { node, at, until } = this.interrupted
    if (at !== sentAt || node !== from) return null
    const { delayMax, behaviour } = faultModel.deliveries.getLimits(from, to)
    const delivery = random.pick(lastMessages)
    if (delivery === 'lost' && outages.canLose(sent)) return lost
    if (delivery !== 'late' || !outages.canDelay(sent)) return null
    const wanted = until - sentAt + drawDuration(random, ...lateBy)
    const delay = Math.min(wanted, delayMax, end - sentAt)
    // A normal latency of the link, drawn from a random 32-bit word.
    return delay > behaviour.latency(random.word()) ? { arrivals: [delay] } : null
  }

  countSend(node: number): void {
    this.sendCounts[node]!++
  }

  /**
   * Reacts to a server's step, and returns whether it injected a fault.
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
  ): boolean {
    const { idleMax, followsUpOneIn } = this.strategy
    const isDue = this.selector.select(signal, detail, now) || now - this.lastFaultAt > idleMax
    if (isDue && now >= this.readyAt && this.quota.isAvailable(now) && !this.awaitsProgress(now)) {
      const isInjected = this.injectFault(actor, now, lossyPartition)
      if (isInjected) this.followUp.left = followUpsMax
      return isInjected
    }
    const followsUp =
      signal === 'send' &&
      now < this.followUp.until &&
      this.followUp.left > 0 &&
      drawOneIn(this.context.random, followsUpOneIn) &&
      this.injectFault(actor, now, lossyPartition)
    if (followsUp) this.followUp.left--
    return followsUp
  }

  private awaitsProgress(now: Micros): boolean {
    const { faults, since } = this.withoutProgress
    if (faults > 0 && isStalled(this.context.simulation.history, since))
      return faults >= this.strategy.faultsWithoutProgressMax
    this.withoutProgress = { faults: 0, since: now }
    return false
  }

  private injectFault(actor: number, now: Micros, lossyPartition: LossyPartition | null): boolean {
    const { simulation, faultModel, random, nodes } = this.context
    const { kinds, targets, durations, cooldown, isRolling } = this.strategy
    const kind = random.pick(kinds)
    const target = this.selectTarget(kind, actor)
    // A run has few wipes, so those that are aimed at a step wait for one of their node.
    if (kind === 'wipe' && target !== actor && targets.every((choice) => choice === 'actor'))
      return false
    this.lastFaultAt = now
    this.sendCounts.fill(0)
    const template = random.pick(faultModel.templates.list(kind, nodes[target]!))
    let at = now + this.drawDelay(actor, now)
    let lasts: Micros
    if (lossyPartition !== null && template.fault.type === 'partition') {
      const [min, max] = durations
      lasts = drawDuration(random, min, Math.min(max, template.limits.durations[1]))
      lossyPartition.begin(template.fault.cut, target, at, lasts)
    } else {
      if (isRolling && this.previous !== null) {
        at = simulation.findIdleTime(at)
        const isActive = this.previous.fault.at + this.previous.fault.lasts > at
        if (
          (isActive && this.previous.target === target) ||
          !this.scheduler.endBy(this.previous.fault, at)
        )
          return false
        at++
      }
      const fault = this.scheduler.inject(template, at, durations)
      if (fault === null) return false
      this.previous = { target, fault }
      at = fault.at
      lasts = fault.lasts
      this.followUp.until = at + lasts + 2 * faultModel.deliveries.typicalLatency
    }
    if (target === actor) this.interrupted = { node: actor, at: now, until: at + lasts }
    this.quota.use()
    this.withoutProgress.faults++
    this.readyAt = at + random.int(0, cooldown)
    return true
  }

  /** Draws the time in µs until the fault. It may fall into a blocking call of the actor. */
  private drawDelay(actor: number, now: Micros): Micros {
    const { simulation, random } = this.context
    const { isImmediate, delayMax } = this.strategy
    if (isImmediate) return 1
    const busyFor = simulation.hosts[actor]!.busyUntil - now
    if (busyFor > 1 && random.chance(1, 2)) return random.int(1, busyFor)
    return delayMin + random.int(0, delayMax)
  }

  private selectTarget(kind: AimedFaultKind, actor: number): number {
    const { faultModel, random, nodes, fixedTarget, crashesOneNode } = this.context
    if (kind === 'wipe') {
      // Only one node ever loses its disk, so that replicated data survives.
      const candidates = faultModel.templates.listTargets(kind)
      if (candidates.includes(nodes[fixedTarget]!)) return fixedTarget
      return nodes.indexOf(candidates[fixedTarget % candidates.length]!)
    }
    const preferred =
      kind === 'crash' && crashesOneNode ? fixedTarget : this.findPreferredTarget(actor)
    return preferred !== null && faultModel.templates.list(kind, nodes[preferred]!).length > 0
      ? preferred
      : nodes.indexOf(random.pick(faultModel.templates.listTargets(kind)))
  }

  private findPreferredTarget(actor: number): number | null {
    const choice = this.context.random.pick(this.strategy.targets)
    switch (choice) {
      case 'actor':
        return actor
      case 'busiest':
        return this.servers.reduce(
          (a, b) => (this.sendCounts[b]! > this.sendCounts[a]! ? b : a),
          actor,
        )
      case 'any':
        return null
      default:
        return choice satisfies never
    }
  }
}

/** The number of recent operations that `isStalled` reads. */
const recentOperationCount = 16

/** Whether a client waits or has failed, and none has succeeded since the given time in µs. */
function isStalled(history: History, since: Micros): boolean {
  const recent = history.slice(-recentOperationCount)
  return (
    recent.some(({ outcome }) => outcome !== 'ok') &&
    !recent.some(({ outcome, returnedAt = 0 }) => outcome === 'ok' && returnedAt > since)
  )
}

/**
 * The kinds of step by a server after which a fault can be injected, and in parentheses what tells
 * two steps of one kind apart:
 * - `send`: it sent a message (the message's type)
 * - `state`: a coarse summary of its state changed (the new summary)
 * - `role`: its role, such as leader, seems to have changed (the new role)
 * - `disk`: it used its disk (the operation and the file)
 * - `restart`: it started again after a crash
 * - `event`: it handled any event
 * - `fault`: its step has just triggered a fault of another family
 */
export type Signal = 'send' | 'state' | 'role' | 'disk' | 'restart' | 'event' | 'fault'

export interface StepSelection {
  readonly signals: readonly Signal[]
  /** One in this many distinct steps can be selected at all. */
  readonly eligibleOneIn: number
  /** The highest probability that a step is selected is one in this many. */
  readonly selectsOneIn: number
  /**
   * How that probability falls for common steps, so that heartbeats do not drown out rare ones:
   * to zero after the `first` occurrence, with the `count` of earlier occurrences, with the
   * `recency` of the last one, or not at all.
   */
  readonly damping: 'first' | 'count' | 'recency' | 'none'
  /** With `recency`: the time in µs after which a step counts as new again. */
  readonly memory: Micros
}

/** With `count` damping, the probability falls after each this many occurrences. */
const occurrencesPerLevel = 4

interface StepSelector {
  select(signal: Signal, detail: number, now: Micros): boolean
}

/** Selects the steps of a run after which a fault is injected. */
function createStepSelector(random: Random, strategy: StepSelection): StepSelector {
  const { signals, eligibleOneIn, selectsOneIn, damping, memory } = strategy
  const steps = new Map<number, { isEligible: boolean; count: number; at: Micros }>()

  /**
   * Records a step, and returns whether it is selected.
   * @param detail Tells the steps of one signal apart.
   */
  function select(signal: Signal, detail: number, now: Micros): boolean {
    const signalIndex = signals.indexOf(signal)
    if (signalIndex < 0) return false
    // The mask keeps the key a small integer, which V8 hashes fastest.
    const key = ((detail & 0xff_ffff) << 3) | signalIndex
    let step = steps.get(key)
    if (step === undefined) {
      step = { isEligible: drawOneIn(random, eligibleOneIn), count: 0, at: now - memory }
      steps.set(key, step)
    }
    if (!step.isEligible) return false
    const elapsed = now - step.at
    step.count++
    step.at = now
    if (damping === 'first' && step.count > 1) return false
    if (damping === 'recency')
      return random.chance(Math.min(elapsed, memory), memory * selectsOneIn)
    const level = damping === 'count' ? Math.ceil(step.count / occurrencesPerLevel) : 1
    return random.chance(1, selectsOneIn * level)
  }

  return { select }
}
