// Finds the call or step on whose row an operation is printed, from what the run has recorded. That
// is done for every operation of a suite. Others keep the rows of their start and end, unless they
// overlap at their client, whose steps then do not show which request belongs to which.

import { getClientName, type History } from '../../simulator/checkers/history.ts'
import { groupBy } from '../../simulator/data/collections.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { TraceEvent } from '../../simulator/trace/journal.ts'
import type { DescribedCall } from './described-calls.ts'
import type { Findings } from './timeline/anchors.ts'
import type { Step, StepGraph } from './timeline/steps.ts'

/** What stands for an operation. It has neither a call nor a task if none is known to be its own. */
export interface Carrier {
  /** Its last request, or else its last attempt to connect. */
  readonly call: DescribedCall | undefined
  /** On a plain socket: what the server has sent back for that request. */
  readonly replies: readonly DescribedCall[]
  /** The step in which a server began to execute it. */
  readonly task: Step | undefined
  /** The error that its client got, which leaves its outcome open. */
  readonly error: { readonly text: string; readonly step: Step } | undefined
}

export interface CarriedOperations {
  /** By index in the history. */
  readonly carriers: ReadonlyMap<number, Carrier>
  /** The starts and ends of those operations, and a suite's own notes. No step mentions them. */
  readonly impliedEvents: ReadonlySet<TraceEvent>
}

export function findCarriers(
  { steps, operations }: StepGraph,
  calls: readonly DescribedCall[],
  { history, slice }: Findings,
): CarriedOperations {
  const notes = groupBy(
    steps.flatMap((step) => step.description?.operationNotes?.map((it) => ({ ...it, step })) ?? []),
    ({ index }) => index,
  )
  const callsByOperation = groupBy(calls, ({ operation }) => operation)
  const getErrorTime = (index: number) =>
    notes.get(index)?.find(({ type }) => type === 'error')?.step.event.at
  const byConnection = groupBy(calls, ({ connection }) => connection)
  const carriers = new Map<number, Carrier>()
  // A slice has no rows for operations.
  for (const index of slice !== undefined ? [] : operations.keys()) {
    const own = callsByOperation.get(index) ?? []
    const requests = own.filter(({ isHandshake }) => !isHandshake)
    if (!notes.has(index) && !(requests.length === 1 && overlapsAnother(history, index))) continue
    const findNote = (type: string) => notes.get(index)?.find((note) => note.type === type)
    const [task, error] = [findNote('task')?.step, findNote('error')]
    const last = task ? undefined : (requests.at(-1) ?? own.at(-1))
    const isOwn = last && !mayBeForAnother(last, history, callsByOperation, getErrorTime)
    if (!isOwn && !notes.has(index)) continue
    const call = isOwn ? last : undefined
    carriers.set(index, {
      call,
      replies: call ? listPlainReplies(call, byConnection.get(call.connection)!) : [],
      task,
      error: error && { text: error.text!, step: error.step },
    })
  }
  const impliedEvents = new Set([
    ...steps.flatMap((step) =>
      step.children.filter(({ detail }) => step.description?.progress?.includes(detail as string)),
    ),
    ...[...carriers.keys()].flatMap((index) => operations.get(index)!.map(({ event }) => event)),
  ])
  return { carriers, impliedEvents }
}

/**
 * A client that multiplexes or batches its requests sends those of all operations from the code of
 * one: the first of a batch, or the one that opened the connection. So its request is in doubt if
 * another open operation has yet to make one, or if it went out together with another.
 */
function mayBeForAnother(
  call: DescribedCall,
  history: History,
  callsByOperation: ReadonlyMap<number | undefined, readonly DescribedCall[]>,
  getErrorTime: (index: number) => Micros | undefined,
): boolean {
  const { at } = call.request
  const siblings = callsByOperation
    .get(call.operation)!
    .filter((it) => it !== call && !it.isHandshake && it.connection === call.connection)
  if (call.isHandshake || (call.protocol !== 'http2' && siblings.length === 0)) return false
  const isBatched = siblings.some(({ request }) => request.at === at)
  return history.some(({ process, invokedAt, returnedAt }, index) => {
    const isOpen = invokedAt! <= at && at < (returnedAt ?? getErrorTime(index) ?? Infinity)
    if (index === call.operation || !isOpen || getClientName(process) !== call.from) return false
    return isBatched || !callsByOperation.get(index)?.some(({ request }) => request.at <= at)
  })
}

/** Only a connection with a single request leaves no doubt about what its other messages answer. */
function listPlainReplies(request: DescribedCall, all: readonly DescribedCall[]): DescribedCall[] {
  const others = all.filter((call) => call !== request && !call.isHandshake)
  return others.every(({ from }) => from === request.to) ? others : []
}

/** Returns a step without some of its `children`. */
export function omitEvents(step: Step, events: ReadonlySet<TraceEvent>): Step {
  const children = step.children.filter((child) => !events.has(child))
  return children.length === step.children.length ? step : { ...step, children }
}

/**
 * Whether the client of an operation has another open during it. It has given up an earlier one that
 * never returns.
 */
export function overlapsAnother(history: History, index: number): boolean {
  const { process, invoked, invokedAt, returned } = history[index]!
  return history.some(
    (other, position) =>
      position !== index &&
      other.invoked < (returned ?? Infinity) &&
      (other.returned === null ? other.invokedAt! >= invokedAt! : other.returned > invoked) &&
      getClientName(other.process) === getClientName(process),
  )
}
