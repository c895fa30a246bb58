import type { NodeId } from '../../../simulator/node/context.ts'
import * as is from '../../../simulator/options/checks.ts'
import type { GlobalState } from '../process.ts'
import { tokensIn } from '../processes/token-ring.ts'

/**
 * A predicate that stays true once it becomes true. If it holds in a snapshot, it holds now, even
 * if the snapshot's state never actually occurred (Chandy & Lamport 1985).
 */
export interface StableProperty {
  readonly name: string
  holds(state: GlobalState): boolean
}

export const checkStableProperty = is.satisfying<StableProperty>(
  'a stable property with a name and holds(), such as termination',
  ({ name, holds }) => typeof name === 'string' && typeof holds === 'function',
)

/** For the example process `spreadingWork`: every process is idle and no work is in flight. */
export const termination: StableProperty = {
  name: 'termination',
  holds: ({ states, messages }) =>
    messages.length === 0 &&
    (Object.values(states) as { work: number }[]).every(({ work }) => work === 0),
}

/**
 * For the example process `borrowers`: the wait-for graph has a cycle that no in-flight `lend`
 * message, which ends its recipient's wait, will break.
 */
export const deadlock: StableProperty = {
  name: 'deadlock',
  holds({ states, messages }) {
    const borrowerStates = states as Readonly<Record<NodeId, { waitsFor: NodeId | null }>>
    const hasLoanInFlight = (to: NodeId) =>
      messages.some((sent) => sent.message === 'lend' && sent.to === to)
    const isInCycle = (first: NodeId) => {
      let current: NodeId | null = first
      for (const _ of Object.keys(borrowerStates)) {
        if (current === null || hasLoanInFlight(current)) return false
        current = borrowerStates[current]!.waitsFor
        if (current === first) return true
      }
      return false
    }
    return Object.keys(borrowerStates).some(isInCycle)
  },
}

/** For the example process `tokenRing`: the token is lost. */
export const lostToken: StableProperty = {
  name: 'lost token',
  holds: (state) => tokensIn(state) === 0,
}
