import { defineNode } from '../../simulator/node/define-node.ts'
import { withParsedOptions } from '../../simulator/node/parsed-options.ts'
import { withService } from '../../simulator/node/service.ts'
import { withNamedRules } from '../../simulator/node/variants/named-rules.ts'
import { listSameKindNodes } from '../problems/node-lists.ts'
import { logService, newReplica } from '../problems/sessions.ts'
import { handleCatchUpTimeout } from './catch-up.ts'
import { restoreReplica } from './commitment.ts'
import { type Ctx, readClock, type TimeoutName } from './context.ts'
import { handleCheckQuorumTimeout, handleElectionTimeout } from './election.ts'
import { findLatestConfigurationIndex, lastIndex } from './log.ts'
import { createConfiguration, createQuorumConfiguration } from './membership/configuration.ts'
import { handleTransferTimeout } from './membership/transfer.ts'
import type { Message } from './messages.ts'
import { resolveRaftOptions, type Settings } from './options.ts'
import { handleChangeTimeout, handleCommand, requestHandlers } from './requests.ts'
import { resetElectionTimer } from './roles.ts'
import { rules } from './rules.ts'
import { handleHeartbeatTimeout } from './sending.ts'
import { emptySnapshot, type RaftServer } from './state.ts'
import { serverMessageHandlers } from './terms.ts'

const definition = defineNode<RaftServer, Message, Settings, TimeoutName>('raft', {
  initial: newServer,
  persistent: (settings) => settings.rules.persistent,
  // The fields that can grow long, whose writes are tracked entry by entry.
  logs: ['log'],
  boot,
  on: {
    ...serverMessageHandlers,
    register: handleCommand,
    command: handleCommand,
    ...requestHandlers,
  },
  timeout: {
    election: handleElectionTimeout,
    heartbeat: handleHeartbeatTimeout,
    checkQuorum: handleCheckQuorumTimeout,
    transfer: handleTransferTimeout,
    change: handleChangeTimeout,
    catchUp: handleCatchUpTimeout,
  },
  steady: ['election', 'heartbeat', 'checkQuorum', 'transfer', 'change', 'catchUp'],
})

const service = withService(definition, {
  ...logService,
  name: 'Raft',
  internal: Object.keys(serverMessageHandlers),
  requests: [...logService.requests, 'changeMembership', 'transferLeadership'],
  applied: 'lastApplied',
  describeLeader: ({ role, currentTerm }) =>
    role.type === 'leader' ? `leader of term ${currentTerm}` : null,
})

/**
 * A Raft server, which implements a replicated log. It follows Ongaro & Ousterhout, "In search of
 * an understandable consensus algorithm (extended version)", 2014 (cited by section and figure),
 * and Ongaro, "Consensus: bridging theory and practice", 2014 (cited as "dissertation").
 * @throws UsageError for unknown or invalid options.
 * @example
 * scenario({
 *   title: 'Raft is linearizable',
 *   nodes: { ...cluster(3, raft()), client: logClient({ servers: ['n1', 'n2', 'n3'] }) },
 *   until: seconds(10),
 *   holds: [...raftInvariants, linearizable(keyValueModel())],
 * })
 */
export const raft = withNamedRules(withParsedOptions(service, resolveRaftOptions), rules, [
  'isUpToDate',
  'isElected',
  'commitIndex',
  'mayChangeMembership',
  'isConfirmed',
])

/** Starts as a follower, from what is on stable storage (§5.2). */
function boot(server: RaftServer, ctx: Ctx): void {
  const { snapshot } = server
  // Only on the first start: after a restart, `ctx.nodes` may name other servers.
  if (snapshot.configuration.voters.length === 0)
    server.snapshot = emptySnapshot(createConfiguration(listSameKindNodes(ctx)))
  server.replica = restoreReplica(snapshot, ctx)
  server.lastApplied = snapshot.lastIndex
  server.commitIndex = snapshot.lastIndex
  server.configurationIndex = findLatestConfigurationIndex(server, lastIndex(server))
  // A server grants a read lease on each message from a leader. Assume that one arrived just before
  // the crash.
  if (ctx.options.reads === 'lease') server.heardFromLeaderAt = readClock(ctx)
  resetElectionTimer(ctx)
}

export function newServer({ members, quorums, machine }: Settings): RaftServer {
  const configuration = quorums
    ? createQuorumConfiguration(quorums)
    : createConfiguration(members ?? [])
  return {
    currentTerm: 0,
    votedFor: null,
    log: [],
    snapshot: emptySnapshot(configuration),
    commitIndex: 0,
    lastApplied: 0,
    // The state machine, with the sessions of its clients.
    replica: newReplica(machine),
    role: { type: 'follower', leader: null },
    configurationIndex: 0,
    heardFromLeaderAt: null,
    // No snapshot is being received.
    incoming: null,
  }
}
