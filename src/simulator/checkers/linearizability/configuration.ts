import type { StateSpace } from './state-space.ts'
import { OPTIONAL, OVERWRITES, READ, type Timeline } from './timeline.ts'
import type { SlotMasks } from './visited-configurations.ts'

/**
 * The linearizability search's current configuration: the next pending return, the model state, and
 * which in-flight operations are linearized. Each in-flight operation occupies a slot (a bit
 * position), which is freed when it returns. Sets of slots are bit sets. An overwrite is a blind
 * write: an update that is possible in every state and always gives the same state.
 *
 * The configuration is kept in normal form: reads are linearized as soon as the state allows, and
 * the returns of linearized operations are consumed, so the awaited operation is never linearized
 * yet.
 */
export class Configuration<State, Input, Output> {
  /** The number of 32-bit words in each bit set. */
  readonly words: number
  /** The index of the next pending return in `timeline.returns`. */
  event = 0
  /** The id of the model state in the `StateSpace`. */
  state: number
  /** Slots of linearized operations. */
  readonly done: Int32Array
  /**
   * Slots of unlinearized overwrites that were in flight when another overwrite was linearized.
   * They can be hidden: inserted immediately before that one, where no read observes them.
   */
  readonly hideable: Int32Array
  /** The slots in use, by kind of operation. */
  readonly masks: SlotMasks
  /** The operation in each slot. */
  readonly operationBySlot: Int32Array
  readonly slotByOperation: Int32Array
  /** The number of reads that the last update made possible. */
  readsEnabled = 0

  private readonly timeline: Timeline<Input, Output>
  private readonly space: StateSpace<State, Input, Output>
  private readonly order: number[] | undefined
  private lastOverwriteIndex = 0

  /** @param order if given, receives the linearization. */
  constructor(
    timeline: Timeline<Input, Output>,
    space: StateSpace<State, Input, Output>,
    order?: number[],
  ) {
    this.timeline = timeline
    this.space = space
    this.order = order
    const { slotByOperation, slots } = assignSlots(timeline)
    this.slotByOperation = slotByOperation
    const words = Math.max(1, (slots + 31) >>> 5)
    this.words = words
    this.operationBySlot = new Int32Array(words * 32)
    this.done = new Int32Array(words)
    this.hideable = new Int32Array(words)
    this.masks = {
      // Completed updates whose result depends on the state.
      strict: new Int32Array(words),
      reads: new Int32Array(words),
      // Completed blind writes.
      overwriting: new Int32Array(words),
      // Indeterminate updates, which need not have happened.
      optional: new Int32Array(words),
    }
    this.state = space.initial
    this.markInFlightFrom(0)
    this.consumeReturns()
  }

  get isComplete(): boolean {
    return this.event === this.timeline.returns.length
  }

  /** The operation whose return is next. */
  get awaited(): number {
    return this.timeline.returns[this.event]!
  }

  isDone(operation: number): boolean {
    return hasBit(this.done, this.slotByOperation[operation]!)
  }

  isHideable(operation: number): boolean {
    return hasBit(this.hideable, this.slotByOperation[operation]!)
  }

  /** Linearizes an in-flight update that leads to `state`. */
  linearize(operation: number, state: number): void {
    const { done, hideable, masks, order } = this
    const isOverwrite = (this.timeline.kinds[operation]! & OVERWRITES) !== 0
    if (order !== undefined) {
      if (isOverwrite) this.lastOverwriteIndex = order.length
      order.push(operation)
    }
    this.markDone(operation)
    if (isOverwrite)
      for (let wordIndex = 0; wordIndex < this.words; wordIndex++)
        hideable[wordIndex] = masks.overwriting[wordIndex]! & ~done[wordIndex]!
    this.readsEnabled = 0
    if (state !== this.state) {
      this.state = state
      this.linearizeReads()
    }
    this.consumeReturns()
  }

  /** Linearizes a hideable operation just before the last overwrite. */
  hide(operation: number): void {
    this.order?.splice(this.lastOverwriteIndex++, 0, operation)
    this.markDone(operation)
    this.consumeReturns()
  }

  /**
   * Backtracks to an earlier configuration, whose `done` and `hideable` words are in `bits` at
   * `offset`.
   */
  restore(event: number, state: number, bits: Int32Array, offset: number): void {
    while (this.event > event) this.undoReturn()
    this.state = state
    const { words, done, hideable } = this
    for (let wordIndex = 0; wordIndex < words; wordIndex++) {
      done[wordIndex] = bits[offset + wordIndex]!
      hideable[wordIndex] = bits[offset + words + wordIndex]!
    }
  }

  private markDone(operation: number): void {
    const slot = this.slotByOperation[operation]!
    setBit(this.done, slot)
    clearBit(this.hideable, slot)
  }

  private linearizeReads(): void {
    const { done, masks } = this
    for (let wordIndex = 0; wordIndex < this.words; wordIndex++) {
      let pending = masks.reads[wordIndex]! & ~done[wordIndex]!
      while (pending !== 0) {
        const bit = pending & -pending
        pending ^= bit
        this.tryRead(this.operationBySlot[wordIndex * 32 + 31 - Math.clz32(bit)]!)
      }
    }
  }

  private tryRead(operation: number): void {
    if (!this.space.allows(this.state, operation)) return
    setBit(this.done, this.slotByOperation[operation]!)
    this.readsEnabled++
    this.order?.push(operation)
  }

  private consumeReturns(): void {
    const { returns, invokedBefore } = this.timeline
    while (this.event < returns.length) {
      const operation = returns[this.event]!
      const slot = this.slotByOperation[operation]!
      if (!hasBit(this.done, slot)) return
      clearBit(this.done, slot)
      clearBit(this.selectMask(operation), slot)
      this.event++
      if (this.event < returns.length) this.markInFlightFrom(invokedBefore[this.event - 1]!)
    }
  }

  private undoReturn(): void {
    const { returns, invokedBefore } = this.timeline
    this.event--
    if (this.event + 1 < returns.length) {
      for (
        let operation = invokedBefore[this.event]!;
        operation < invokedBefore[this.event + 1]!;
        operation++
      ) {
        clearBit(this.selectMask(operation), this.slotByOperation[operation]!)
      }
    }
    const operation = returns[this.event]!
    this.operationBySlot[this.slotByOperation[operation]!] = operation
    setBit(this.selectMask(operation), this.slotByOperation[operation]!)
  }

  /**
   * Marks as in flight the operations from `firstOperation` on that were invoked before the awaited
   * return.
   */
  private markInFlightFrom(firstOperation: number): void {
    const end = this.timeline.invokedBefore[this.event] ?? 0
    for (let operation = firstOperation; operation < end; operation++) {
      const slot = this.slotByOperation[operation]!
      this.operationBySlot[slot] = operation
      setBit(this.selectMask(operation), slot)
      if ((this.timeline.kinds[operation]! & READ) !== 0) this.tryRead(operation)
    }
  }

  private selectMask(operation: number): Int32Array {
    const kind = this.timeline.kinds[operation]!
    if ((kind & READ) !== 0) return this.masks.reads
    if ((kind & OPTIONAL) !== 0) return this.masks.optional
    return (kind & OVERWRITES) !== 0 ? this.masks.overwriting : this.masks.strict
  }
}

/** Assigns slots so that concurrent operations differ, reusing slots to keep the bit sets short. */
function assignSlots({ operations, returns, invokedBefore }: Timeline<unknown, unknown>) {
  const slotByOperation = new Int32Array(operations.length)
  const free: number[] = []
  let slots = 0
  let operation = 0
  for (let event = 0; event < returns.length; event++) {
    for (; operation < invokedBefore[event]!; operation++)
      slotByOperation[operation] = free.pop() ?? slots++
    free.push(slotByOperation[returns[event]!]!)
  }
  return { slotByOperation, slots }
}

function hasBit(slots: Int32Array, slot: number): boolean {
  return (slots[slot >>> 5]! & (1 << slot)) !== 0
}

function setBit(slots: Int32Array, slot: number): void {
  slots[slot >>> 5]! |= 1 << slot
}

function clearBit(slots: Int32Array, slot: number): void {
  slots[slot >>> 5]! &= ~(1 << slot)
}
