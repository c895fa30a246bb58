import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeKind } from '../../simulator/node/context.ts'
import {
  type CheckResult,
  type Ending,
  type Property,
  toViolationMessage,
  undecided,
  type WatchedNodes,
} from '../../simulator/properties/property.ts'

/**
 * Creates a liveness property that compares the end of a run with the moment at which faults end.
 * `onHealed` records what it needs at that moment and returns the final check, which returns `null`
 * if the run gave it nothing to check. A failure is `undecided` if the run was stopped early
 * (`isCutShort`).
 * @param kinds the kinds whose states it reads, if they may be nested as parts
 */
export function createRecoveryProperty(
  name: string,
  onHealed: (nodes: WatchedNodes, healedAt: Micros) => (ending: Ending) => CheckResult | null,
  kinds: readonly NodeKind<unknown>[] = [],
): Property {
  const kindNames = kinds.map(({ kind }) => kind)
  return {
    name,
    type: 'eventually',
    kinds: kindNames,
    optionalKinds: kindNames,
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
