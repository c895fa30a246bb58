// What a learner does beyond Lamport 2001, §2.3, once it has failed to learn a value for a long time.
// Both measures would be correct from the start. They begin at a threshold so that ordinary runs have
// the paper's messages and state.

import type { NodeId } from '../../simulator/node/context.ts'
import { compareBallots } from './ballot.ts'
import type { PaxosMessage, Proposal, Value } from './messages.ts'

interface Report {
  readonly acceptor: NodeId
  readonly proposal: Proposal
}

interface LearnerProgress {
  heard: Report[]
  readonly inquiries: number
  readonly decided: Value | null
}

/**
 * After this many fruitless inquiries, a learner keeps the reports of all ballots. Otherwise a near
 * acceptor could always report the next ballot before a far one completes the quorum of the last.
 */
const inquiriesMax = 50

/**
 * With more reports than this and no quorum, a learner subscribes to the acceptors. While ballots
 * keep coming, polls that arrive at different times may never see the same one.
 */
const polledReportsMax = 50

/** Stores an acceptor's report, usually in place of its previous one. Returns whether it is new. */
export function recordReport(
  state: LearnerProgress,
  acceptor: NodeId,
  proposal: Proposal,
): boolean {
  const keepsAllBallots = state.decided === null && state.inquiries > inquiriesMax
  const isReplaced = (report: Report) =>
    report.acceptor === acceptor &&
    (!keepsAllBallots || compareBallots(report.proposal.ballot, proposal.ballot) === 0)
  const previous = state.heard.find(isReplaced)
  if (previous && compareBallots(proposal.ballot, previous.proposal.ballot) <= 0) return false
  state.heard = state.heard.filter((report) => !isReplaced(report))
  state.heard.push({ acceptor, proposal })
  return true
}

export function createInquiry({ heard }: LearnerProgress): PaxosMessage {
  return heard.length > polledReportsMax
    ? { type: 'inquire', subscribes: true }
    : { type: 'inquire' }
}
