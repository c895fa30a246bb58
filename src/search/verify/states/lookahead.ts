/**
 * The inner loop of a breadth-first search. It predicts the fingerprints (64-bit hashes, in `high`
 * and `low` halves) of the successors of a batch of states from the integer rows of `NodeSteps`.
 * Most successors have been visited already, so only the vectors of the new ones are built.
 * It skips the steps of sleeping groups (see `sleep-sets.ts`).
 */
import { highOffset, idOffset, lowOffset } from '../order/frontier.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import { sleepersShift } from '../reduction/sleep-sets.ts'
import type { Symmetry } from '../reduction/symmetry.ts'
import { none } from './configurations.ts'
import {
  effects,
  spanBeginOffset,
  spanEndOffset,
  spanLength,
  spanNoOpCountOffset,
  stepDeltaHighOffset,
  stepDeltaLowOffset,
  stepEffectsOffset,
  stepGroupOffset,
  stepLength,
  stepNextOffset,
} from './node-steps.ts'
import { MemoryUpdates, violated } from './properties/memory-updates.ts'
import { computeIncrementDelta } from './state-hash.ts'
import {
  SuccessorBatch,
  successorHighOffset,
  successorKeyHighOffset,
  successorKeyLowOffset,
  successorLowOffset,
  successorMemoriesOffset,
  successorNodeOffset,
  successorSleepersOffset,
  successorStepOffset,
  successorStride,
  successorVectorOffset,
} from './successor-batch.ts'
import type { TransitionSystem } from './transition-system.ts'

/** The number of states per batch. */
export const statesPerBatch = 64

/** Timers must not depend on other nodes, as they do in a synchronous system. */
export class Lookahead {
  readonly batch = new SuccessorBatch()
  /** The number of predicted and skipped successors of each state in the batch. */
  readonly successorCounts = new Int32Array(statesPerBatch)
  /** Steps that must be taken individually, each with the index of its source state. */
  readonly unpredicted = new GrowingInts(64)
  /** The numbers of self-loops and of skipped steps, which are not in the batch. */
  selfLoops = 0
  skipped = 0

  private readonly system: TransitionSystem
  private readonly symmetry: Symmetry | null
  /** Scratch space for the change of a fingerprint by a step's messages. */
  private readonly sendDelta = { high: 0, low: 0 }
  private readonly memoryUpdates: MemoryUpdates

  constructor(system: TransitionSystem, symmetry: Symmetry | null = null) {
    this.system = system
    this.symmetry = symmetry
    this.memoryUpdates = new MemoryUpdates(system)
  }

  /** Memory use of the caches, in bytes. */
  get bytes(): number {
    return this.memoryUpdates.bytes
  }

  /**
   * Predicts the successors of `count` queued states in `chunk`. Their vectors start at `first`,
   * `stride` integers apart.
   * @param visited Gives the sleeping groups of a state id, as a bit set; `null` to skip no step.
   */
  predict(
    chunk: Int32Array,
    first: number,
    stride: number,
    count: number,
    visited: { getSleepers(id: number): number } | null = null,
  ): void {
    const { system, batch, successorCounts, sendDelta, memoryUpdates } = this
    // `budgets` limits the numbers of faults and timeouts.
    const { steps, budgets, configurations, hasClock } = system
    steps.refresh()
    const nodeCount = system.local.ids.length
    batch.clear(count * nodeCount * steps.stepsMax)
    this.unpredicted.length = 0
    const { items } = batch
    // A span is the range of step rows for one configuration (a node's state plus its pending
    // messages).
    const spans = steps.spans.items
    const rows = steps.rows.items
    const hasMemories = system.memories.length > 0
    // The rows already include the hashes of additive messages.
    const sendFlag = configurations.isAdditive ? 0 : effects.sends
    const { isUnresolved, isUnpredictable, spendsBudget, isObserved, isIdle } = effects
    let to = 0
    let noOps = 0
    let selfLoops = 0
    let skipped = 0
    // `| 0` spares V8 an overflow check.
    for (let state = 0; state < count; state++) {
      const offset = (first + state * stride) | 0
      const high = chunk[offset - highOffset]!
      const low = chunk[offset - lowOffset]!
      const sleepers = visited === null ? 0 : visited.getSleepers(chunk[offset - idOffset]!)
      let successorCount = 0
      if (hasMemories) memoryUpdates.enter(chunk, offset)
      for (let node = 0; node < nodeCount; node++) {
        const configuration = chunk[(offset + node) | 0]!
        const span = Math.imul(spanLength, configuration)
        const end = spans[(span + spanEndOffset) | 0]!
        noOps = (noOps + spans[(span + spanNoOpCountOffset) | 0]!) | 0
        for (
          let step = spans[span + spanBeginOffset]!;
          step < end;
          step = (step + stepLength) | 0
        ) {
          let flags = rows[step + stepEffectsOffset]!
          let tuple = none
          let isQuiet = true
          if (
            (flags & (isUnresolved | isUnpredictable | spendsBudget | isObserved | isIdle)) !==
            0
          ) {
            const mayBeBounded = (flags & (isUnresolved | spendsBudget)) !== 0
            if (mayBeBounded && !budgets.allows(steps.getType(step), node, chunk, offset)) continue
            if ((flags & isUnresolved) !== 0 && !steps.resolve(step, configuration)) {
              noOps++
              continue
            }
            flags = rows[step + stepEffectsOffset]!
            if ((flags & (isUnpredictable | isObserved)) === isObserved) {
              tuple = memoryUpdates.predict(node, step)
              isQuiet = tuple === none && memoryUpdates.isLocal
            }
            if ((flags & isUnpredictable) !== 0 || tuple === violated) {
              this.defer(step, state)
              continue
            }
            if ((flags & isIdle) !== 0 && tuple === none) continue
          }
          let changeHigh = rows[(step + stepDeltaHighOffset) | 0]!
          let changeLow = rows[(step + stepDeltaLowOffset) | 0]!
          // A step that may be a self-loop is not skipped, so that it is counted as one.
          if (
            (sleepers & rows[(step + stepGroupOffset) | 0]!) !== 0 &&
            isQuiet &&
            (changeHigh | changeLow) !== 0
          ) {
            skipped = (skipped + 1) | 0
            successorCount = (successorCount + 1) | 0
            continue
          }
          if ((flags & sendFlag) !== 0) {
            sendDelta.high = changeHigh
            sendDelta.low = changeLow
            configurations.send(node, steps.getTransition(step), chunk, offset, sendDelta, true)
            changeHigh = sendDelta.high
            changeLow = sendDelta.low
          }
          if ((flags & spendsBudget) !== 0) {
            const slot = budgets.getCounterSlot(steps.getType(step), node)
            const delta = computeIncrementDelta(slot, chunk[offset + slot]!)
            changeHigh = (changeHigh + delta.high) | 0
            changeLow = (changeLow + delta.low) | 0
          }
          if (tuple !== none) {
            changeHigh = (changeHigh + memoryUpdates.high) | 0
            changeLow = (changeLow + memoryUpdates.low) | 0
          }
          if ((changeHigh | changeLow) === 0) {
            selfLoops = (selfLoops + 1) | 0
            continue
          }
          items[to + successorStepOffset] = step
          items[(to + successorNodeOffset) | 0] = node
          items[(to + successorHighOffset) | 0] = high + changeHigh
          items[(to + successorLowOffset) | 0] = low + changeLow
          items[(to + successorKeyHighOffset) | 0] = high + changeHigh
          items[(to + successorKeyLowOffset) | 0] = low + changeLow
          items[(to + successorVectorOffset) | 0] = offset
          items[(to + successorMemoriesOffset) | 0] = tuple
          items[(to + successorSleepersOffset) | 0] = isQuiet ? flags >> sleepersShift : 0
          to = (to + successorStride) | 0
          successorCount = (successorCount + 1) | 0
        }
      }
      if (hasClock) this.defer(none, state)
      successorCounts[state] = successorCount
    }
    batch.end = to
    // If delivery does not consume a message, each no-op delivery is a self-loop.
    this.selfLoops = selfLoops + (system.consumes ? 0 : noOps)
    this.skipped = skipped
    if (this.symmetry !== null) this.canonicalize(this.symmetry, chunk)
  }

  /** Applies each successor's step to the copy of its parent's vector in `vectors`. */
  applySteps(vectors: Int32Array): void {
    const { items, end } = this.batch
    for (let row = 0; row < end; row += successorStride)
      this.applyStep(row, vectors, items[row + successorVectorOffset]!)
  }

  private defer(step: number, state: number): void {
    this.unpredicted.push(step)
    this.unpredicted.push(state)
  }

  /** Replaces each successor's key by the fingerprint that all its permutations share. */
  private canonicalize(symmetry: Symmetry, chunk: Int32Array): void {
    const { items, end } = this.batch
    for (let row = 0, parent = none; row < end; row += successorStride) {
      const from = items[row + successorVectorOffset]!
      if (from !== parent) symmetry.enter(chunk, from)
      parent = from
      const high = items[row + successorHighOffset]!
      const low = items[row + successorLowOffset]!
      const changeHigh = (high - chunk[from - highOffset]!) | 0
      const changeLow = (low - chunk[from - lowOffset]!) | 0
      while (!symmetry.predict(high, low, changeHigh, changeLow)) {
        const vector = chunk.slice(from, from + this.system.length)
        this.applyStep(row, vector, 0)
        symmetry.learn(vector, changeHigh, changeLow)
        symmetry.enter(chunk, from)
      }
      items[row + successorKeyHighOffset] = symmetry.high
      items[row + successorKeyLowOffset] = symmetry.low
    }
  }

  private applyStep(row: number, vectors: Int32Array, offset: number): void {
    const { steps, budgets, configurations } = this.system
    const { items } = this.batch
    const step = items[row + successorStepOffset]!
    const node = items[row + successorNodeOffset]!
    const tuple = items[row + successorMemoriesOffset]!
    const flags = steps.rows.items[step + stepEffectsOffset]!
    vectors[offset + node] = steps.rows.items[step + stepNextOffset]!
    if ((flags & effects.spendsBudget) !== 0)
      vectors[offset + budgets.getCounterSlot(steps.getType(step), node)]!++
    if ((flags & effects.sends) !== 0)
      configurations.send(node, steps.getTransition(step), vectors, offset, null)
    if (tuple !== none) this.memoryUpdates.write(tuple, vectors, offset)
  }
}
