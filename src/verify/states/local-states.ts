import type { NodeView, Property } from '../../checkers/property.ts'
import { stateFingerprint } from '../../data/fingerprint.ts'
import { formatValue } from '../../data/format.ts'
import { mapped } from '../../kernel/mapped.ts'
import type { Micros } from '../../kernel/time.ts'
import type { NodeId } from '../../node/context.ts'
import type { NodeSpec } from '../../node/definition.ts'
import { ignore } from '../../node/ignore.ts'
import { describeLayout, Layouts } from '../audit/layouts.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import { actions } from './action.ts'
import { mayPass } from './clock.ts'
import { isOfDisk } from './files.ts'
import { Interned } from './interned.ts'
import {
  type Breach,
  bootInput,
  crashInput,
  type Envelope,
  type Fields,
  isDelivery,
  type LocalRules,
  type LocalState,
  tickInput,
} from './local-state.ts'
import { NodeRunner, type Stimulus } from './node-runner.ts'
import { PairTable } from './pair-table.ts'
import { ReceiveGuards } from './receive-guards.ts'
import type { HistoryStep } from './recording-context.ts'
import { breakTimer } from './searched-connections.ts'
import { isFailure, isLost, queueOf } from './segments.ts'
import { readTimer } from './set-timer.ts'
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
  readonly locals = new Interned<LocalState>()
  readonly envelopes = new Interned<Envelope>()
  readonly timers = new Interned<string>()
  /** What clients did in one step, by text; 0 stands for nothing. */
  readonly histories = new Interned<readonly HistoryStep[]>()
  /** By local state, 1 if the node is up, else 0. */
  readonly isUp = new GrowingInts()
  /** By message, who receives it, and the number of the link that it goes over. */
  readonly receivers = new GrowingInts()
  readonly links = new GrowingInts()
  private readonly loopbacks = new GrowingInts()
  /** By local state, the numbers of the timers that are set. */
  readonly timersOf: (readonly number[])[] = []
  /** By timer, what it is when it fires, as in actions: a timeout, or something that a disk does. */
  readonly typesOfTimers: number[] = []
  /** By local state, for how long each of them is set at least, µs; 0 where any timer may fire at any moment. */
  readonly waitsOf: (readonly Micros[])[] = []
  /** By local state, 1 if time can pass there. */
  readonly mayPass = new GrowingInts()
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
  readonly localLayouts = new Layouts<LocalState>(({ state }) => state)
  readonly envelopeLayouts = new Layouts<Envelope>(({ message }) => message)
  readonly runner: NodeRunner
  readonly guards: ReceiveGuards
  readonly rules: LocalRules

  private readonly specs: readonly NodeSpec[]
  private readonly known = new PairTable()
  /** A broadcast needs the text of its message once for each recipient. */
  private lastMessage: { readonly message: object; readonly text: string } | null = null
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
    this.guards = new ReceiveGuards(this)
  }

  /** How much memory all this takes, bytes, in part estimated. */
  get bytes(): number {
    const { locals, isUp, envelopes, receivers, links, timers, histories, transitions, known } = this
    const parts = [
      locals,
      isUp,
      envelopes,
      receivers,
      links,
      timers,
      histories,
      transitions,
      known,
      this.sources,
      this.inputs,
    ]
    const all = parts.reduce((sum, { bytes }) => sum + bytes, 0)
    return all + transitions.sends.length * 8 + this.consequences.length * bytesOfConsequences
  }

  specOf(node: number): NodeSpec {
    return this.specs[node]!
  }

  /** A node that has never run, in its first state but for some fields. */
  unborn(node: number, fields?: Fields): number {
    if (fields !== undefined) return this.localId(this.runner.createInitial(node, fields))
    this.initial[node] ??= this.localId(this.runner.createInitial(node, {}))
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

  /** Whether a message goes over a connection. */
  isStreamed(envelope: number): boolean {
    return this.links.items[envelope]! >= this.ids.length * this.ids.length
  }

  /** Whether a node sent a message to itself. Those arrive once and in order, in any network. */
  isLoopback(envelope: number): boolean {
    return this.loopbacks.items[envelope] === 1
  }

  /** Of the messages that wait for a node, those that have not ended with their connections. */
  withoutLost(local: number, messages: Int32Array): number[] {
    const { node, ends } = this.locals.values[local]!
    const all = [...messages]
    const waiting = all.map((envelope) => this.envelopes.values[envelope]!)
    return all.filter((_, index) => !isLost(waiting, index, this.ids[node]!, ends))
  }

  /** The connections that can break at a node, as timers. */
  breaksOf(local: number): number[] {
    const open = Object.keys(this.locals.values[local]!.ends?.open ?? {})
    return open.sort().map((connection) => this.timerId(`${breakTimer}\n${connection}`))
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

  /** What a property sees of a node in this state. */
  viewOf(local: number): NodeView {
    const { node, up, state } = this.locals.values[local]!
    return { id: this.ids[node]!, index: node, up, state }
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
    const { envelopeLayouts } = this
    const id = input / 2
    const envelopes = variants === 'shapes' ? envelopeLayouts.shapesOf(id) : envelopeLayouts.of(id)
    return envelopes.map((envelope) => ({ type: 'deliver', envelope }))
  }

  /** The messages of one step, sorted as far as the order of sending has no effect on delivery. */
  inDeliveryOrder(sent: readonly number[]): number[] {
    const links = this.links.items
    const isQueued = (envelope: number) =>
      this.rules.isOrdered || this.isStreamed(envelope) || this.isLoopback(envelope)
    return [...sent].sort((a, b) => links[a]! - links[b]! || (isQueued(a) ? 0 : a - b))
  }

  private find(local: number, input: number): number {
    const before = this.locals.values[local]!
    const outcome = this.runner.run(before, this.stimulusOf(input))
    // The handler may have changed a message that it keeps outside its state.
    this.lastMessage = null
    const { effects, breaches, isUnobserved = false } = outcome
    const next = this.localId(outcome.next)
    const sent = mapped(outcome.sent, (envelope) => this.envelopeId(envelope))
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
    if (!this.rules.leavesOutUnheard || this.isStreamed(envelope)) return true
    const { to, message } = this.envelopes.values[envelope]!
    return (this.specs[to]!.definition.on.get(message.type) ?? ignore) !== ignore
  }

  /** Where messages are a set, one that is sent twice is sent once. */
  private isCounted(sent: readonly number[], index: number): boolean {
    return !this.rules.isSet || sent.indexOf(sent[index]!) === index || this.isLoopback(sent[index]!)
  }

  /**
   * The number of a local state.
   * @param isReal False for a renamed state, whose layout need not occur in any execution.
   */
  localId(local: LocalState, isReal = true): number {
    const id = this.locals.id(this.localText(local), () => ({ ...local, timers: [...local.timers].sort() }))
    if ((isReal || id === this.timersOf.length) && this.localLayouts.add(id, local))
      this.runner.sharing.addResult(local.state)
    if (id === this.timersOf.length) {
      const { clock } = this.rules
      const timers = mapped(this.locals.values[id]!.timers, readTimer)
      this.isUp.push(local.up ? 1 : 0)
      this.timersOf.push(mapped(timers, ([label]) => this.timerId(label)))
      this.waitsOf.push(mapped(timers, ([, [least]]) => least))
      this.mayPass.push(clock !== undefined && mayPass(local, clock) ? 1 : 0)
    }
    return id
  }

  /** The text by which local states are told apart. */
  localText(local: LocalState): string {
    const { node, up, state, timers, invoked, now, files, ends } = local
    const text = stateFingerprint(state, () => `the state of ${this.ids[node]}`)
    const time = now === undefined ? '' : `${now} `
    const disk =
      files === undefined ? '' : ` ${stateFingerprint(files, () => `the files of ${this.ids[node]}`)}`
    const connections = ends === undefined ? '' : ` ${stateFingerprint(ends, () => 'connections')}`
    const layout = this.rules.keepsLayouts ? describeLayout(state, local) : ''
    const labels =
      timers.length === 0 ? '[]' : JSON.stringify(timers.length === 1 ? timers : timers.toSorted())
    return `${time}${node} ${up} ${invoked} ${labels} ${text}${disk}${connections}${layout}`
  }

  /** For how long a timer is set that is set in a local state, µs. */
  waitOf(local: number, timer: number): Micros {
    return this.waitsOf[local]![this.timersOf[local]!.indexOf(timer)]!
  }

  timerId(label: string): number {
    const id = this.timers.id(label, () => label)
    if (id === this.typesOfTimers.length)
      this.typesOfTimers.push(isOfDisk(label) ? actions.disk : actions.timeout)
    return id
  }

  /** The number of a message. @param isReal See `localId`. */
  envelopeId(envelope: Envelope, isReal = true): number {
    const id = this.envelopes.id(this.envelopeText(envelope), () => envelope)
    if ((isReal || id === this.receivers.length) && this.envelopeLayouts.add(id, envelope))
      this.runner.sharing.addResult(envelope.message)
    if (id === this.receivers.length) {
      this.receivers.push(envelope.to)
      this.loopbacks.push(envelope.from === envelope.to ? 1 : 0)
      const { length } = this.ids
      this.links.push(
        (queueOf(envelope, this.ids[envelope.from]!) * length + envelope.from) * length + envelope.to,
      )
    }
    return id
  }

  /** The text by which messages are told apart. */
  envelopeText(envelope: Envelope): string {
    const { from, to, message, over, brings } = envelope
    if (message !== this.lastMessage?.message) {
      const where = () => `the message '${message.type}' of ${this.ids[from]}`
      this.lastMessage = { message, text: stateFingerprint(message, where) }
    }
    const { text } = this.lastMessage
    const layout = this.rules.keepsLayouts ? describeLayout(message, envelope) : ''
    return `${from}>${to} ${text}${over === undefined ? '' : ` ${brings} ${over}`}${layout}`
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
