import { configured } from '../../node/configured.ts'
import { defineNode } from '../../node/define-node.ts'
import type { NodeFactory } from '../../node/definition.ts'
import { newReplica } from '../../problems/sessions.ts'
import { catchUpTimeout } from './catch-up.ts'
import { configurationOf, configurationOfQuorums } from './configuration.ts'
import type { Ctx, TimeoutName } from './context.ts'
import { checkQuorumTimeout, electionTimeout } from './election.ts'
import { lastIndex, latestConfigurationIndex } from './log.ts'
import { transferTimeout } from './membership.ts'
import type { Message } from './messages.ts'
import { type RaftOptions, resolveRaftOptions, type Settings } from './options.ts'
import { changeMembership, command, query, transferLeadership } from './requests.ts'
import { resetElectionTimer } from './roles.ts'
import { heartbeat } from './sending.ts'
import { restored } from './snapshots.ts'
import { emptySnapshot, type Server } from './state.ts'
import { serverMessageHandlers } from './terms.ts'

const definition = defineNode<Server, Message, Settings, TimeoutName>('raft', {
  initial: newServer,
  persistent: ({ rules }) => rules.persistent,
  logs: ['log'],
  boot,
  on: {
    ...serverMessageHandlers,
    register: command,
    command,
    query,
    changeMembership,
    transferLeadership,
  },
  timeout: {
    election: electionTimeout,
    heartbeat,
    checkQuorum: checkQuorumTimeout,
    transfer: transferTimeout,
    catchUp: catchUpTimeout,
  },
})

/**
 * A server of Raft, after Ongaro & Ousterhout, "In search of an understandable consensus algorithm (extended
 * version)", 2014 (cited by its sections and figures), and Ongaro, "Consensus: bridging theory and practice", 2014
 * ("dissertation"). It solves the problem *replicated log*.
 * @throws UsageError for options that make no sense.
 */
export const raft: NodeFactory<Server, RaftOptions> = configured(definition, resolveRaftOptions)

/** Starts as a follower, from what is on stable storage (§5.2). */
function boot(server: Server, ctx: Ctx): void {
  const { snapshot } = server
  // Only on the first start: after a restart, `ctx.nodes` may name other servers.
  if (snapshot.configuration.voters.length === 0)
    server.snapshot = emptySnapshot(configurationOf(serversOfKind(ctx)))
  server.replica = restored(snapshot, ctx)
  server.lastApplied = snapshot.lastIndex
  server.commitIndex = snapshot.lastIndex
  server.configurationIndex = latestConfigurationIndex(server, lastIndex(server))
  // It may have granted a lease just before the crash, so it assumes that it did.
  if (ctx.options.reads === 'lease') server.heardFromLeaderAt = ctx.now
  resetElectionTimer(ctx)
}

function serversOfKind({ nodes, peers, self }: Ctx): string[] {
  return nodes.filter((node) => node === self || peers.includes(node))
}

export function newServer({ members, quorums, machine }: Settings): Server {
  const configuration = quorums ? configurationOfQuorums(quorums) : configurationOf(members ?? [])
  return {
    currentTerm: 0,
    votedFor: null,
    log: [],
    snapshot: emptySnapshot(configuration),
    commitIndex: 0,
    lastApplied: 0,
    replica: newReplica(machine),
    role: { type: 'follower', leader: null },
    configurationIndex: 0,
    heardFromLeaderAt: null,
    incoming: null,
  }
}
