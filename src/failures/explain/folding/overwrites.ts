// Finds lost updates: a call stores one of its arguments in a field that another call has written
// since the caller last called that recipient. The caller's earlier calls are those whose replies
// led to this one, so two tasks of one node are told apart.

import type { Change } from '../../../simulator/data/change.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import { isMethodCall } from '../../../simulator/node/envelope.ts'
import { listLeaves } from '../../../simulator/trace/named-children.ts'
import { formatPath, getKeyName } from '../../../simulator/trace/state-changes.ts'
import type { Analysis } from '../analysis.ts'
import type { DescribedCall } from '../described-calls.ts'
import type { Step } from '../timeline/steps.ts'

export interface Overwrite {
  /** The call whose write is replaced. */
  readonly write: DescribedCall
  /** The calls with which the two writers last read. */
  readonly reads: readonly DescribedCall[]
}

interface Write {
  readonly event: number
  readonly call: DescribedCall | undefined
  readonly change: Change
}

/** How far back the causes of a call are followed. */
const causesMax = 40

export function findOverwrites({ calls, graph }: Analysis): Map<DescribedCall, Overwrite> {
  const messages = calls.filter(({ protocol }) => protocol === 'message')
  const byRequest = new Map(messages.map((call) => [call.request.deliveredIn, call]))
  const byReply = new Map(messages.map((call) => [call.reply?.deliveredIn, call]))
  /** Returns the latest first. */
  const listEarlierCalls = ({ from, to, request }: DescribedCall) => {
    const earlier: DescribedCall[] = []
    let step: Step | undefined = graph.byEvent.get(request.sentIn!)
    for (let count = 0; step?.event.node === from && count < causesMax; count++) {
      const answered = byReply.get(step.event.index)
      if (answered?.to === to) earlier.push(answered)
      // A task does not continue the step in which it was scheduled.
      if (step.description?.label === 'task') break
      step = graph.byEvent.get(answered?.request.sentIn ?? step.timerFired?.step ?? -1)
    }
    return earlier
  }
  /** Prefers a call that names the same key. */
  const findRead = (call: DescribedCall, change: Change) => {
    const earlier = listEarlierCalls(call)
    return earlier.find((other) => namesKey(other, change)) ?? earlier[0]
  }
  /** Lists the calls between `write` and `call` that follow from `read`, on any branch. */
  const listLaterReads = (read: DescribedCall, write: DescribedCall, call: DescribedCall) =>
    messages.filter(
      (other) =>
        other.request.deliveredIn! > write.request.deliveredIn! &&
        (other.reply?.deliveredIn ?? Infinity) <= call.request.sentIn! &&
        listEarlierCalls(other).includes(read),
    )
  const writers = new Map<string, Write>()
  const overwrites = new Map<DescribedCall, Overwrite>()
  for (const { event, changes } of graph.steps) {
    const call = byRequest.get(event.index)
    const values = new Set(call && changes.length > 0 ? listArguments(call) : [])
    for (const change of changes) {
      const { before, after, path } = change
      // The old value may have been written as a part of a record.
      const fields = path.map((_, index) => `${event.node} ${formatPath(path.slice(0, index + 1))}`)
      const [latest] = sortBy(
        fields.flatMap((field) => writers.get(field) ?? []),
        (it) => -it.event,
      )
      writers.set(fields.at(-1)!, { event: event.index, call, change })
      const write = latest?.call
      if (!call || !write || !replacesValue(change, latest.change)) continue
      // A caller that passes the old value, as to a compare-and-set, knows it.
      if (isObject(after) || !values.has(String(after)) || values.has(String(before))) continue
      const read = findRead(call, change)
      if (read === undefined || read.request.deliveredIn! >= write.request.deliveredIn!) continue
      if (listEarlierCalls(call).includes(write)) continue
      // Only the last reply of a `Promise.all` leads to the call, but the caller has all of them.
      const repeatsRead = (other: DescribedCall) =>
        namesKey(other, change) || !namesKey(read, change)
      if (listLaterReads(read, write, call).some(repeatsRead)) continue
      overwrites.set(call, { write, reads: [read, findRead(write, change) ?? read] })
    }
  }
  return overwrites
}

function replacesValue({ kind, path, before }: Change, earlier: Change): boolean {
  const written = path
    .slice(earlier.path.length)
    .reduce((value, key) => Object(value)[getKeyName(key)], earlier.after)
  return kind === 'set' && earlier.kind === 'set' && written === before
}

function namesKey(call: DescribedCall, { path }: Change): boolean {
  const keys = path.map(getKeyName)
  return listArguments(call).some((argument) => keys.includes(argument))
}

function listArguments({ request: { message } }: DescribedCall): string[] {
  return listLeaves(isMethodCall(message) ? message.args : message).map(({ value }) =>
    String(value),
  )
}
