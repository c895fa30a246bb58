import type { NodeId } from '../../node/context.ts'
import { compareBallots } from '../../protocols/paxos/ballot.ts'
import type { Messages, PaxosRegisters } from './messages.ts'
import { keep } from './replica.ts'
import { isSystemKey } from './ring.ts'
import { type CassandraNode, type Ctx, layoutOf } from './state.ts'

/** Hands a node the keys that it gains and this one gives up, with what was promised and accepted of them. */
export function stream(state: CassandraNode, to: NodeId, ctx: Ctx): void {
  const { epoch } = state.ring!
  const gained = keysGained(state, to, ctx)
  const rows = Object.fromEntries(gained.flatMap((key) => (state.rows[key] ? [[key, state.rows[key]]] : [])))
  const paxos = Object.fromEntries(
    gained.flatMap((key) => (state.paxos[key] ? [[key, state.paxos[key]]] : [])),
  )
  ctx.send(to, { type: 'stream', epoch, rows, paxos })
}

/**
 * Of each replica that gives a key up, one other gains it, which then has all that the first had: so whatever quorum had a write still
 * has it. Where there were too few nodes for all replicas nobody gives up anything, and the first replica will do.
 */
function keysGained(state: CassandraNode, to: NodeId, ctx: Ctx): readonly string[] {
  const { old, next } = layoutOf(state.ring!, ctx)
  const keys = new Set([...Object.keys(state.rows), ...Object.keys(state.paxos)])
  return [...keys].filter((key) => {
    if (isSystemKey(key)) return false
    const before = old.replicas(key)
    const after = next.replicas(key)
    if (!after.includes(to) || before.includes(to)) return false
    const giving = before.filter((node) => !after.includes(node))
    return (giving[0] ?? before[0]) === ctx.self
  })
}

export function takeStream(state: CassandraNode, message: Messages['stream'], ctx: Ctx): boolean {
  const { epoch, rows, paxos } = message
  if (epoch !== state.ring?.epoch) return false
  for (const [key, row] of Object.entries(rows)) keep(state, key, row, ctx)
  for (const [key, registers] of Object.entries(paxos))
    state.paxos[key] = laterOf(state.paxos[key] ?? registers, registers)
  return true
}

function laterOf(a: PaxosRegisters, b: PaxosRegisters): PaxosRegisters {
  const later = (name: 'accepted' | 'committed') =>
    compareBallots(a[name]?.ballot ?? null, b[name]?.ballot ?? null) >= 0 ? a[name] : b[name]
  return {
    promised: compareBallots(a.promised, b.promised) >= 0 ? a.promised : b.promised,
    accepted: later('accepted'),
    committed: later('committed'),
  }
}

/** Forgets the keys that this node holds no more, lest they are old when it gets them again. */
export function cleanUp(state: CassandraNode, ctx: Ctx): void {
  const layout = layoutOf(state.ring!, ctx)
  for (const records of [state.rows, state.paxos, state.repaired])
    for (const key of Object.keys(records))
      if (!isSystemKey(key) && !layout.replicasOf(key).natural.includes(ctx.self)) delete records[key]
}
