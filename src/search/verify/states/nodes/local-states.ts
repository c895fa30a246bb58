import { equal } from '../../../../simulator/data/equal.ts'
import { stateFingerprint } from '../../../../simulator/data/fingerprint.ts'
import { formatValue } from '../../../../simulator/data/format.ts'
import { UsageError } from '../../../../simulator/kernel/errors.ts'
import { mapPacked } from '../../../../simulator/kernel/map-packed.ts'
import { formatCount } from '../../../../simulator/kernel/number-format.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import type { NodeSpec } from '../../../../simulator/node/definition.ts'
import { ignore } from '../../../../simulator/node/ignore.ts'
import { reportIfUnhandled } from '../../../../simulator/node/unhandled-message.ts'
import type { Property } from '../../../../simulator/properties/property.ts'
import { describeLayout } from '../../audit/layouts.ts'
import { GrowingInts, sumBytes } from '../../order/growing-ints.ts'
import { Interned } from '../interned.ts'
import { PairTable } from '../pair-table.ts'
import { type Draw, findNextResults, isChoice, outcomesMax } from './draws.ts'
import {
  bootInput,
  crashInput,
  type Envelope,
  encodeTimeoutInput,
  type Fields,
  isDelivery,
  type LocalRules,
  type StepViolation,
  tickInput,
} from './local-state.ts'
import { isFailure, isLost } from './model-connections.ts'
import { NodeRunner, type StepOutcome } from './node-runner.ts'
import { ReceiveGuards } from './receive-guards.ts'
import type { HistoryStep } from './recording-context.ts'
import type { Stimulus } from './stimulus.ts'
import { Transitions } from './transitions.ts'
import { EnvelopeTable, LocalStateTable, TimerTable } from './value-tables.ts'

/** The effects of a transition, other than the next state. */
interface TransitionEffects {
  /** All messages sent, including those that the receiver would ignore. */
  readonly sent: readonly number[]
  /** The timers that were set, in order. */
  readonly settings: readonly string[]
  readonly draws: readonly Draw[]
  /** The labels that were passed to `ctx.note` and are targets in `reaches`. */
  readonly notes: readonly string[]
  readonly violations: readonly StepViolation[]
  /** No node code ran, so properties do not observe the step. */
  readonly isUnobserved: boolean
}

/**
 * The estimated size of one `TransitionEffects` with its lists, most of which are short or shared.
 */
const bytesPerEffects = 200

/** The most outcomes that are retained for the audit, and the estimated size of one. */
const retainedOutcomesMax = 100_000
const bytesPerOutcome = 300

const emptyEffects: TransitionEffects = {
  sent: [],
  settings: [],
  draws: [],
  notes: [],
  violations: [],
  isUnobserved: false,
}

/**
 * Interns node states, messages and timers, and memoizes local transitions. A handler runs once per
 * pair of local state and input, however many global states contain that pair.
 */
export class LocalStates {
  readonly ids: readonly NodeId[]
  /** The indexes of the generator nodes. */
  readonly generatorNodes: readonly number[]
  /** The states of single nodes, and the messages with their senders and receivers. */
  readonly locals: LocalStateTable
  readonly envelopes: EnvelopeTable
  readonly timers = new TimerTable()
  /** The outputs, invocations and returns of one step. Id 0 is the empty list. */
  readonly histories = new Interned<readonly HistoryStep[]>()
  /** Called for every new transition. */
  onTransition: ((transition: number, before: number, input: number) => void) | null = null
  /** Computes an input's outcome number `outcome`. `reachable-layouts.ts` replaces it. */
  run: (local: number, input: number, stimulus: Stimulus, outcome: number) => StepOutcome = (
    local,
    _input,
    stimulus,
  ) => this.runner.run(this.locals.values[local]!, stimulus)
  /** Adds the other objections to the model to the error of a refused step. */
  extendRefusal = (error: UsageError): UsageError => error
  /** The names of the timers whose handlers have run. */
  readonly firedTimers = new Set<string>()

  readonly transitions = new Transitions()
  /** By transition. */
  readonly transitionEffects: TransitionEffects[] = []
  /** The outcomes of the first transitions, in the layouts that their handlers produced. */
  readonly outcomes: StepOutcome[] = []

  /** Per transition, its source local state and its input. */
  readonly sources = new GrowingInts()
  readonly inputs = new GrowingInts()
  readonly runner: NodeRunner
  /** The user's conditions for when a node is ready to receive a message. */
  readonly guards: ReceiveGuards
  readonly rules: LocalRules

  private readonly specs: readonly NodeSpec[]
  private readonly transitionIds = new PairTable()
  /** Per node, the id of its initial state without overrides. */
  private readonly initial: number[] = []

  constructor(
    nodes: Readonly<Record<NodeId, NodeSpec>>,
    operations: Readonly<Record<NodeId, readonly unknown[]>>,
    properties: readonly Property[],
    rules: LocalRules,
  ) {
    this.rules = rules
    this.ids = Object.keys(nodes)
    this.specs = Object.values(nodes)
    this.histories.getOrAdd('', () => [])
    this.runner = new NodeRunner(nodes, operations, properties, rules)
    this.generatorNodes = [...this.ids.keys()].filter((node) => this.runner.isGenerator(node))
    this.locals = new LocalStateTable(this.ids, rules, this.runner.sharing, this.timers)
    this.envelopes = new EnvelopeTable(this.ids, rules, this.runner.sharing)
    this.guards = new ReceiveGuards(this.ids, rules.receives, this.locals, this.envelopes)
  }

  /** Memory use in bytes, partly estimated. */
  get bytes(): number {
    const { locals, envelopes, timers, histories, transitions, transitionIds } = this
    const columns = [locals.isUp, envelopes.receivers, envelopes.links, this.sources, this.inputs]
    const parts = [locals, envelopes, timers, histories, transitions, transitionIds, ...columns]
    return (
      sumBytes(parts) +
      transitions.sends.length * 8 +
      this.transitionEffects.length * bytesPerEffects +
      this.outcomes.length * bytesPerOutcome
    )
  }

  getSpec(node: number): NodeSpec {
    return this.specs[node]!
  }

  /** Returns the local state of a node before its first boot, with some fields overridden. */
  getInitialState(node: number, fields?: Fields): number {
    if (fields !== undefined) return this.locals.intern(this.runner.createInitial(node, fields))
    this.initial[node] ??= this.locals.intern(this.runner.createInitial(node, {}))
    return this.initial[node]
  }

  /** Signals progress to the watchdog, outside any handler. */
  heartbeat(): void {
    const { progressCounters } = this.runner
    if (progressCounters === null) return
    progressCounters[0]!++
    progressCounters[1] = -1
  }

  /** Returns the id of the transition from a local state on an input, or of its first outcome. */
  transition(local: number, input: number): number {
    const known = this.transitionIds.get(local, input)
    if (known >= 0) return known
    try {
      return this.computeTransition(local, input)
    } catch (error) {
      throw error instanceof UsageError ? this.extendRefusal(error) : error
    }
  }

  /** Makes a stimulus repeat the choices of a transition. */
  repeatChoices(transition: number, stimulus: Stimulus): Stimulus {
    const choices = this.transitionEffects[transition]!.draws.filter(isChoice)
    if (choices.length === 0) return stimulus
    return { ...stimulus, results: choices.map(({ index }) => index) }
  }

  /** The error for a node whose code gave two results for one state and input. */
  createImpurityError(local: number, input: number): UsageError {
    const { node } = this.locals.values[local]!
    const { kind, definition } = this.getSpec(node)
    return new UsageError(
      `Expected the ${definition.loops ? 'rounds' : 'handlers'} of '${kind}' to depend only on their state, message and options when they are verified, but ${this.ids[node]} did something else the second time on ${this.describeInput(input)}; does a handler write to a module variable or to ctx.options? Keep that in the state.`,
    )
  }

  /** Whether a message can arrive at a node in a local state. */
  isReadyFor(local: number, envelope: number): boolean {
    const { up, ends } = this.locals.values[local]!
    const packet = this.envelopes.values[envelope]!
    if (isFailure(packet)) return ends?.open[packet.over!] !== undefined
    if (!up || (packet.brings ?? 'message') !== 'message') return true
    // An unhandled message blocks no queue, whether or not the reduction drops it.
    return !this.isHandled(envelope) || this.guards.admits(local, envelope)
  }

  /** Filters out the pending messages that were lost with their connections. */
  removeLost(local: number, messages: Int32Array, mayBePaused: boolean): number[] {
    const receiver = this.locals.values[local]!
    const all = [...messages]
    const packets = all.map((envelope) => this.envelopes.values[envelope]!)
    return all.filter(
      (_, index) => !isLost(packets, index, this.ids[receiver.node]!, receiver, mayBePaused),
    )
  }

  /** Whether a transition changes nothing, sends nothing, violates nothing and notes no target. */
  isIdle(local: number, transition: number): boolean {
    const { transitions } = this
    const { violations, notes, settings } = this.transitionEffects[transition]!
    return (
      transitions.next(transition) === local &&
      transitions.sendsFrom(transition) === transitions.sendsEnd(transition) &&
      transitions.history(transition) === 0 &&
      violations.length + notes.length === 0 &&
      !(this.rules.observesPostponement && settings.length > 0)
    )
  }

  /**
   * Whether a timer resets a connection, and the node reacts as it does to a timeout. That timeout
   * then allows everything that the reset does.
   */
  isRedundantReset(local: number, timer: number): boolean {
    const label = this.timers.values[timer]!
    const timeout = this.timers.intern(label.replace(/\nreset$/, ''))
    const describeAll = (id: number) => {
      const first = this.transition(local, encodeTimeoutInput(id))
      const length = this.transitions.countOutcomes(first)
      return Array.from({ length }, (_, outcome) => describe(first + outcome))
    }
    const describe = (transition: number) => {
      const effects = this.transitionEffects[transition]!
      const sent = effects.sent.filter((envelope) => !isFailure(this.envelopes.values[envelope]!))
      return [
        this.transitions.next(transition),
        this.transitions.history(transition),
        { ...effects, sent },
      ]
    }
    return timeout !== timer && equal(describeAll(timer), describeAll(timeout))
  }

  /** Decodes an input. */
  decodeInput(input: number): Stimulus {
    // An input is 2 × an envelope id, 2 × a timer id + 1, or negative for a crash, boot or tick.
    if (input < 0)
      return { type: input === crashInput ? 'crash' : input === bootInput ? 'boot' : 'tick' }
    if (isDelivery(input)) return { type: 'deliver', envelope: this.envelopes.values[input / 2]! }
    return { type: 'timer', label: this.timers.values[(input - 1) / 2]! }
  }

  /**
   * Decodes an input once for each layout (key order and aliasing) of its message, or once for each
   * shape (layout ignoring key order).
   */
  listInputVariants(input: number, variants: 'layouts' | 'shapes'): Stimulus[] {
    const envelopes = this.listMessageVariants(input, variants)
    if (envelopes === null) return [this.decodeInput(input)]
    return mapPacked(envelopes, (envelope) => ({ type: 'deliver', envelope }))
  }

  /** Returns the layouts or shapes of an input's message; `null` if the input is no delivery. */
  listMessageVariants(input: number, variants: 'layouts' | 'shapes'): readonly Envelope[] | null {
    if (!isDelivery(input)) return null
    const { layouts } = this.envelopes
    return variants === 'shapes' ? layouts.getShapes(input / 2) : layouts.get(input / 2)
  }

  /** Computes all outcomes of an input, and returns the id of the first. */
  private computeTransition(local: number, input: number): number {
    const { transitions } = this
    const first = transitions.size
    let stimulus = this.decodeInput(input)
    // The numbers of results that the next outcome's first choices had in the previous one.
    let counts: readonly number[] = []
    for (;;) {
      const outcome = this.run(local, input, stimulus, transitions.size - first)
      const choices = outcome.effects.draws.filter(isChoice)
      if (counts.some((count, position) => choices[position]?.count !== count))
        throw this.createImpurityError(local, input)
      this.addOutcome(local, input, outcome)
      const results = findNextResults(choices)
      if (results === null) break
      if (transitions.size - first === outcomesMax)
        throw new UsageError(
          `Expected at most ${formatCount(outcomesMax)} combinations of the draws in one step when it is verified, as each is explored, but ${this.ids[outcome.next.node]} has more on ${this.describeInput(input)}; draw from fewer values.`,
        )
      stimulus = { ...stimulus, results }
      counts = results.map((_, position) => choices[position]!.count)
    }
    transitions.groupOutcomes(first)
    this.transitionIds.add(local, input, first)
    // The callback may add transitions.
    const end = transitions.size
    for (let id = first; id < end; id++) this.onTransition?.(id, local, input)
    return first
  }

  private addOutcome(local: number, input: number, outcome: StepOutcome): void {
    const before = this.locals.values[local]!
    if (input % 2 === 1) this.firedTimers.add(this.timers.getName(input >> 1))
    // The handler may have changed a message that it keeps outside its state.
    this.envelopes.clearTextCache()
    const { effects, violations, isUnobserved = false } = outcome
    const { settings, history, draws } = effects
    const notes = effects.notes.filter((label) =>
      this.rules.targets?.some(({ name }) => name === label),
    )
    const next = this.locals.intern(outcome.next)
    const sent = mapPacked(outcome.sent, (envelope) => this.envelopes.intern(envelope))
    const sends = sent.filter(
      (envelope, index) =>
        (!this.rules.dropsUnhandled || this.isHandled(envelope)) &&
        this.isDistinctSend(sent, index),
    )
    const id = this.transitions.size
    this.transitions.add({
      next,
      sends,
      history: this.internHistorySteps(before.node, history),
    })
    this.sources.push(local)
    this.inputs.push(input)
    // Retain only the copies that the tables hold anyway.
    if (id < retainedOutcomesMax && !this.rules.keepsLayouts)
      this.outcomes[id] = {
        next: this.locals.layouts.byValue.get(outcome.next)!.value,
        sent: outcome.sent.map((envelope) => this.envelopes.layouts.byValue.get(envelope)!.value),
        effects: { notes, settings, history, draws },
        violations,
        isUnobserved,
      }
    const hasNoEffects =
      violations.length + sent.length + settings.length + draws.length + notes.length === 0 &&
      !isUnobserved
    this.transitionEffects.push(
      hasNoEffects ? emptyEffects : { sent, settings, draws, notes, violations, isUnobserved },
    )
  }

  /**
   * False for a message that can be dropped, because its receiver has no handler for it or ignores
   * it.
   */
  private isHandled(envelope: number): boolean {
    if (this.envelopes.isOnConnection(envelope)) return true
    const { to, message } = this.envelopes.values[envelope]!
    const { definition } = this.specs[to]!
    reportIfUnhandled(definition, message.type)
    // A node has either a coroutine (`run`), which may read any message, or handlers (`on`).
    const { run, on } = definition
    return run !== null || (on.get(message.type) ?? ignore) !== ignore
  }

  /** False for a repeated message in a network that is modelled as a set of messages. */
  private isDistinctSend(sent: readonly number[], index: number): boolean {
    return (
      !this.rules.isSet ||
      sent.indexOf(sent[index]!) === index ||
      this.envelopes.isLoopback(sent[index]!)
    )
  }

  /** Describes an input for an error message. */
  describeInput(input: number): string {
    if (input === crashInput) return 'a crash'
    if (input === bootInput) return 'its boot'
    if (input === tickInput) return 'a tick of its clock'
    if (input % 2 === 1)
      return `the timer '${this.timers.values[(input - 1) / 2]!.replace('\n', "' of '")}'`
    const { from, message } = this.envelopes.values[input / 2]!
    return `${formatValue(message)} from ${this.ids[from]}`
  }

  /** Interns the outputs, invocations and returns of one step. */
  internHistorySteps(node: number, steps: readonly HistoryStep[]): number {
    if (steps.length === 0) return 0
    const text = stateFingerprint(steps, () => `an operation or output of ${this.ids[node]}`)
    // A property may read an output's key order, so the audit must notice if that varies.
    const outputs = steps.filter(({ type }) => type === 'output')
    const layout = outputs.length === 0 ? '' : describeLayout(outputs)
    return this.histories.getOrAdd(`${node} ${text}${layout}`, () => steps)
  }
}
