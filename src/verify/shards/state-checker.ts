import type { CheckedModel } from '../states/checked-model.ts'
import {
  type SuccessorBatch,
  successorIdOffset,
  successorNodeOffset,
  successorStride,
  successorVectorOffset,
} from '../states/successor-batch.ts'
import type { LevelFindings, SearchPosition } from './findings.ts'

/** Checks invariants and `sometimes` targets on new states, and records the findings. */
export class StateChecker {
  private readonly model: CheckedModel
  private readonly findings: LevelFindings
  /** The state being checked and its parent, with which a finding is recorded. */
  private readonly position: SearchPosition

  constructor(model: CheckedModel, findings: LevelFindings, position: SearchPosition) {
    this.model = model
    this.findings = findings
    this.position = position
  }

  /**
   * Checks the state whose vector (its encoding as integers) is in `vectors` at `offset`.
   * `changedNode` is -1 if any node may have changed. Returns false if the state is outside the
   * user's `within` constraint.
   */
  checkState(vectors: Int32Array, changedNode: number, offset: number): boolean {
    const { model, findings, position } = this
    for (const property of model.invariants) {
      if (!findings.mayReportViolation(property.name, position)) continue
      const message = property.check(vectors, changedNode, offset)
      if (message !== null) findings.recordViolation(property.name, position, message)
    }
    const { within } = model
    if (within !== null && within.check(vectors, changedNode, offset) !== null) return false
    for (const target of model.reachTargets)
      if (
        findings.mayReportReached(target.name, position) &&
        target.check(vectors, -1, offset) === null
      )
        findings.recordReached(target.name, position)
    return true
  }

  /** Checks a batch of new states, whose vectors are in `vectors`. */
  checkBatch(batch: SuccessorBatch, vectors: Int32Array): void {
    const { model, findings, position } = this
    const { items, end } = batch
    for (const property of model.invariants) {
      for (let row = 0; ; row += successorStride) {
        row = property.findUncached(batch, row, vectors)
        if (row >= end) break
        position.moveToSuccessor(items[row + successorIdOffset]!)
        if (!findings.mayReportViolation(property.name, position)) continue
        const offset = items[row + successorVectorOffset]!
        const message = property.check(vectors, items[row + successorNodeOffset]!, offset)
        if (message !== null) findings.recordViolation(property.name, position, message)
      }
    }
    for (const target of model.reachTargets) {
      if (findings.wasReached(target.name)) continue
      for (let row = 0; row < end; row += successorStride) {
        position.moveToSuccessor(items[row + successorIdOffset]!)
        if (!findings.mayReportReached(target.name, position)) continue
        if (target.check(vectors, -1, items[row + successorVectorOffset]!) === null)
          findings.recordReached(target.name, position)
      }
    }
  }
}
