// The Zab server: routes each message and timer to its handler. `state.ts` documents the fields.

import { logService, newReplica } from '../../../../protocols/problems/sessions.ts'
import { defineNode } from '../../../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../../../simulator/node/parsed-options.ts'
import { withService } from '../../../../simulator/node/service.ts'
import type { Timeout } from './context.ts'
import { finalizeElection, handleNotification } from './election.ts'
import { flushUnwritten, followerHandlers, leaveLeader } from './following.ts'
import { noZxid } from './history.ts'
import {
  handleLearnerDisconnect,
  handleRequest,
  leaderHandlers,
  sendPings,
  stepDown,
} from './leading.ts'
import { resendVote, startElection } from './looking.ts'
import type { ZabMessage } from './messages.ts'
import { resolveZabSettings, type ZabSettings } from './options.ts'
import { loadSnapshot, takeSnapshot } from './snapshots.ts'
import type { ZabServer } from './state.ts'

const server = defineNode<ZabServer, ZabMessage, ZabSettings, Timeout>('zab', {
  initial: ({ machine }, self) => ({
    acceptedEpoch: 0,
    currentEpoch: 0,
    history: [],
    // The length and the last zxid of the prefix that has been dropped from `history`.
    purged: { length: 0, zxid: noZxid },
    snapshot: null,
    lastCommitted: 0,
    replica: newReplica(machine),
    // Delayed disk writes; used only by deliberate bugs.
    unwritten: [],
    electionEpoch: 0,
    role: {
      type: 'looking',
      vote: { leader: self, currentEpoch: 0, lastZxid: noZxid },
      votes: {},
      // The leader of each peer that has left the election.
      settled: {},
      isDeciding: false,
      // The interval for resending the vote, in µs.
      patience: 0,
      // Followers that connected during the election.
      early: [],
    },
  }),
  persistent: ['acceptedEpoch', 'currentEpoch', 'history', 'purged', 'snapshot'],
  // Hints that let the simulator track writes to these large fields entry by entry.
  entries: ['snapshot'],
  logs: ['history'],
  // The fields that the viewer shows on this node's timeline.
  lane: ['role', 'currentEpoch'],
  boot(state, ctx) {
    loadSnapshot(state)
    startElection(state, ctx)
  },
  on: {
    notification: handleNotification,
    ...leaderHandlers,
    ...followerHandlers,
    disconnected(state, message, ctx) {
      const { role } = state
      if (role.type === 'looking')
        role.early = role.early.filter(({ connection }) => connection !== ctx.connection)
      else if (role.type === 'leading') handleLearnerDisconnect(state, message, ctx)
      else if (role.connection === ctx.connection) startElection(state, ctx)
    },
    register: handleRequest,
    command: handleRequest,
    query: handleRequest,
    broadcast: handleRequest,
    takeSnapshot: (state, { held: applicationState }) => takeSnapshot(state, applicationState),
  },
  timeout: {
    tellAgain: resendVote,
    decide: finalizeElection,
    ping: sendPings,
    /**
     * `initLimit` or `syncLimit` has expired: the leader was not established in time, or has stopped
     * sending pings.
     */
    limit(state, ctx) {
      const { role } = state
      if (role.type === 'following') leaveLeader(state, role, ctx)
      else if (role.type === 'leading') stepDown(state, role, ctx)
    },
    write: flushUnwritten,
    snapshot: (state) => takeSnapshot(state, null),
  },
  // These timers run on the monotonic clock.
  steady: ['tellAgain', 'decide', 'ping', 'limit', 'write', 'snapshot'],
})

// A `broadcast` bypasses the state machine, so a report cannot tell whether it was served correctly.
const service = withService(server, {
  ...logService,
  name: 'Zab',
  internal: [
    'notification',
    'disconnected',
    ...Object.keys({ ...leaderHandlers, ...followerHandlers }),
  ],
  applied: 'lastCommitted',
  describeLeader: ({ role, currentEpoch }) =>
    role.type === 'leading' && role.phase === 'broadcast'
      ? `leader of epoch ${currentEpoch}`
      : null,
})

/**
 * A server of Zab, ZooKeeper's atomic broadcast protocol, which provides a replicated log. It
 * follows the TLA+ specification (`high-level-spec/Zab.tla` in Disalg-ICS-NJU/zookeeper-tla-spec),
 * with ZooKeeper's election and synchronization.
 * @throws UsageError if an option is invalid.
 */
export const zab = withParsedOptions(service, resolveZabSettings)
