import { getOrCreate } from '../../data/collections.ts'
import {
  type CheckResult,
  type GroupPredicate,
  toViolationMessage,
  type WatchedNodes,
} from '../property.ts'
import { prefixWithGroup } from './combined-monitor.ts'
import type { PartGroups } from './groups.ts'

/** Binds the predicate of a rule to each group on first use. */
export function createGroupPredicate(
  rule: { begin(nodes: WatchedNodes): () => CheckResult },
  groups: PartGroups,
  usage = { isExercised: false },
): GroupPredicate {
  const evaluators = new Map<string, () => CheckResult>()
  return {
    listPresent: () => groups.listPresent(),
    check(group) {
      usage.isExercised = true
      const evaluate = getOrCreate(evaluators, group, () => rule.begin(groups.getNodes(group)))
      return prefixWithGroup(group, toViolationMessage(evaluate()))
    },
    checkWithoutGroups() {
      try {
        if (rule.begin([])() === true) return null
      } catch {
        // The predicate needs a member, so it is not met.
      }
      return 'no part that it reads was ever created'
    },
  }
}
