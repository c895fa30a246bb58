// Invariants of Raft voters and followers (Ongaro & Ousterhout 2014). `news` creates a per-node
// change detector, and `reads` selects the changes that trigger a check. With
// `unread: 'nothing at risk'`, a change that triggers no check does not count as exercising the
// property.

import { alwaysStepUncopied } from '../../../simulator/properties/always-step.ts'
import { createKindProperty, type Property } from '../../../simulator/properties/property.ts'
import { indexById } from '../../problems/node-lists.ts'
import { findLatestConfigurationIndex, getLogEnd, lastIndex, lastTerm, termAt } from '../log.ts'
import type { LogEnd } from '../messages.ts'
import { raft } from '../raft.ts'
import { rules } from '../rules.ts'
import type { RaftServer } from '../state.ts'
import { createServerChangeDetector, createVoteChangeDetector, dirtyBits } from './server-view.ts'

/**
 * A server votes only for a candidate of its own term, and not for one whose log is less up to date
 * than its own (Figure 2, §5.4.1).
 */
export const votesAreForCurrentLogs: Property = {
  news: createVoteChangeDetector,
  unread: 'nothing at risk',
  ...createKindProperty('votes are for current logs', raft, {
    observer(nodes) {
      const servers = indexById(nodes)
      return (_memory, { currentTerm, votedFor, log, snapshot }, { id }) => {
        if (votedFor === null || votedFor === id) return null
        const candidate = servers.get(votedFor)!.state
        if (candidate.currentTerm < currentTerm)
          return `${id} votes for ${votedFor} in term ${currentTerm}, which is only in term ${candidate.currentTerm}`
        const candidateLogEnd =
          candidate.currentTerm === currentTerm ? getLogEndAtElection(candidate) : null
        if (candidateLogEnd === null) return null
        const voterLogEnd = getLogEnd({ log, snapshot })
        return (
          rules.isUpToDate(candidateLogEnd, voterLogEnd) ||
          `${id}, whose log ends with ${formatLogEnd(voterLogEnd)}, votes for ${votedFor}, whose log ends with ${formatLogEnd(candidateLogEnd)}`
        )
      }
    },
  }),
}

/**
 * Returns the end of a server's log when it became a candidate in its term, or `null` if that is no
 * longer known.
 */
function getLogEndAtElection(server: RaftServer): LogEnd | null {
  const { role } = server
  if (role.type === 'candidate') return getLogEnd(server)
  if (role.type !== 'leader') return null
  // A leader's first own entry is the no-op at `noOpIndex`.
  const lastLogIndex = role.noOpIndex - 1
  const lastLogTerm = termAt(server, lastLogIndex)
  return lastLogTerm === undefined ? null : { lastLogIndex, lastLogTerm }
}

function formatLogEnd({ lastLogIndex, lastLogTerm }: LogEnd): string {
  return `entry ${lastLogIndex} of term ${lastLogTerm}`
}

/** A configuration takes effect as soon as it is in the log, before it is committed (§6). */
export const latestConfigurationIsUsed: Property = {
  news: createServerChangeDetector,
  reads: dirtyBits.log,
  ...createKindProperty('the latest configuration is used', raft, {
    observer:
      () =>
      (_memory, server, { id }) => {
        const { configurationIndex, snapshot } = server
        const latest = findLatestConfigurationIndex(server, lastIndex(server))
        return (
          configurationIndex === latest ||
          Math.max(configurationIndex, latest) <= snapshot.lastIndex ||
          `${id} uses the configuration of entry ${configurationIndex}, and the latest is that of entry ${latest}`
        )
      },
  }),
}

/**
 * A running server deletes no entry of its current term. It deletes only what conflicts with its
 * leader's entries (Figure 2) or snapshot (Figure 13), and that leader has created these entries.
 */
export const followersKeepEntries: Property = {
  news: createServerChangeDetector,
  reads: dirtyBits.log,
  ...alwaysStepUncopied(
    'followers keep entries',
    raft,
    (server) => ({ index: lastIndex(server), term: lastTerm(server) }),
    (before, { index }, { id, up, state }) =>
      !up ||
      before.term !== state.currentTerm ||
      index >= before.index ||
      `${id} deletes entry ${before.index} of its current term ${before.term}, which its leader may count on`,
  ),
}
