// The coordinator's side of quorum reads and writes. A view is a numbered membership of the store.

import { ms } from '../../simulator/kernel/time.ts'
import type { WithReplacedRules } from '../../simulator/node/variants/named-rules.ts'
import { compareVersions, type KeyValueRequest, neverWritten } from '../problems/key-value.ts'
import { difference } from '../problems/node-lists.ts'
import { selectRules } from './bugs.ts'
import type { StoreRules } from './rules.ts'
import type { StoreOptions } from './settings.ts'
import type { Messages } from './store-messages.ts'
import {
  cloneCell,
  getReplicas,
  type Operation,
  type StoreContext,
  type StoreNode,
} from './store-state.ts'

const RETRY_INTERVAL = ms(40)
/**
 * After this many retries, an operation only waits for slow responses, until its client sends
 * another request or the view changes.
 */
const RETRIES_MAX = 50

/**
 * Starts coordinating a request, which any node can do (DeCandia et al. 2007, §4.5). There are two
 * phases (Attiya, Bar-Noy & Dolev 1995, §3): query a read quorum for the newest version, then store
 * the value read or written on a write quorum. A cell is a versioned value, and `holders` are the
 * replicas known to have the operation's cell.
 */
export function startOperation(
  state: StoreNode,
  request: KeyValueRequest,
  ctx: StoreContext,
): void {
  if (state.view === null) {
    ctx.reply({ type: 'unavailable' })
    return
  }
  state.operations = state.operations.filter(
    ({ retries, caller }) => retries <= RETRIES_MAX || caller.node !== ctx.from,
  )
  const isPut = request.type === 'put'
  state.operations.push({
    // Unique across disk losses (`incarnation`) and restarts (`boots`).
    id: `${state.incarnation}.${state.boots}.${++state.operationCount}`,
    caller: ctx.caller,
    kind: request.type,
    key: request.key,
    view: state.view.number,
    phase: isPut ? 'update' : 'query',
    cell: cloneCell(isPut ? request : neverWritten),
    holders: [],
    answered: [],
    retries: 0,
  })
  sendPhaseRequests(state, state.operations.at(-1)!, ctx)
}

function findOperation({ operations }: StoreNode, id: string): Operation | undefined {
  return operations.find((operation) => operation.id === id)
}

/**
 * Sends the current phase's request to the replicas that have not responded, and schedules a retry.
 */
function sendPhaseRequests(state: StoreNode, operation: Operation, ctx: StoreContext): void {
  const { id, key, view, phase, cell } = operation
  const responded = phase === 'query' ? operation.answered : operation.holders
  const recipients = difference(getReplicas(state, state.view!, key), responded)
  if (phase === 'query') ctx.broadcast({ type: 'query', operation: id, view, key }, recipients)
  else ctx.broadcast({ type: 'store', operation: id, view, key, cell }, recipients)
  ctx.after(RETRY_INTERVAL, 'retry', id)
}

export function retry(state: StoreNode, ctx: StoreContext, id: string): void {
  const operation = findOperation(state, id)
  if (operation && operation.retries++ < RETRIES_MAX) sendPhaseRequests(state, operation, ctx)
}

/** Restarts the current phase of every operation with the replicas of a newly installed view. */
export function restartPhases(state: StoreNode, ctx: StoreContext): void {
  state.operations = state.operations.filter(({ retries }) => retries <= RETRIES_MAX)
  for (const operation of state.operations) {
    operation.view = state.view!.number
    operation.holders = []
    operation.answered = []
    sendPhaseRequests(state, operation, ctx)
  }
}

/** Counts a replica's response in the query phase. A `version` request ends with that phase. */
export function handleQueried(
  state: StoreNode,
  { operation: id, cell }: Messages['queried'],
  ctx: StoreContext,
): void {
  const operation = findOperation(state, id)
  if (operation?.phase !== 'query' || operation.answered.includes(ctx.from)) return
  operation.answered.push(ctx.from)
  const order = compareVersions(cell, operation.cell)
  if (order > 0) {
    operation.cell = cloneCell(cell)
    operation.holders = [ctx.from]
  } else if (order === 0) operation.holders.push(ctx.from)
  if (operation.answered.length < state.settings.readQuorum) return
  if (operation.kind === 'version') {
    ctx.replyTo(operation.caller, { type: 'versionRead', counter: operation.cell.counter })
    finishOperation(state, id, ctx)
  } else finishRead(state, operation, ctx)
}

/**
 * A value must be on a write quorum before a read returns it, or a later read could miss it
 * (Attiya, Bar-Noy & Dolev 1995, §3). The write-back doubles as read repair for lagging replicas
 * (DeCandia et al. 2007, §5).
 */
function finishRead(state: StoreNode, operation: Operation, ctx: StoreContext): void {
  const { rules, bug }: WithReplacedRules<StoreOptions, StoreRules> = ctx.options
  const writesBack = rules?.writesBack ?? selectRules(bug).writesBack
  const { id, cell, holders } = operation
  if (cell.counter > 0 && writesBack(holders.length, state.settings.writeQuorum)) {
    operation.phase = 'update'
    ctx.note('read writes back')
    sendPhaseRequests(state, operation, ctx)
    return
  }
  ctx.replyTo(operation.caller, { type: 'got', value: cell.value })
  finishOperation(state, id, ctx)
}

/** Counts a replica's acknowledgement in the update phase. */
export function handleStored(
  state: StoreNode,
  { operation: id }: Messages['stored'],
  ctx: StoreContext,
): void {
  const operation = findOperation(state, id)
  if (operation?.phase !== 'update' || operation.holders.includes(ctx.from)) return
  operation.holders.push(ctx.from)
  if (operation.holders.length < state.settings.writeQuorum) return
  const { caller, kind, key, cell } = operation
  if (kind === 'put') {
    state.acknowledged = { key, counter: cell.counter, writer: cell.writer }
    ctx.replyTo(caller, { type: 'written' })
  } else ctx.replyTo(caller, { type: 'got', value: cell.value })
  finishOperation(state, id, ctx)
}

function finishOperation(state: StoreNode, id: string, ctx: StoreContext): void {
  state.operations = state.operations.filter((operation) => operation.id !== id)
  ctx.cancel('retry', id)
}
