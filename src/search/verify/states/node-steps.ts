// The model checker's table of the steps that each node can take, stored as flat integer arrays.
// Steps are listed per configuration: a node's local state plus the messages pending for it. A
// state's 64-bit fingerprint (a high and a low half) is the sum of its parts' hashes, so each step
// stores a delta. Messages are called additive if their hashes do not depend on the receiver's
// other pending messages, as in an unordered network.

import { GrowingInts } from '../order/growing-ints.ts'
import { findSleepers, getGroupBit, sleepersShift } from '../reduction/sleep-sets.ts'
import { actions, isMessageStep } from './action.ts'
import type { Budgets } from './budgets.ts'
import { type Configurations, none } from './configurations.ts'
import {
  bootInput,
  crashInput,
  encodeDeliveryInput,
  encodeTimeoutInput,
} from './nodes/local-state.ts'
import type { LocalStates } from './nodes/local-states.ts'
import { findOverdue } from './nodes/model-connections.ts'
import { PairTable } from './pair-table.ts'

/** The integers per step, followed by the offsets of its fields. */
export const stepLength = 8
/** The step's `effects` flags and, above them, the groups that it puts to sleep. */
export const stepEffectsOffset = 0
/**
 * The fingerprint delta of the node's configuration and, if they are additive, the sent messages.
 */
export const stepDeltaHighOffset = 1
export const stepDeltaLowOffset = 2
/** The node's next configuration. */
export const stepNextOffset = 3
/** The bit of its group in a sleep set. */
export const stepGroupOffset = 4
/** The local transition, or -1. */
const stepTransitionOffset = 5
/** The fields of `Action`. The type is in the low bits of one integer, and the node above them. */
const stepActionOffset = 6
const stepDetailOffset = 7
const typeBits = 4

/** The integers per span: the range of one configuration's steps in `rows`. */
export const spanLength = 4
/**
 * Offsets in a span: the start of the message steps, the start of the node's other steps (timeouts
 * and faults), and the end of both.
 */
export const spanBeginOffset = 0
export const spanNodeStepsOffset = 1
export const spanEndOffset = 2
/** The number of deliveries removed as no-ops. */
export const spanNoOpCountOffset = 3

/** The next configuration of a step that turned out to be a no-op. */
const noStep = -2

/** Flags for what a step does besides changing its node's configuration. */
export const effects = {
  /** It sends messages to other nodes. */
  sends: 1,
  /** It counts against a bound. */
  spendsBudget: 2,
  /** It extends the client history, violates a property, or is one of several outcomes. */
  isChecked: 4,
  /** It changes nothing, and is skipped unless it changes a property's history variable. */
  isIdle: 8,
  /** Its fingerprint is known only once it is taken. */
  isUnpredictable: 16,
  /** It has not been resolved yet. */
  isUnresolved: 32,
  /** A property with a history variable observes it. */
  isObserved: 64,
} as const

/** Determines which steps exist. */
interface StepRules {
  /** Delivery removes a message from the network. */
  readonly consumes: boolean
  /**
   * The `idle` reduction: a message stays in flight if it would change nothing or its receiver is
   * down.
   */
  readonly keepsIdleMessagesInFlight: boolean
  /** Timers may fire before their duration has elapsed. */
  readonly firesEarly: boolean
  /**
   * A delivery that changes and violates nothing is removed from the table. Off if such a delivery
   * could still unblock a queue or change a property's history variable.
   */
  readonly prunesNoOpDeliveries: boolean
  /** Per node, whether a property with a history variable observes it. */
  readonly observedNodes: readonly boolean[]
}

/**
 * The steps of a node in each of its configurations, regardless of remaining budgets: first the
 * message steps, in message order, then timeouts and faults. A step's id is its offset in `rows`.
 * Steps are resolved lazily, so a handler runs when its step is first taken. If it then has several
 * outcomes, its row stands for the first, and the others get rows outside any span.
 */
export class NodeSteps {
  /** The interned per-node states, messages and transitions. */
  private readonly local: LocalStates
  private readonly configurations: Configurations
  /** The limits on the numbers of faults and timeouts. */
  private readonly budgets: Budgets
  private readonly rules: StepRules
  /** Per step; see `stepLength`. */
  readonly rows = new GrowingInts()
  /** Per configuration; see `spanLength`. */
  readonly spans = new GrowingInts()
  /** The greatest number of steps of any configuration. */
  stepsMax = 0
  /** Configurations with no-op steps that `refresh` has to remove. */
  private readonly outdated = new GrowingInts(64)
  /** By configuration, and by first outcome and type of a step: the row of the second outcome. */
  private readonly secondOutcomes = new PairTable()

  constructor(
    local: LocalStates,
    configurations: Configurations,
    budgets: Budgets,
    rules: StepRules,
  ) {
    this.local = local
    this.configurations = configurations
    this.budgets = budgets
    this.rules = rules
  }

  /** Memory use in bytes. */
  get bytes(): number {
    return this.rows.bytes + this.spans.bytes + this.secondOutcomes.bytes
  }

  /** Returns a step's type in `actions`. */
  getType(step: number): number {
    return this.rows.items[step + stepActionOffset]! & ((1 << typeBits) - 1)
  }

  getNode(step: number): number {
    return this.rows.items[step + stepActionOffset]! >> typeBits
  }

  /** Returns a step's message or timer id, or -1. */
  getDetail(step: number): number {
    return this.rows.items[step + stepDetailOffset]!
  }

  /** Returns a step's local transition, or -1. */
  getTransition(step: number): number {
    return this.rows.items[step + stepTransitionOffset]!
  }

  /**
   * Lists the steps of new configurations and removes no-op steps. Step ids are stable until the
   * next call.
   */
  refresh(): void {
    const { outdated, configurations } = this
    for (let index = 0; index < outdated.length; index++) this.compact(outdated.items[index]!)
    outdated.length = 0
    while (this.spans.length < spanLength * configurations.size)
      this.listSteps(this.spans.length / spanLength)
  }

  /** Whether a message can be delivered. */
  hasDelivery(configuration: number): boolean {
    const { items } = this.spans
    const span = spanLength * configuration
    for (
      let step = items[span + spanBeginOffset]!;
      step < items[span + spanNodeStepsOffset]!;
      step += stepLength
    )
      if (this.getType(step) === actions.deliver) return true
    return false
  }

  /** Returns the number of outcomes of a resolved step. */
  countOutcomes(step: number): number {
    return this.local.transitions.countOutcomes(this.getTransition(step))
  }

  /** Returns the row of one outcome of a resolved step. It may add rows. */
  findOutcome(step: number, configuration: number, outcome: number): number {
    if (outcome === 0) return step
    const type = this.getType(step)
    const key = (this.getTransition(step) << typeBits) | type
    let second = this.secondOutcomes.get(configuration, key)
    if (second < 0) {
      second = this.rows.length
      this.secondOutcomes.add(configuration, key, second)
      for (let other = 1; other < this.countOutcomes(step); other++) {
        this.add(type, this.getNode(step), this.getDetail(step))
        this.resolve(this.rows.length - stepLength, configuration, other)
      }
    }
    return second + (outcome - 1) * stepLength
  }

  /** Computes a step's result. Returns false if it is a no-op. */
  resolve(step: number, configuration: number, outcome = 0): boolean {
    const { configurations, local } = this
    const { transitions } = local
    const { items } = this.rows
    if (items[step + stepNextOffset] === noStep) return false
    const type = this.getType(step)
    const detail = this.getDetail(step)
    const before = configurations.getLocal(configuration)
    const first = findTransition(local, before, type, detail)
    const transition = first + outcome
    const hasChoice = transitions.countOutcomes(first) > 1
    // A loopback message is always consumed, which makes room for the next one.
    const isLoopback = isMessageStep(type) && local.envelopes.isLoopback(detail)
    const isIdle =
      isMessageStep(type) && !isLoopback && transition !== none && local.isIdle(before, transition)
    if (
      type === actions.break
        ? local.isRedundantReset(before, detail)
        : isIdle && this.rules.prunesNoOpDeliveries && !hasChoice
    ) {
      this.outdated.push(configuration)
      items[step + stepNextOffset] = noStep
      return false
    }
    const isConsumed =
      type === actions.drop || (type === actions.deliver && (this.rules.consumes || isLoopback))
    const next = configurations.after(configuration, isConsumed ? detail : none, transition)
    items[step + stepTransitionOffset] = transition
    items[step + stepNextOffset] = next
    items[step + stepDeltaHighOffset] =
      configurations.high(next) - configurations.high(configuration)
    items[step + stepDeltaLowOffset] = configurations.low(next) - configurations.low(configuration)
    const spendsBudget =
      this.budgets.getCounterSlot(type, this.getNode(step)) >= 0 ? effects.spendsBudget : 0
    const isChecked =
      transition !== none &&
      (hasChoice ||
        transitions.history(transition) !== 0 ||
        local.transitionEffects[transition]!.violations.length > 0)
    const isObserved =
      transition !== none &&
      this.rules.observedNodes[this.getNode(step)] &&
      !local.transitionEffects[transition]!.isUnobserved
    // In a set of messages, dropping one does not commute with sending it again.
    const isDropFromSet = type === actions.drop && !this.rules.consumes
    const sleepers = isDropFromSet ? 0 : findSleepers(local, this.getNode(step), transition)
    items[step + stepEffectsOffset] =
      spendsBudget |
      (isObserved ? effects.isObserved : 0) |
      (sleepers << sleepersShift) |
      (transition === none ? 0 : this.addSends(step, transition)) |
      (isChecked ? effects.isChecked | effects.isUnpredictable : 0) |
      (isIdle && this.rules.keepsIdleMessagesInFlight ? effects.isIdle : 0)
    return true
  }

  /** Removes a configuration's no-op steps. */
  private compact(configuration: number): void {
    const spans = this.spans.items
    const rows = this.rows.items
    const span = spanLength * configuration
    const nodeStepsStart = spans[span + spanNodeStepsOffset]!
    const end = spans[span + spanEndOffset]!
    let to = spans[span + spanBeginOffset]!
    for (let step = to; step < end; step += stepLength) {
      if (step === nodeStepsStart) spans[span + spanNodeStepsOffset] = to
      if (rows[step + stepNextOffset] === noStep) {
        if (this.getType(step) === actions.deliver) spans[span + spanNoOpCountOffset]!++
        continue
      }
      rows.copyWithin(to, step, step + stepLength)
      to += stepLength
    }
    if (nodeStepsStart === end) spans[span + spanNodeStepsOffset] = to
    spans[span + spanEndOffset] = to
  }

  private listSteps(configuration: number): void {
    const { spans, rows, local, configurations, budgets, rules } = this
    const offset = spanLength * configuration
    spans.length += spanLength
    spans.grow(spans.length)
    const before = configurations.getLocal(configuration)
    const { node, up } = local.locals.values[before]!
    spans.items[offset + spanBeginOffset] = rows.length
    spans.items[offset + spanNoOpCountOffset] = 0
    const messages = configurations.getMessages(configuration)
    const mayBreak = budgets.connectionBreaksSlot >= 0
    const overdue =
      mayBreak && findOverdue(Array.from(messages, (id) => local.envelopes.values[id]!))
    for (let index = 0; index < messages.length; index++) {
      // The id of a message with its sender and receiver.
      const envelope = messages[index]!
      if (index > 0 && configurations.areCopiesOrSameQueue(messages[index - 1]!, envelope)) continue
      if (overdue && local.envelopes.values[envelope]!.over !== overdue) continue
      const isReady = local.isReadyFor(before, envelope)
      const isLoopback = local.envelopes.isLoopback(envelope)
      if (isReady && (up || isLoopback || (rules.consumes && !rules.keepsIdleMessagesInFlight)))
        this.add(actions.deliver, node, envelope)
      if (isLoopback || local.envelopes.isOnConnection(envelope)) continue
      if (isReady && up && budgets.duplicatesSlot >= 0) this.add(actions.duplicate, node, envelope)
      if (budgets.dropsSlot >= 0) this.add(actions.drop, node, envelope)
    }
    spans.items[offset + spanNodeStepsOffset] = rows.length
    if (up) {
      for (const [index, timer] of local.locals.timersByState[before]!.entries())
        if (
          !overdue &&
          (rules.firesEarly || local.locals.durationsByState[before]![index]! === 0) &&
          budgets.mayFire(timer)
        )
          this.add(local.timers.types[timer]!, node, timer)
      // A connection failure is modelled as a pseudo-timer of each open connection.
      if (mayBreak && !overdue)
        for (const timer of local.locals.listConnectionBreakTimers(before))
          this.add(actions.break, node, timer)
      if (budgets.crashesSlot >= 0 && budgets.crashable[node]!) this.add(actions.crash, node, none)
    } else this.add(actions.restart, node, none)
    spans.items[offset + spanEndOffset] = rows.length
    this.stepsMax = Math.max(
      this.stepsMax,
      (rows.length - spans.items[offset + spanBeginOffset]!) / stepLength,
    )
  }

  private add(type: number, node: number, detail: number): void {
    const { rows, local } = this
    const step = rows.length
    rows.length += stepLength
    rows.grow(rows.length)
    const sender = isMessageStep(type) ? local.envelopes.values[detail]!.from : node
    rows.items[step + stepEffectsOffset] = effects.isUnresolved
    rows.items[step + stepGroupOffset] = getGroupBit(local, node, sender)
    rows.items[step + stepActionOffset] = (node << typeBits) | type
    rows.items[step + stepDetailOffset] = detail
  }

  /**
   * Adds the hashes of additive messages to the step's delta, and returns the effect flags for
   * sending.
   */
  private addSends(step: number, transition: number): number {
    const { transitions, envelopes } = this.local
    const { receivers } = this.local.envelopes
    const { items } = this.rows
    const from = transitions.sendsFrom(transition)
    const end = transitions.sendsEnd(transition)
    const sends = transitions.sends.items
    let flags = 0
    for (let offset = from; offset < end; offset++) {
      const envelope = sends[offset]!
      const receiver = receivers.items[envelope]!
      if (receiver === this.getNode(step)) continue
      flags |= effects.sends
      if (!this.configurations.isAdditive) {
        // The delta of a second message to the same node depends on the first.
        for (let before = from; before < offset; before++)
          if (receivers.items[sends[before]!] === receiver) flags |= effects.isUnpredictable
        continue
      }
      items[step + stepDeltaHighOffset]! += envelopes.high.items[envelope]!
      items[step + stepDeltaLowOffset]! += envelopes.low.items[envelope]!
    }
    return flags
  }
}

/** Returns the local transition for a step, or -1 if it makes none. */
function findTransition(local: LocalStates, before: number, type: number, detail: number): number {
  switch (type) {
    case actions.timeout:
    case actions.disk:
    case actions.break:
      return local.transition(before, encodeTimeoutInput(detail))
    case actions.crash:
      return local.transition(before, crashInput)
    case actions.restart:
      return local.transition(before, bootInput)
    case actions.drop:
      return none
    default:
      // A message to a crashed node is lost, but a peer that connects to it is notified.
      return local.locals.isUp.items[before] === 1 || local.envelopes.isOnConnection(detail)
        ? local.transition(before, encodeDeliveryInput(detail))
        : none
  }
}
