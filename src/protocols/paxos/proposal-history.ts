// The history of accepted proposals that the Paxos properties keep, and the check of P2c on it. A
// check returns a `CheckResult`: `true`, or a violation message.

import { fingerprint } from '../../simulator/data/fingerprint.ts'
import { formatValue } from '../../simulator/data/format.ts'
import type { CheckResult, WatchedNodes } from '../../simulator/properties/property.ts'
import { type Deciders, hasQuorumWithout } from './acceptor-quorums.ts'
import { type Ballot, compareBallots, formatBallot } from './ballot.ts'

interface Accepted {
  readonly ballot: Ballot
  readonly value: unknown
}

interface LastAccepted extends Accepted {
  readonly acceptorIndex: number
}

/** The proposals accepted so far in one Paxos instance. */
export interface ProposalHistory {
  /** The fingerprint (canonical JSON) of each ballot's value. */
  readonly values: Record<string, string>
  /** The proposals that each acceptor has accepted, oldest first, keyed by node index. */
  readonly accepted: Record<number, Accepted[]>
}

export const createProposalHistory = (): ProposalHistory => ({ values: {}, accepted: {} })

/**
 * Records an accepted proposal and checks P2c (Lamport 2001, §2.2): in some quorum, either no
 * acceptor had accepted a lower ballot, or the value is that of the highest lower ballot that any
 * of them accepted. Returns `null` if the proposal was recorded before.
 */
export function checkAcceptedProposal(
  { values, accepted }: ProposalHistory,
  proposal: Accepted,
  acceptorIndex: number,
  nodes: WatchedNodes,
  acceptors: Deciders,
): CheckResult | null {
  const acceptorHistory = (accepted[acceptorIndex] ??= [])
  if (
    acceptorHistory.length > 0 &&
    compareBallots(acceptorHistory.at(-1)!.ballot, proposal.ballot) === 0
  )
    return null
  acceptorHistory.push(proposal)
  const ballot = formatBallot(proposal.ballot)
  const value = fingerprint(proposal.value)
  const firstValue = values[ballot]
  if (firstValue !== undefined)
    return (
      firstValue === value || `${value} is proposed in ballot ${ballot}, and so is ${firstValue}`
    )
  values[ballot] = value
  const earlier = Object.entries(accepted).flatMap(([index, history]) =>
    history
      .filter((other) => compareBallots(other.ballot, proposal.ballot) < 0)
      .slice(-1)
      .map((last) => ({ ...last, acceptorIndex: Number(index) })),
  )
  return checkProposedValue(value, earlier, nodes, acceptors)
}

/** @param earlier Each acceptor's last accepted proposal below the new ballot, if it has one. */
function checkProposedValue(
  value: string,
  earlier: readonly LastAccepted[],
  nodes: WatchedNodes,
  acceptors: Deciders,
): CheckResult {
  const canExclude = (excluded: readonly LastAccepted[]) =>
    hasQuorumWithout(
      nodes,
      acceptors,
      excluded.map(({ acceptorIndex }) => acceptorIndex),
    )
  if (canExclude(earlier)) return true
  const findHigher = ({ ballot }: LastAccepted) =>
    earlier.filter((other) => compareBallots(other.ballot, ballot) > 0)
  // The proposals that are the highest in some phase 1 quorum.
  const candidates = earlier.filter((proposal) => canExclude(findHigher(proposal)))
  return (
    candidates.some((proposal) => fingerprint(proposal.value) === value) ||
    `${value} is proposed, where ${formatValue(candidates[0]!.value)} may have been chosen in ballot ${formatBallot(candidates[0]!.ballot)}`
  )
}
