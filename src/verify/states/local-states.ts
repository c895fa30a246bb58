import type { Property } from '../../checkers/property.ts'
import { stateFingerprint } from '../../data/fingerprint.ts'
import { formatValue } from '../../data/format.ts'
import { mapped } from '../../kernel/mapped.ts'
import type { NodeId } from '../../node/context.ts'
import type { NodeSpec } from '../../node/definition.ts'
import { ignore } from '../../node/ignore.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import { EnvelopeTable } from './envelope-table.ts'
import { Interned } from './interned.ts'
import {
  type Breach,
  bootInput,
  crashInput,
  type Fields,
  isDelivery,
  type LocalRules,
  tickInput,
} from './local-state.ts'
import { LocalStateTable, TimerTable } from './local-state-table.ts'
import { NodeRunner, type Stimulus } from './node-runner.ts'
import { PairTable } from './pair-table.ts'
import { ReceiveGuards } from './receive-guards.ts'
import type { HistoryStep } from './recording-context.ts'
import { isFailure, isLost } from './segments.ts'
import { Transitions } from './transitions.ts'

/** What a node makes of an input, with everything but its next state told apart. */
interface Consequences {
  /** All messages that were sent, heard or not. */
  readonly sent: readonly number[]
  /** The timers that were set, in their order. */
  readonly settings: readonly string[]
  readonly breaches: readonly Breach[]
  readonly isUnobserved: boolean
}

/** A record and its lists, most of which are short or shared. */
const bytesOfConsequences = 200

const nothing: Consequences = { sent: [], settings: [], breaches: [], isUnobserved: false }

/**
 * The states of single nodes, the messages between them and what each makes of each, all by number: a handler runs
 * once for every pair of a node's state and an input, however many states of the whole that pair occurs in.
 */
export class LocalStates {
  readonly ids: readonly NodeId[]
  readonly locals: LocalStateTable
  readonly envelopes: EnvelopeTable
  readonly timers = new TimerTable()
  /** What clients did in one step, by text; 0 stands for nothing. */
  readonly histories = new Interned<readonly HistoryStep[]>()
  /** Told of every transition that is found. */
  onTransition: ((transition: number, before: number, input: number) => void) | null = null
  /** The labels that some handler has noted. */
  readonly noted = new Set<string>()

  readonly transitions = new Transitions()
  /** By transition. */
  readonly consequences: Consequences[] = []

  /** By transition, the local state and the input that it was taken from. */
  readonly sources = new GrowingInts()
  readonly inputs = new GrowingInts()
  readonly runner: NodeRunner
  readonly guards: ReceiveGuards
  readonly rules: LocalRules

  private readonly specs: readonly NodeSpec[]
  private readonly known = new PairTable()
  /** By node, its initial state without replaced fields. */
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
    this.histories.id('', () => [])
    this.runner = new NodeRunner(nodes, operations, properties, rules)
    this.locals = new LocalStateTable(this.ids, rules, this.runner.sharing, this.timers)
    this.envelopes = new EnvelopeTable(this.ids, rules, this.runner.sharing)
    this.guards = new ReceiveGuards(this.ids, rules.receives, this.locals, this.envelopes)
  }

  /** How much memory all this takes, bytes, in part estimated. */
  get bytes(): number {
    const { locals, envelopes, timers, histories, transitions, known } = this
    const columns = [locals.isUp, envelopes.receivers, envelopes.links, this.sources, this.inputs]
    const parts = [locals, envelopes, timers, histories, transitions, known, ...columns]
    const all = parts.reduce((sum, { bytes }) => sum + bytes, 0)
    return all + transitions.sends.length * 8 + this.consequences.length * bytesOfConsequences
  }

  specOf(node: number): NodeSpec {
    return this.specs[node]!
  }

  /** A node that has never run, in its first state but for some fields. */
  unborn(node: number, fields?: Fields): number {
    if (fields !== undefined) return this.locals.intern(this.runner.createInitial(node, fields))
    this.initial[node] ??= this.locals.intern(this.runner.createInitial(node, {}))
    return this.initial[node]
  }

  /** Shows another thread that the search goes on, outside any handler. */
  beat(): void {
    const { vitals } = this.runner
    if (vitals === null) return
    vitals[0]!++
    vitals[1] = -1
  }

  /** The number of the transition from a local state by an input. */
  transition(local: number, input: number): number {
    const known = this.known.get(local, input)
    return known >= 0 ? known : this.find(local, input)
  }

  /** Whether a message can arrive at a node in a local state. */
  isReadyFor(local: number, envelope: number): boolean {
    const { up, ends } = this.locals.values[local]!
    const carried = this.envelopes.values[envelope]!
    if (isFailure(carried)) return ends?.open[carried.over!] !== undefined
    if (!up || (carried.brings ?? 'message') !== 'message') return true
    return this.guards.admit(local, envelope)
  }

  /** Of the messages that wait for a node, those that have not ended with their connections. */
  withoutLost(local: number, messages: Int32Array): number[] {
    const { node, ends } = this.locals.values[local]!
    const all = [...messages]
    const waiting = all.map((envelope) => this.envelopes.values[envelope]!)
    return all.filter((_, index) => !isLost(waiting, index, this.ids[node]!, ends))
  }

  /** Whether a transition from a local state changes, sends and shows nothing. */
  isIdle(local: number, transition: number): boolean {
    const { transitions } = this
    return (
      transitions.next(transition) === local &&
      transitions.sendsFrom(transition) === transitions.sendsEnd(transition) &&
      transitions.history(transition) === 0 &&
      this.consequences[transition]!.breaches.length === 0
    )
  }

  /** An input as a value. */
  stimulusOf(input: number): Stimulus {
    if (input < 0) return { type: input === crashInput ? 'crash' : input === bootInput ? 'boot' : 'tick' }
    if (isDelivery(input)) return { type: 'deliver', envelope: this.envelopes.values[input / 2]! }
    return { type: 'timer', label: this.timers.values[(input - 1) / 2]! }
  }

  /** An input in each layout, or each shape, of its message. */
  stimuliOf(input: number, variants: 'layouts' | 'shapes'): Stimulus[] {
    if (!isDelivery(input)) return [this.stimulusOf(input)]
    const envelopeLayouts = this.envelopes.layouts
    const id = input / 2
    const envelopes = variants === 'shapes' ? envelopeLayouts.shapesOf(id) : envelopeLayouts.of(id)
    return envelopes.map((envelope) => ({ type: 'deliver', envelope }))
  }

  private find(local: number, input: number): number {
    const before = this.locals.values[local]!
    const outcome = this.runner.run(before, this.stimulusOf(input))
    // The handler may have changed a message that it keeps outside its state.
    this.envelopes.clearTextCache()
    const { effects, breaches, isUnobserved = false } = outcome
    const next = this.locals.intern(outcome.next)
    const sent = mapped(outcome.sent, (envelope) => this.envelopes.intern(envelope))
    const sends = sent.filter((envelope, index) => this.isHeard(envelope) && this.isCounted(sent, index))
    const id = this.transitions.size
    this.known.add(local, input, id)
    this.transitions.add({ next, sends, history: this.historyId(before.node, effects.history) })
    this.sources.push(local)
    this.inputs.push(input)
    const { notes, settings } = effects
    for (const label of notes) this.noted.add(label)
    const isPlain = breaches.length + sent.length + settings.length === 0 && !isUnobserved
    this.consequences.push(isPlain ? nothing : { sent, settings, breaches, isUnobserved })
    this.onTransition?.(id, local, input)
    return id
  }

  /** A message that its receiver has no handler for, or ignores, changes nothing, whenever it arrives. */
  private isHeard(envelope: number): boolean {
    if (!this.rules.leavesOutUnheard || this.envelopes.isStreamed(envelope)) return true
    const { to, message } = this.envelopes.values[envelope]!
    return (this.specs[to]!.definition.on.get(message.type) ?? ignore) !== ignore
  }

  /** Where messages are a set, one that is sent twice is sent once. */
  private isCounted(sent: readonly number[], index: number): boolean {
    return (
      !this.rules.isSet || sent.indexOf(sent[index]!) === index || this.envelopes.isLoopback(sent[index]!)
    )
  }

  /** What happened to a node, for people. */
  describeInput(input: number): string {
    if (input === crashInput) return 'a crash'
    if (input === bootInput) return 'its boot'
    if (input === tickInput) return 'a tick of its clock'
    if (input % 2 === 1) return `the timer '${this.timers.values[(input - 1) / 2]!.replace('\n', "' of '")}'`
    const { from, message } = this.envelopes.values[input / 2]!
    return `${formatValue(message)} from ${this.ids[from]}`
  }

  /** The number of what a client did in one step. */
  historyId(node: number, steps: readonly HistoryStep[]): number {
    if (steps.length === 0) return 0
    const text = stateFingerprint(steps, () => `an operation of ${this.ids[node]}`)
    return this.histories.id(`${node} ${text}`, () => steps)
  }
}
