import { always } from '../../../simulator/checkers/always.ts'
import { alwaysStep } from '../../../simulator/checkers/always-step.ts'
import type { Property } from '../../../simulator/checkers/property.ts'
import { logLength } from './history.ts'
import { zabSafety } from './properties.ts'
import { zab } from './zab.ts'

/** A server's promised epoch never decreases, and its current epoch never exceeds it. */
export const epochPromisesAreKept: Property = alwaysStep(
  'epoch promises are kept',
  zab,
  ({ acceptedEpoch }) => acceptedEpoch,
  (before, after, { id, state: { currentEpoch } }) => {
    if (after < before) return `${id} had promised epoch ${before}, and is back at ${after}`
    return (
      currentEpoch <= after || `${id} is in epoch ${currentEpoch}, but has promised only ${after}`
    )
  },
)

/** A follower has really logged all the transactions that its leader counts as acknowledged. */
export const acknowledgedIsLogged: Property = always(
  'acknowledged is logged',
  zab,
  (_servers, nodes) => {
    for (const { id, state: leader } of nodes) {
      if (leader.role.type !== 'leading') continue
      for (const { node, acknowledged } of leader.role.learners) {
        const follower = nodes.find((other) => other.id === node)?.state
        // The leader of a later epoch may truncate the follower's history.
        if (acknowledged === null || follower?.acceptedEpoch !== leader.currentEpoch) continue
        if (logLength(follower) < acknowledged)
          return `${id} counts ${acknowledged} transactions for ${node}, which has logged ${logLength(follower)}`
      }
    }
    return true
  },
)

/** `zabSafety` plus two invariants that detect a bug before it causes an incorrect delivery. */
export const zabInvariants: readonly Property[] = [
  ...zabSafety,
  epochPromisesAreKept,
  acknowledgedIsLogged,
]
