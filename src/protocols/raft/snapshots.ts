import { deserialize, serialize } from '../../data/serialize.ts'
import type { NodeId } from '../../node/context.ts'
import { newReplica, type Replica } from '../../problems/sessions.ts'
import { configurationOf } from './configuration.ts'
import type { Ctx } from './context.ts'
import { compact, configurationAt, latestConfigurationIndex, termAt } from './log.ts'
import type { Server, Snapshot } from './state.ts'

/** Replaces the applied entries by what they have made of the state machine (§7). */
export function takeSnapshot(server: Server, ctx: Ctx): void {
  const { lastApplied } = server
  ctx.note('a snapshot is taken')
  compact(server, {
    lastIndex: lastApplied,
    lastTerm: termAt(server, lastApplied)!,
    configuration: configurationAt(server, latestConfigurationIndex(server, lastApplied)),
    data: serialize(server.replica),
  })
}

/**
 * Has a server that has never run begin with a state machine, as all first members do of a group that is split off from another.
 * Whoever joins them later lacks this first entry, and so gets it as a snapshot.
 */
export function beginWith(server: Server, members: readonly NodeId[], machine: unknown): void {
  const replica: Replica = { machine, sessions: {} }
  const configuration = configurationOf(members)
  server.snapshot = { lastIndex: 1, lastTerm: 0, configuration, data: serialize(replica) }
}

/** The replica that a snapshot holds. */
export function restored({ data }: Snapshot, ctx: Ctx): Replica {
  return data === '' ? newReplica(ctx.options.machine) : (deserialize(data) as Replica)
}
