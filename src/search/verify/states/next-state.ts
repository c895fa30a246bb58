import type { Configurations } from './configurations.ts'
import { effects, type NodeSteps, stepEffectsOffset, stepNextOffset } from './node-steps.ts'

/**
 * The successor state that the model checker is generating. A state is a vector of integers, whose
 * entries are called slots. This class records only the changes from the parent and updates the
 * fingerprint incrementally. The vector is built on demand, because most successors have been
 * visited already.
 */
export class NextState {
  /** The halves of the 64-bit fingerprint, before symmetry reduction. */
  high = 0
  low = 0
  /** The step's offset in `NodeSteps`; -1 for none. */
  step = -1
  /** The length of the vector. */
  readonly length: number
  private readonly configurations: Configurations
  private readonly steps: NodeSteps
  /** The state before the step. */
  private source: Int32Array = new Int32Array(0)
  private start = 0
  /** The changed slots other than the stepping node's, and their new values. */
  private readonly slots: Int32Array
  private readonly values: Int32Array
  private changeCount = 0
  private isWritten = false
  private needsSendHashes = false
  private readonly buffer: Int32Array

  constructor(length: number, configurations: Configurations, steps: NodeSteps) {
    this.length = length
    this.configurations = configurations
    this.steps = steps
    this.slots = new Int32Array(length)
    this.values = new Int32Array(length)
    this.buffer = new Int32Array(length)
  }

  /** Sets the parent state, whose vector is in `vector` at `start`. */
  setParent(vector: Int32Array, start: number): void {
    this.source = vector
    this.start = start
  }

  /**
   * Starts a successor with the given fingerprint. Unless `isComplete`, the fingerprint still lacks
   * the sent messages whose hashes depend on the receiver's other pending messages.
   */
  beginStep(step: number, high: number, low: number, isComplete: boolean): void {
    this.step = step
    this.high = high
    this.low = low
    this.changeCount = 0
    this.isWritten = false
    this.needsSendHashes = !isComplete && !this.configurations.isAdditive
  }

  /** The successor's vector. It is reused for the next successor. */
  get vector(): Int32Array {
    this.materialize()
    return this.buffer
  }

  /** Returns a slot's value in the parent state. */
  before(slot: number): number {
    return this.source[this.start + slot]!
  }

  /**
   * Changes a slot and adds the given delta to the fingerprint. A slot may change only once per
   * step.
   */
  set(slot: number, value: number, high: number, low: number): void {
    this.high = (this.high + high) | 0
    this.low = (this.low + low) | 0
    this.change(slot, value)
  }

  /** Changes a slot without updating the fingerprint. */
  change(slot: number, value: number): void {
    this.slots[this.changeCount] = slot
    this.values[this.changeCount++] = value
    if (this.isWritten) this.buffer[slot] = value
  }

  /**
   * Adds a transition's messages to their receivers' configurations (local state plus pending
   * messages).
   */
  send(node: number, transition: number): void {
    this.configurations.send(node, transition, this.vector, 0, this)
  }

  /** Builds the vector, if that has not been done yet. */
  materialize(): void {
    if (this.isWritten) return
    this.isWritten = true
    this.compose(this.buffer, 0)
  }

  /** Writes the vector into `target` at `offset`. */
  writeTo(target: Int32Array, offset: number): void {
    if (!this.isWritten) this.compose(target, offset)
    else for (let slot = 0; slot < this.length; slot++) target[offset + slot] = this.buffer[slot]!
  }

  private compose(target: Int32Array, offset: number): void {
    const { source, start, length, slots, values, changeCount, step } = this
    for (let slot = 0; slot < length; slot++) target[offset + slot] = source[start + slot]!
    for (let index = 0; index < changeCount; index++)
      target[offset + slots[index]!] = values[index]!
    if (step < 0) return
    const { steps } = this
    const { items } = steps.rows
    const node = steps.getNode(step)
    target[offset + node] = items[step + stepNextOffset]!
    if ((items[step + stepEffectsOffset]! & effects.sends) !== 0)
      this.configurations.send(
        node,
        steps.getTransition(step),
        target,
        offset,
        this.needsSendHashes ? this : null,
      )
    this.needsSendHashes = false
  }
}

/** Receives the successors of a state. `next` is reused after each call. */
export interface SuccessorVisitor {
  /** Reports a successor. */
  found(next: NextState): void
  /** Reports a number of self-loops. */
  stayed(steps: number): void
}
