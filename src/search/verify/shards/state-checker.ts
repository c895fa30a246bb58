import type { CheckedModel } from '../states/checked-model.ts'
import {
  type SuccessorBatch,
  successorIdOffset,
  successorNodeOffset,
  successorStride,
  successorVectorOffset,
} from '../states/successor-batch.ts'
import { LevelFindings, type SearchPosition } from './findings.ts'

/** Checks invariants and `sometimes` targets on new states, and records the findings. */
export class StateChecker {
  readonly violations = new LevelFindings()
  /** The `sometimes` targets that were reached. */
  readonly reached = new LevelFindings()
  private readonly model: CheckedModel
  /** The state being checked and its parent, with which a finding is recorded. */
  private readonly position: SearchPosition

  constructor(model: CheckedModel, position: SearchPosition) {
    this.model = model
    this.position = position
  }

  /**
   * Checks the state whose vector (its encoding as integers) is in `vectors` at `offset`.
   * `changedNode` is -1 if any node may have changed. Returns false if the state is outside the
   * user's `within` constraint.
   */
  checkState(vectors: Int32Array, changedNode: number, offset: number): boolean {
    const { model, violations, reached, position } = this
    for (const property of model.invariants) {
      if (!violations.mayReport(property.name, position)) continue
      const message = property.check(vectors, changedNode, offset)
      if (message !== null) violations.record(property.name, position, message)
    }
    const { within } = model
    if (within !== null && within.check(vectors, changedNode, offset) !== null) return false
    for (const target of model.reachTargets)
      if (reached.mayReport(target.name, position) && target.check(vectors, -1, offset) === null)
        reached.record(target.name, position)
    return true
  }

  /** Checks a batch of new states, whose vectors are in `vectors`. */
  checkBatch(batch: SuccessorBatch, vectors: Int32Array): void {
    const { model, violations, reached, position } = this
    const { items, end } = batch
    for (const property of model.invariants) {
      for (let row = 0; ; row += successorStride) {
        row = property.findUncached(batch, row, vectors)
        if (row >= end) break
        position.moveToSuccessor(items[row + successorIdOffset]!)
        if (!violations.mayReport(property.name, position)) continue
        const offset = items[row + successorVectorOffset]!
        const message = property.check(vectors, items[row + successorNodeOffset]!, offset)
        if (message !== null) violations.record(property.name, position, message)
      }
    }
    for (const target of model.reachTargets) {
      if (reached.earlier.has(target.name)) continue
      for (let row = 0; row < end; row += successorStride) {
        position.moveToSuccessor(items[row + successorIdOffset]!)
        if (!reached.mayReport(target.name, position)) continue
        if (target.check(vectors, -1, items[row + successorVectorOffset]!) === null)
          reached.record(target.name, position)
      }
    }
  }
}
