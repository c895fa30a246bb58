// The last lines of a summary: who still waits for what, and what never happened.

import { groupBy, sortBy } from '../../../simulator/data/collections.ts'
import { cutMiddle } from '../../../simulator/data/format.ts'
import { type Fields, isObject } from '../../../simulator/data/kind.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import type { Wait } from '../../../simulator/node/event-describer.ts'
import { abbreviate } from '../../../simulator/trace/abbreviate.ts'
import type { Analysis } from '../analysis.ts'
import { type DescribedCall, isConnect } from '../described-calls.ts'
import { truncateLine } from '../event-text.ts'
import { formatWait } from '../final-states.ts'
import { listDifferences } from '../timeline/named-values.ts'
import { formatNodes } from '../timeline/step-text.ts'
import { formatBody, requestLength } from './call-text.ts'
import { listStepsUpToFailure } from './rows.ts'
import { isInFlight } from './transit.ts'

/** A wait that began in the last tenth of a run more likely belongs to a loop that polls. */
const recentShare = 0.1
const waitsMax = 3

/** Describes the nodes of real code that are stuck or idle at the failure, the idle ones first. */
export function describeWaits(analysis: Analysis, failingNode: string | null): string[] {
  const { nodes, calls, graph, findings } = analysis
  const end = graph.steps.at(-1)!.event.at
  const isOld = ({ since }: Wait) =>
    since !== undefined && end - since > Math.max(recentShare * end, ms(500))
  const described = nodes.flatMap(({ id, status, pending, handles }) => {
    if (pending === null || status === 'absent' || id === failingNode) return []
    if (status !== 'up') return { rank: 1, text: `${id} is ${status}.` }
    const own = calls.filter(({ from }) => from === id)
    const waits = [...listUnanswered(own, handles?.connections ?? []), ...pending].filter(
      (wait) => isOld(wait) || findings.isLiveness,
    )
    // A client of HTTP alone needs no connection between its requests.
    const hadSession = own.some(
      ({ protocol, isHandshake }) => !isHandshake && protocol !== 'http' && protocol !== 'message',
    )
    // A server still has its listening socket.
    const isServer = calls.some((call) => call.to === id && isConnect(call))
    const isDisconnected = !isServer && handles?.connections.length === 0
    const isIdle = isDisconnected && handles.timers.length === 0
    const shownWaits = waits.some(isOld)
      ? sortBy(waits.filter(isOld), ({ since }) => -since!)
      : waits
    const idleness = `${id} has no socket ${isIdle ? 'and no timer ' : ''}left.`
    return [
      ...(hadSession && isDisconnected ? [{ rank: 0, text: idleness }] : []),
      ...shownWaits.slice(0, waitsMax).map((wait, index) => ({
        rank: 1 + index + (isOld(wait) ? 0 : waitsMax),
        text: `${id} waits for ${formatWait(wait)}.`,
      })),
    ]
  })
  return sortBy(described, ({ rank }) => rank).map(({ text }) => text)
}

function listUnanswered(calls: readonly DescribedCall[], open: readonly string[]): Wait[] {
  return calls
    .filter(
      ({ expectsReply, reply, connection }) =>
        expectsReply && (reply?.deliveredIn ?? null) === null && open.includes(connection),
    )
    .map(({ to, requestText, request }) => ({
      text: `${to}'s reply to ${truncateLine(requestText, requestLength)}`,
      since: request.at,
    }))
}

/**
 * Names the emitter of an `'error'` event without a listener. Node.js attaches to the error that it
 * then throws a function that returns its stack, with a line on the emitter.
 */
export function describeUnhandledEvent(thrown: unknown): string[] {
  const error: Record<symbol, unknown> = Object(thrown)
  const key = Object.getOwnPropertySymbols(error).find(
    ({ description }) => description === 'kEnhanceStackBeforeInspector',
  )
  const getStack = key && error[key]
  if (typeof getStack !== 'function') return []
  const [, name = 'EventEmitter'] = /Emitted 'error' event on (\S+) instance/.exec(getStack()) ?? []
  return [`The error is an unhandled 'error' event: an instance of ${name} has no listener for it.`]
}

/** Gives the values of a failed assertion, if its message abbreviates them. */
export function describeComparison(thrown: unknown): string[] {
  const { actual, expected, message } = (isObject(thrown) ? thrown : {}) as Fields
  if (!isObject(actual) || !/…|Array\(\d+\)/.test(String(message))) return []
  const text = abbreviate(actual, 90)
  if (!text.includes('…') || !isObject(expected)) return [`The actual value is ${text}.`]
  return [`The two values differ in ${abbreviate(listDifferences(actual, expected), 90)}.`]
}

/** Counts the calls that have no rows because the run ends before they arrive. */
export function describeInFlight(analysis: Analysis): string[] {
  const end = listStepsUpToFailure(analysis).at(-1)!.event.index
  const calls = analysis.calls.filter(
    (call) => call.request.sentIn! <= end && isInFlight(call, analysis),
  )
  if (calls.length === 0) return []
  const [first] = calls as [DescribedCall]
  if (calls.length === 1) {
    const request = cutMiddle(formatBody(first, first.requestText), requestLength)
    const source = first.source === null ? '' : ` (${first.source})`
    return [
      `1 message is still in flight at the end: ${request} from ${first.from} to ${first.to}${source}.`,
    ]
  }
  const links = [...groupBy(calls, ({ from, name }) => `${name} from ${from}`.trim())].map(
    ([what, group]) => `${what} to ${formatNodes(group.map(({ to }) => to))}`,
  )
  return [`${calls.length} messages are still in flight at the end: ${links.join('; ')}.`]
}
