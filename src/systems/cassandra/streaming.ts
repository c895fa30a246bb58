// Moves data to its new replicas when a node joins or leaves.

import { compareBallots } from '../../protocols/paxos/ballot.ts'
import { getField, setField } from '../../simulator/data/kind.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Messages, PaxosRegisters } from './messages.ts'
import { applyWrite } from './replica.ts'
import { isSystemKey } from './ring.ts'
import { type CassandraNode, type Ctx, getLayout } from './state.ts'

/** Sends `to` the rows and Paxos state of the keys that it takes over from this node. */
export function streamKeysTo(state: CassandraNode, to: NodeId, ctx: Ctx): void {
  const { epoch } = state.ring!
  const gained = keysToStream(state, to, ctx)
  const pickGained = <Value>(byKey: Record<string, Value>) =>
    Object.fromEntries(
      gained.filter((key) => Object.hasOwn(byKey, key)).map((key) => [key, byKey[key]!]),
    )
  ctx.send(to, {
    type: 'stream',
    epoch,
    rows: pickGained(state.rows),
    paxos: pickGained(state.paxos),
  })
}

/**
 * The replica that loses a key streams it to the one that gains it, so every quorum that had a
 * write still has it. If no replica loses the key (there were fewer nodes than the replication
 * factor), the primary streams it.
 */
function keysToStream(state: CassandraNode, to: NodeId, ctx: Ctx): readonly string[] {
  const { old: oldPlacement, next: newPlacement } = getLayout(state.ring!, ctx)
  const keys = new Set([...Object.keys(state.rows), ...Object.keys(state.paxos)])
  return [...keys].filter((key) => {
    if (isSystemKey(key)) return false
    const before = oldPlacement.replicas(key)
    const after = newPlacement.replicas(key)
    if (!after.includes(to) || before.includes(to)) return false
    const losing = before.filter((node) => !after.includes(node))
    return (losing[0] ?? before[0]) === ctx.self
  })
}

export function applyStream(state: CassandraNode, message: Messages['stream'], ctx: Ctx): boolean {
  const { epoch, rows, paxos } = message
  if (epoch !== state.ring?.epoch) return false
  for (const [key, row] of Object.entries(rows)) applyWrite(state, key, row, ctx)
  for (const [key, registers] of Object.entries(paxos))
    setField(state.paxos, key, mergeRegisters(getField(state.paxos, key) ?? registers, registers))
  return true
}

function mergeRegisters(a: PaxosRegisters, b: PaxosRegisters): PaxosRegisters {
  const pickLater = (name: 'accepted' | 'committed') =>
    compareBallots(a[name]?.ballot ?? null, b[name]?.ballot ?? null) >= 0 ? a[name] : b[name]
  return {
    promised: compareBallots(a.promised, b.promised) >= 0 ? a.promised : b.promised,
    accepted: pickLater('accepted'),
    committed: pickLater('committed'),
  }
}

/**
 * Drops the keys that this node no longer replicates (is no `natural` replica of), so that they are
 * not stale if it regains them.
 */
export function dropUnownedKeys(state: CassandraNode, ctx: Ctx): void {
  const placement = getLayout(state.ring!, ctx)
  for (const records of [state.rows, state.paxos, state.acceptedBallots ?? {}, state.repaired])
    for (const key of Object.keys(records))
      if (!isSystemKey(key) && !placement.replicasOf(key).natural.includes(ctx.self))
        delete records[key]
}
