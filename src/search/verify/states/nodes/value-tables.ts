import { stateFingerprint } from '../../../../simulator/data/fingerprint.ts'
import { mapPacked } from '../../../../simulator/kernel/map-packed.ts'
import type { Micros } from '../../../../simulator/kernel/time.ts'
import type { NodeId } from '../../../../simulator/node/context.ts'
import type { NodeView } from '../../../../simulator/properties/property.ts'
import { describeLayout, Layouts } from '../../audit/layouts.ts'
import { GrowingInts } from '../../order/growing-ints.ts'
import { actions } from '../action.ts'
import { LogLayouts } from '../generators/log-layouts.ts'
import { Interned } from '../interned.ts'
import { canTick, decodeTimer } from './clock.ts'
import { isDiskTimer } from './files.ts'
import { copyLocalState, type Envelope, type LocalRules, type LocalState } from './local-state.ts'
import { breakTimer, getQueueId } from './model-connections.ts'
import type { SharingAnalysis } from './sharing.ts'

/** Interns timer labels. */
export class TimerTable extends Interned<string> {
  /** Per timer, its type in `actions`: a timeout or a disk step. */
  readonly types: number[] = []

  /** A timer's label is its name, then a newline and the key if it has one. */
  getName(timer: number): string {
    return this.values[timer]!.split('\n')[0]!
  }

  intern(label: string): number {
    const id = this.getOrAdd(label, () => label)
    if (id === this.types.length)
      this.types.push(isDiskTimer(label) ? actions.disk : actions.timeout)
    return id
  }
}

/**
 * Interns the states of single nodes, and stores the fields that the search reads in columns
 * indexed by id.
 */
export class LocalStateTable extends Interned<LocalState> {
  /** By local state, 1 if the node is up, else 0. */
  readonly isUp = new GrowingInts()
  /** Per local state, the ids of the timers that are set. */
  readonly timersByState: (readonly number[])[] = []
  /** Per local state, the minimum duration of each timer in µs; 0 if durations are not modelled. */
  readonly durationsByState: (readonly Micros[])[] = []
  /** Per local state, 1 if a tick can pass. */
  readonly isTickEnabled = new GrowingInts()
  /** The variants of each state that differ only in key order or aliasing. */
  readonly layouts = new Layouts<LocalState>(({ state }) => state)
  readonly logLayouts = new LogLayouts()
  /** Set if another table identifies values and tracks their objects (`reachable-layouts.ts`). */
  identify: ((local: LocalState) => string) | null = null
  private readonly nodeIds: readonly NodeId[]
  private readonly rules: LocalRules
  /** Tracks the objects that several nodes can reach. */
  private readonly sharing: SharingAnalysis
  private readonly timers: TimerTable

  constructor(
    nodeIds: readonly NodeId[],
    rules: LocalRules,
    sharing: SharingAnalysis,
    timers: TimerTable,
  ) {
    super()
    this.nodeIds = nodeIds
    this.rules = rules
    this.sharing = sharing
    this.timers = timers
  }

  /**
   * Interns a local state.
   * @param isReachable False for a state renamed by symmetry, whose layout need not occur in any
   *   execution.
   */
  intern(local: LocalState, isReachable = true): number {
    const id = this.getOrAdd(this.identify?.(local) ?? this.toText(local), () => {
      const copy = copyLocalState(local)
      copy.timers = local.timers.toSorted()
      return copy
    })
    // If layouts are part of the key, a known state has no new one.
    const mayHaveNewLayout = isReachable && !this.rules.keepsLayouts
    if (
      (mayHaveNewLayout || id === this.timersByState.length) &&
      this.layouts.add(id, local) &&
      !this.identify
    )
      this.sharing.rememberObjects(local.state)
    if (id === this.timersByState.length) {
      const { clock } = this.rules
      const timers = mapPacked(this.values[id]!.timers, decodeTimer)
      this.isUp.push(local.up ? 1 : 0)
      this.timersByState.push(mapPacked(timers, ([label]) => this.timers.intern(label)))
      this.durationsByState.push(mapPacked(timers, ([, [min]]) => min))
      this.isTickEnabled.push(clock !== undefined && canTick(local, clock) ? 1 : 0)
    }
    return id
  }

  /** Returns the interning key of a local state. */
  toText(local: LocalState): string {
    const { node, up, state, timers, invoked, now, files, ends } = local
    const text = stateFingerprint(state, () => `the state of ${this.nodeIds[node]}`)
    const time = now === undefined ? '' : `${now} `
    const disk =
      files === undefined
        ? ''
        : ` ${stateFingerprint(files, () => `the files of ${this.nodeIds[node]}`)}`
    const connections = ends === undefined ? '' : ` ${stateFingerprint(ends, () => 'connections')}`
    const layout = this.rules.keepsLayouts
      ? describeLayout(state, local) + this.sharing.findHiddenParts(local)
      : ''
    const labels =
      timers.length === 0 ? '[]' : JSON.stringify(timers.length === 1 ? timers : timers.toSorted())
    const contents = text + disk + connections + layout + this.describeGenerator(local)
    // `join` returns a flat string, which V8 hashes and compares faster than a concatenated one.
    return [time + node, up, invoked, labels, contents].join(' ')
  }

  /**
   * The part of the key for a generator node (a coroutine): its request count and input log. Key
   * order and aliasing are always included, since its local variables cannot be inspected to check
   * that they do not matter.
   */
  private describeGenerator({ node, calls, generator }: LocalState): string {
    if (calls === undefined) return ''
    const text = stateFingerprint([generator], () => `the inputs of ${this.nodeIds[node]}`)
    return ` ${calls} ${text}${this.logLayouts.describe(generator)}`
  }

  /** Returns the duration of a timer that is set in a local state, in µs. */
  getDuration(local: number, timer: number): Micros {
    return this.durationsByState[local]![this.timersByState[local]!.indexOf(timer)]!
  }

  /** Returns a local state as properties see it. */
  toView(local: number): NodeView {
    const { node, up, state } = this.values[local]!
    return { id: this.nodeIds[node]!, index: node, up, state }
  }

  /**
   * Returns two pseudo-timers for each open connection (in `ends`) of a node. Firing one breaks the
   * connection: the node's end times out, or is reset by a peer whose end timed out unnoticed,
   * because that peer has closed it or is paused.
   */
  listConnectionBreakTimers(local: number): number[] {
    const open = Object.keys(this.values[local]!.ends?.open ?? {}).sort()
    return [...open, ...open.map((connection) => `${connection}\nreset`)].map((key) =>
      this.timers.intern(`${breakTimer}\n${key}`),
    )
  }
}

/**
 * Interns envelopes (messages with their sender and receiver), and stores the routing of each in
 * columns indexed by its id.
 */
export class EnvelopeTable extends Interned<Envelope> {
  /** Per message: its receiver, and the id of its link. */
  readonly receivers = new GrowingInts()
  readonly links = new GrowingInts()
  private readonly loopbacks = new GrowingInts()
  /** The variants of each message that differ only in key order or aliasing. */
  readonly layouts = new Layouts<Envelope>(({ message }) => message)
  /** Set if another table identifies values and tracks their objects (`reachable-layouts.ts`). */
  identify: ((envelope: Envelope) => string) | null = null
  /** Caches the last message's fingerprint, which a broadcast needs once per recipient. */
  private lastMessage: { readonly message: object; readonly text: string } | null = null
  private readonly nodeIds: readonly NodeId[]
  private readonly rules: LocalRules
  /** Tracks the objects that several nodes can reach. */
  private readonly sharing: SharingAnalysis

  constructor(nodeIds: readonly NodeId[], rules: LocalRules, sharing: SharingAnalysis) {
    super()
    this.nodeIds = nodeIds
    this.rules = rules
    this.sharing = sharing
  }

  /**
   * Interns a message.
   * @param isReachable False for a message renamed by symmetry, which need not occur in any run.
   */
  intern(envelope: Envelope, isReachable = true): number {
    const id = this.getOrAdd(this.identify?.(envelope) ?? this.toText(envelope), () => envelope)
    const mayHaveNewLayout = isReachable && !this.rules.keepsLayouts
    if (
      (mayHaveNewLayout || id === this.receivers.length) &&
      this.layouts.add(id, envelope) &&
      !this.identify
    )
      this.sharing.rememberObjects(envelope.message)
    if (id === this.receivers.length) {
      this.receivers.push(envelope.to)
      this.loopbacks.push(envelope.from === envelope.to ? 1 : 0)
      const { length } = this.nodeIds
      this.links.push(
        (getQueueId(envelope, this.nodeIds[envelope.from]!) * length + envelope.from) * length +
          envelope.to,
      )
    }
    return id
  }

  /** Returns the interning key of a message. */
  toText(envelope: Envelope): string {
    // For a message on a connection, `over` is the connection and `brings` the kind of packet:
    // 'connect', 'message', 'close', 'crash' or 'break'.
    const { from, to, message, call, over, brings } = envelope
    if (message !== this.lastMessage?.message) {
      const describeSource = () => `the message '${message.type}' of ${this.nodeIds[from]}`
      this.lastMessage = { message, text: stateFingerprint(message, describeSource) }
    }
    const { text } = this.lastMessage
    // With `keepsLayouts`, key order and aliasing distinguish messages.
    const layout = this.rules.keepsLayouts
      ? describeLayout(message, envelope) + this.sharing.findHiddenParts(message)
      : ''
    const connection = over === undefined ? '' : ` ${brings} ${over}`
    const id = call === undefined ? '' : ` #${call}${envelope.freesCall ? '.' : ''}`
    return `${from}>${to} ${text}${connection}${layout}${id}`
  }

  /** Whether a message goes over a connection. */
  isOnConnection(envelope: number): boolean {
    return this.links.items[envelope]! >= this.nodeIds.length * this.nodeIds.length
  }

  /** Whether a node sent a message to itself. Those arrive once and in order, in any network. */
  isLoopback(envelope: number): boolean {
    return this.loopbacks.items[envelope] === 1
  }

  /** Sorts the messages of one step canonically, preserving the order within FIFO links. */
  sortForDelivery(sent: readonly number[]): number[] {
    const links = this.links.items
    const isQueued = (envelope: number) =>
      this.rules.isOrdered || this.isOnConnection(envelope) || this.isLoopback(envelope)
    return [...sent].sort((a, b) => links[a]! - links[b]! || (isQueued(a) ? 0 : a - b))
  }

  /** Drops the cached text of the last message, which is stale if the message has been mutated. */
  clearTextCache(): void {
    this.lastMessage = null
  }
}
