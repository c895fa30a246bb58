// The learner's side of Multi-Paxos: learning chosen slots, applying them, and catching up.

import { clone } from '../../../simulator/data/clone.ts'
import { applyOnce } from '../../problems/sessions.ts'
import { compareBallots } from '../ballot.ts'
import { serveReads } from './reads.ts'
import {
  type ChosenSlots,
  type Ctx,
  getMachine,
  type Messages,
  type MultiPaxosNode,
  type SlotValue,
} from './state.ts'

const slotsPerMessageMax = 64

/** Whether the replica knows the slot to be chosen, even if a snapshot has replaced its value. */
export function isKnownChosen({ lastApplied, chosen }: MultiPaxosNode, slot: number): boolean {
  return slot <= lastApplied || chosen[slot] !== undefined
}

/** Records that `value` is chosen in `slot`. */
export function learn(state: MultiPaxosNode, slot: number, value: SlotValue): void {
  if (slot <= state.snapshot.slot) return
  state.chosen[slot] ??= value
  delete state.accepted[slot]
}

/** Applies chosen slots in order up to the first gap, and responds to the waiting clients. */
export function applyChosen(state: MultiPaxosNode, ctx: Ctx): void {
  const { role } = state
  for (;;) {
    const slot = state.lastApplied + 1
    const value = state.chosen[slot]
    if (value === undefined) break
    state.lastApplied = slot
    ctx.output({ type: 'applied', index: slot, entry: value })
    // The response to the client. `applyOnce` skips a command that its session has applied already.
    const applied =
      value.type === 'noOp' ? null : applyOnce(state.replica, getMachine(ctx.options), slot, value)
    if (role.type !== 'leader') continue
    const waiting = role.waiting.filter((waiter) => waiter.slot === slot)
    role.waiting = role.waiting.filter((waiter) => waiter.slot !== slot)
    if (applied !== null) for (const { caller } of waiting) ctx.replyTo(caller, applied)
  }
  takeSnapshot(state, ctx)
  if (role.type === 'leader') serveReads(state, role, ctx)
}

/** Replaces the applied slots with a snapshot once there are `snapshotThreshold` of them. */
function takeSnapshot(state: MultiPaxosNode, { options }: Ctx): void {
  const { snapshotThreshold = 100, snapshotGrowth = 1 } = options
  if (state.lastApplied - state.snapshot.slot < snapshotThreshold) return
  if (state.lastApplied < snapshotGrowth * state.snapshot.slot) return
  state.snapshot = { slot: state.lastApplied, replica: clone(state.replica) }
  discardUpTo(state, state.lastApplied)
}

function discardUpTo(state: MultiPaxosNode, slot: number): void {
  for (const record of [state.chosen, state.accepted])
    for (const key of Object.keys(record)) if (Number(key) <= slot) delete record[Number(key)]
}

/** Returns up to `limit` chosen slots starting at `from`, plus the snapshot if it covers `from`. */
export function collectChosenFrom(
  { snapshot, chosen }: MultiPaxosNode,
  from: number,
  limit = Infinity,
): ChosenSlots {
  const slots = Object.keys(chosen)
    .map(Number)
    .filter((slot) => slot >= from)
    .slice(0, limit)
  return {
    snapshot: from <= snapshot.slot ? clone(snapshot) : null,
    chosen: slots.map((slot) => ({ slot, value: chosen[slot]! })),
  }
}

/** Adopts the snapshot and chosen slots that another replica sent. */
export function learnAll(state: MultiPaxosNode, { snapshot, chosen }: ChosenSlots, ctx: Ctx): void {
  if (snapshot !== null && snapshot.slot > state.lastApplied) {
    state.snapshot = snapshot
    state.replica = clone(snapshot.replica)
    state.lastApplied = snapshot.slot
    discardUpTo(state, snapshot.slot)
    ctx.note('a replica catches up by a snapshot')
  }
  for (const { slot, value } of chosen) learn(state, slot, value)
  applyChosen(state, ctx)
}

/**
 * Learns from the leader's `chosenUpTo`: every proposal up to that slot that was accepted in the
 * leader's ballot is chosen. Requests any slots that are still missing.
 */
export function learnFromLeader(
  state: MultiPaxosNode,
  { ballot, chosenUpTo }: Messages['heartbeat' | 'acceptSlot'],
  ctx: Ctx,
): void {
  for (const key of Object.keys(state.accepted)) {
    const slot = Number(key)
    const proposal = state.accepted[slot]!
    const isLeaderBallot = compareBallots(proposal.ballot, ballot) === 0
    if (slot <= chosenUpTo && isLeaderBallot) learn(state, slot, proposal.value)
  }
  applyChosen(state, ctx)
  if (state.lastApplied >= chosenUpTo) return
  ctx.note('a replica lags behind')
  ctx.send(ctx.from, { type: 'catchUp', from: state.lastApplied + 1 })
}

/** Responds with `known`: the chosen slots from `from` on. Any replica can do this. */
export function handleCatchUp(
  state: MultiPaxosNode,
  { from }: Messages['catchUp'],
  ctx: Ctx,
): void {
  ctx.reply({ type: 'known', known: collectChosenFrom(state, from, slotsPerMessageMax) })
}
