// A shrunk plan has no slack: a delay may be just long enough to fail, until a timeout grows. Files
// therefore keep the original plan too. That is usually too long for a token, but its seed is not.

import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { equal } from '../../simulator/data/equal.ts'
import { hashText } from '../../simulator/kernel/text-hash.ts'
import { restoreDrawnPlan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { encodeToken } from './token.ts'

/** @param lengthMax An original that no seed gives is left out of a token that would be longer. */
export function encodeTokenWithOriginal(
  scenario: Scenario,
  failure: FailureRecord,
  lengthMax: number,
): string {
  const { original } = failure
  if (original === undefined) return encodeToken(failure)
  // The token has only the shrunk plan's parameters.
  if (equal(original, restoreDrawnPlan(scenario, { ...failure.plan, seed: original.seed })))
    return encodeToken({ ...failure, shrunkFrom: original.seed })
  const token = encodeToken({ ...failure, shrunkFrom: original })
  return token.length <= lengthMax ? token : encodeToken({ ...failure, isShrunk: true })
}

/** Prepares a token's failure for the search near it. */
export function expandToken(
  scenario: Scenario,
  { shrunkFrom, ...failure }: FailureRecord,
): FailureRecord {
  const original =
    typeof shrunkFrom === 'string'
      ? restoreDrawnPlan(scenario, { ...failure.plan, seed: shrunkFrom })
      : shrunkFrom
  return { ...failure, fromToken: identifyToken(failure), ...(original && { original }) }
}

function identifyToken(failure: FailureRecord): string {
  return (hashText(encodeToken(failure)) >>> 0).toString(16)
}
