import type { NodeId } from '../../simulator/node/context.ts'
import { eventually } from '../../simulator/properties/eventually.ts'
import {
  createMemoryProperty,
  filterByKind,
  type NodeView,
  type Property,
} from '../../simulator/properties/property.ts'
import type { TransactionId } from '../problems/atomic-commit.ts'
import { atomicCommitProperties } from '../problems/atomic-commit-properties.ts'
import { requestsBeginOnce } from '../problems/commit-requests.ts'
import { onlyUndecidedHoldLocks, votesAreBinding } from '../problems/commit-votes.ts'
import { type Coordinator, coordinator, coordinatorProcess } from './coordinator.ts'
import { type Participant, participant, participantProcess } from './participant.ts'

/**
 * The properties of atomic commitment (Bernstein, Hadzilacos & Goodman 1987, §7.3) for two-phase
 * commit. All of them hold except `nonBlocking`.
 */
export const twoPhaseCommitProperties = {
  // Agreement, validity and termination. The `…Process` adapters read votes and decisions from
  // logs.
  ...atomicCommitProperties([coordinatorProcess, participantProcess]),
  onlyUndecidedHoldLocks: onlyUndecidedHoldLocks(participant),
  // A participant never changes a no vote or forgets a yes vote, even across crashes.
  votesBind: votesAreBinding(participant),
  // A client request begins at most one transaction.
  requestsBeginOnce: requestsBeginOnce(coordinator),
  commitsAreRemembered: commitsAreRemembered(),
  /**
   * The coordinator forgets a commit that all have acknowledged (Mohan, Lindsay & Obermarck 1986,
   * §3.1).
   */
  commitsAreForgotten: eventually('commits are forgotten', coordinator, (coordinators) => {
    const [transaction] = coordinators.flatMap(({ committed }) => Object.keys(committed))
    return transaction === undefined || `${transaction} is not forgotten`
  }),
}

/**
 * The coordinator remembers a commit, even across crashes, until all participants have logged it.
 * Otherwise it would wrongly presume an abort (Mohan, Lindsay & Obermarck 1986, §3.1).
 */
function commitsAreRemembered(): Property {
  return createMemoryProperty('commits are remembered', [coordinator.kind], {
    /**
     * For each coordinator, the participants of each transaction that it remembers as committed.
     */
    memory: () => ({}) as Record<NodeId, Record<TransactionId, readonly NodeId[]>>,
    observer(nodes) {
      const participants = filterByKind(nodes, participant)
      return (memory, state, { id, up }) => {
        if (!up) return null
        const { committed } = state as Coordinator
        const commits = (memory[id] ??= {})
        for (const [transaction, participantIds] of Object.entries(commits)) {
          if (committed[transaction] !== undefined) continue
          const unaware = participants.find(
            (node) => participantIds.includes(node.id) && !hasLoggedCommit(node, transaction),
          )
          if (unaware)
            return `${id} has forgotten that ${transaction} is committed, but ${unaware.id} has not logged the commit`
          delete commits[transaction]
        }
        for (const transaction in committed) commits[transaction] ??= [...committed[transaction]!]
        return true
      }
    },
  })
}

function hasLoggedCommit(
  { state: { log } }: NodeView<Participant>,
  transaction: TransactionId,
): boolean {
  return (
    log.findLastIndex((step) => step.type === 'commit' && step.transaction === transaction) >= 0
  )
}
