import {
  type Answer,
  type Ending,
  type Property,
  toViolationMessage,
  undecided,
  type WatchedNodes,
} from '../checkers/property.ts'
import type { Micros } from '../kernel/time.ts'

/**
 * Creates a liveness property that compares the end of a run with the moment at which faults end.
 * `onHealed` records what it needs at that moment and returns the final check, which returns `null`
 * if the run gave it nothing to check. A failure is `undecided` if the run was stopped early
 * (`isCutShort`).
 */
export function createRecoveryProperty(
  name: string,
  onHealed: (nodes: WatchedNodes, healedAt: Micros) => (ending: Ending) => Answer | null,
): Property {
  return {
    name,
    type: 'eventually',
    // The node kinds whose state changes it observes: none.
    kinds: [],
    monitor(nodes) {
      let finalCheck: ReturnType<typeof onHealed> | null = null
      let checkCount = 0
      return {
        healed(now) {
          finalCheck = onHealed(nodes, now)
          return null
        },
        ended(ending) {
          if (finalCheck === null) return undecided
          const answer = finalCheck(ending)
          if (answer === null) return null
          if (answer !== true && ending.isCutShort) return undecided
          checkCount++
          return toViolationMessage(answer)
        },
        // The number of checks that could have failed.
        exercised: () => checkCount,
      }
    },
  }
}
