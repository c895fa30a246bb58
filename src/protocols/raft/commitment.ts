// Committing and applying Raft log entries. Figures cite Ongaro & Ousterhout (2014).

import { clone } from '../../simulator/data/clone.ts'
import { deserialize } from '../../simulator/data/serialize.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { type Applied, newReplica, type Replica, serializeReplica } from '../problems/sessions.ts'
import type { StateMachine } from '../problems/state-machine.ts'
import { isCompactionPaused } from './catch-up.ts'
import type { Ctx } from './context.ts'
import {
  compact,
  entryAt,
  getConfigurationAsOf,
  getCurrentConfiguration,
  lastIndex,
  termAt,
} from './log.ts'
import { couldBeMajority, createConfiguration } from './membership/configuration.ts'
import { advanceMembershipChange } from './membership/membership.ts'
import { advanceLeadershipTransfer } from './membership/transfer.ts'
import { serveReads } from './reads.ts'
import { rules as defaultRules } from './rules.ts'
import type { Leader, RaftServer, Snapshot } from './state.ts'

/**
 * Leaders (Figure 2): commits the entries that a majority has, then advances any waiting membership
 * change, read or leadership transfer.
 */
export function advanceCommitIndex(server: RaftServer, leader: Leader, ctx: Ctx): void {
  // The precheck assumes majorities, which a variant's rule may not need.
  const isRuleReplaced = ctx.options.rules.commitIndex !== defaultRules.commitIndex
  do {
    if (isRuleReplaced || mayCommit(server, leader)) {
      server.commitIndex = ctx.options.rules.commitIndex(server, leader, ctx.self)
      applyCommitted(server, ctx)
    }
    // If the leader alone is a majority, a new configuration entry commits immediately.
  } while (advanceMembershipChange(server, leader, ctx))
  if (server.role.type !== 'leader') return
  serveReads(server, leader, ctx)
  advanceLeadershipTransfer(server, leader, ctx)
}

/**
 * A cheap precheck: whether enough servers, including the leader, have entries beyond
 * `commitIndex`.
 */
function mayCommit(server: RaftServer, { progress }: Leader): boolean {
  const { commitIndex } = server
  if (commitIndex >= lastIndex(server)) return false
  let count = 1
  for (const { matchIndex } of progress) if (matchIndex > commitIndex) count++
  return couldBeMajority(getCurrentConfiguration(server), count)
}

/** A state machine that needs to know who the members were when its commands were applied. */
export interface MembershipAwareMachine<State = unknown> extends StateMachine<State> {
  /** Called in log order for each configuration entry, with the voters that it replaces. */
  leaveConfiguration?(state: State, voters: readonly NodeId[]): void
}

/** All servers (Figure 2): apply up to commitIndex. */
export function applyCommitted(server: RaftServer, ctx: Ctx): void {
  const { machine, rules, snapshotThreshold, snapshotGrowth } = ctx.options
  while (server.lastApplied < server.commitIndex) {
    const index = ++server.lastApplied
    const entry = entryAt(server, index)!
    ctx.output({ type: 'applied', index, entry })
    if (entry.type === 'register' || entry.type === 'command')
      respondToClient(server, index, rules.apply(server.replica, machine, index, entry), ctx)
    else if (entry.type === 'configuration')
      (machine as MembershipAwareMachine).leaveConfiguration?.(
        server.replica.machine,
        getConfigurationAsOf(server, index - 1).voters,
      )
  }
  if (
    server.lastApplied - server.snapshot.lastIndex >= snapshotThreshold &&
    server.lastApplied >= snapshotGrowth * server.snapshot.lastIndex &&
    !isCompactionPaused(server)
  )
    takeSnapshot(server, ctx)
}

/** Sends the entry's result (`applied`) to the client that is waiting for it, if there is one. */
function respondToClient({ role }: RaftServer, index: number, applied: Applied, ctx: Ctx): void {
  if (role.type !== 'leader' || role.waiting[0]?.index !== index) return
  ctx.replyTo(role.waiting.shift()!.caller, applied)
}

// Raft snapshots (Ongaro & Ousterhout 2014). A `Replica` is the state machine's state together with
// the client sessions.

/** Replaces the applied entries with a snapshot of the state machine (§7). */
function takeSnapshot(server: RaftServer, ctx: Ctx): void {
  const { lastApplied } = server
  ctx.note('a snapshot is taken')
  compact(server, {
    lastIndex: lastApplied,
    lastTerm: termAt(server, lastApplied)!,
    configuration: getConfigurationAsOf(server, lastApplied),
    data: serializeReplica(server.replica),
  })
}

/**
 * Gives a new server an initial state machine, as needed by the founding members of a group that
 * splits off from another. It is stored as a snapshot at index 1, so later members receive it
 * through InstallSnapshot.
 */
export function seedInitialSnapshot(
  server: RaftServer,
  members: readonly NodeId[],
  machine: unknown,
): void {
  const replica: Replica = { machine, sessions: {} }
  const configuration = createConfiguration(members)
  server.snapshot = { lastIndex: 1, lastTerm: 0, configuration, data: serializeReplica(replica) }
}

/** Deserializes the replica in a snapshot. */
export function restoreReplica({ data, lastIndex: index }: Snapshot, ctx: Ctx): Replica {
  if (data === '') return newReplica(ctx.options.machine)
  const replica = deserialize(data) as Replica
  if (ctx.options.outputsSnapshots)
    ctx.output({ type: 'restored', index, state: clone(replica.machine) })
  return replica
}
