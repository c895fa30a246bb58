// Compares the calls of a failing run with those of the same run without its faults.

import { countBy, groupBy, increment } from '../../../simulator/data/collections.ts'
import { cutMiddle } from '../../../simulator/data/format.ts'
import { ms } from '../../../simulator/kernel/time.ts'
import type { Call, CallPart } from '../../../simulator/trace/calls/call.ts'
import type { Analysis } from '../analysis.ts'
import {
  type DescribedCall,
  formatPart,
  formatRequest,
  hasFailed,
  isExchange,
} from '../described-calls.ts'
import { formatRoundedTime, truncateLine } from '../event-text.ts'
import { maskIdsAndTimes } from '../timeline/short-forms.ts'
import { isFaultStep } from '../timeline/steps.ts'
import { requestLength } from './call-text.ts'

/** Calls at shorter intervals are those of a loop that waits only for their replies. */
const periodMin = ms(20)
const periodTolerance = 0.1
/** So many equal intervals in a row make a call periodic. */
const periodCountMin = 3
/** The other calls of the same name that may come between the first two heartbeats. */
const interleavedCallsMax = 3

/** The text of a PostgreSQL message lacks its parameters and rows. */
function getContents(call: Call, part: CallPart): string {
  return call.protocol === 'postgres' ? part.bytes : formatForComparison(call, part) || call.name
}

/** A copy has no detailed version, just as the messages of the run without faults have none. */
function formatForComparison(call: Call, part: CallPart): string {
  return formatPart(call, { ...part, message: { ...part.message } })
}

function identify(call: Call): string {
  return `${call.from} ${call.to} ${getContents(call, call.request)}`
}

/** Finds the calls that the run without faults makes less often or never, or with another reply. */
export function findChangedCalls({ calls, baseline }: Analysis): Set<DescribedCall> {
  if (baseline.calls.length === 0) return new Set()
  const getKey = (call: Call) =>
    maskIdsAndTimes(`${identify(call)} ${call.reply && getContents(call, call.reply)}`)
  const expectedCounts = countBy(baseline.calls.filter(isExchange), getKey)
  const counts = new Map<string, number>()
  return new Set(
    calls.filter((call) => {
      const key = getKey(call)
      return increment(counts, key) > (expectedCounts.get(key) ?? 0)
    }),
  )
}

/**
 * Finds the nodes that send or get heartbeats or polls. Any fault shifts such traffic, so the first
 * difference at these nodes is seldom the cause of a failure.
 */
function findPeriodicNodes({ calls, baseline }: Analysis): Set<string> {
  const series = [calls, baseline.calls].flatMap((run: readonly Call[]) => [
    ...groupBy(
      run.filter((call) => call.from !== call.to && !hasFailed(call)),
      ({ from, to, name }) => `${from} ${to} ${name}`,
    ).values(),
  ])
  const periodic = series.filter((each) => hasPeriod(each) || hasInterleavedPeriod(each))
  return new Set(periodic.flatMap(([first]) => [first!.from, first!.to]))
}

function hasPeriod(series: readonly Call[]): boolean {
  const intervals = series
    .slice(1)
    .map(({ request }, index) => request.at - series[index]!.request.at)
  return intervals.some((period, start) => {
    const isEqual = (interval: number) => Math.abs(interval - period) <= periodTolerance * period
    const equal = intervals.slice(start, start + periodCountMin).filter(isEqual)
    return period >= periodMin && equal.length === periodCountMin
  })
}

/** A leader may send entries between its heartbeats. Only exact intervals then rule out chance. */
function hasInterleavedPeriod(series: readonly Call[]): boolean {
  const times = series.map(({ request }) => request.at)
  const allTimes = new Set(times)
  return times.some((start, index) =>
    times.slice(index + 1, index + 2 + interleavedCallsMax).some((next, skipped) => {
      const period = next - start
      const due = Array.from({ length: periodCountMin }, (_, count) => next + count * period)
      return period >= (skipped + 1) * periodMin && due.every((time) => allTimes.has(time))
    }),
  )
}

/** Describes how the faults of a run have changed its calls. */
export function describeCallDifferences(analysis: Analysis): string[] {
  const periodic = findPeriodicNodes(analysis)
  return [...describeChangedCall(analysis, periodic), ...describeMissingCall(analysis, periodic)]
}

/** Names the first call that the run makes without its faults, and makes less often with them. */
function describeMissingCall(analysis: Analysis, periodic: ReadonlySet<string>): string[] {
  const { calls, baseline, graph } = analysis
  const end = graph.steps.at(-1)!.event.at
  const getName = ({ to, name, variant }: Call) => `${to} ${name} ${variant}`
  const isWork = (call: Call) => isExchange(call) && !call.isHandshake && call.outcome !== 'empty'
  const faultTime = graph.steps.find(isFaultStep)?.event.at ?? 0
  const made = groupBy(calls, getName)
  const expected = baseline.calls.filter((call) => isWork(call) && call.request.at < end)
  const expectedCounts = countBy(expected, getName)
  const getText = (call: Call) => formatForComparison(call, call.request) || call.name
  const texts = new Set(calls.map(getText))
  const missing = expected.find(
    (call) =>
      call.request.at >= faultTime &&
      !periodic.has(call.to) &&
      (made.get(getName(call))?.length ?? 0) < expectedCounts.get(getName(call))! &&
      !texts.has(getText(call)),
  )
  if (missing === undefined) return []
  const last = made.get(getName(missing))?.at(-1)
  const hasStopped = last !== undefined && last.request.at < faultTime
  const text = hasStopped ? last.requestText : formatRequest(missing)
  // Long statements often begin alike.
  const request =
    text.length <= requestLength ? text : `${missing.name} (${cutMiddle(text, requestLength)})`
  const verb = hasStopped
    ? `makes no further call to ${missing.to} like`
    : `never sends ${missing.to}`
  return [`${missing.from} ${verb} ${request}; without faults it does.`]
}

/** Names the first call that the run repeats only with its faults, or that gets another reply. */
function describeChangedCall(analysis: Analysis, periodic: ReadonlySet<string>): string[] {
  const { calls, baseline, graph } = analysis
  const faultTime = graph.steps.find(isFaultStep)?.event.at ?? Infinity
  const expected = groupBy(baseline.calls.filter(isExchange), identify)
  const counts = new Map<string, number>()
  const failed = groupBy(calls.filter(hasFailed), identify)
  const quote = (text: string) => truncateLine(text, requestLength)
  for (const call of calls.filter(({ to }) => !periodic.has(to))) {
    const { from, to, name, request, reply, isHandshake, outcome, commands } = call
    const equalCalls = expected.get(identify(call))
    const usual = equalCalls?.[increment(counts, identify(call)) - 1]
    if (isHandshake || equalCalls === undefined || (reply ?? request).at < faultTime) continue
    // The time of its row.
    const arrival = graph.byEvent.get(request.deliveredIn ?? -1)?.event
    const time = formatRoundedTime((arrival ?? request).at)
    const isRead = commands.length > 0 && !commands.some(({ isWrite }) => isWrite)
    const isRetry = failed
      .get(identify(call))
      ?.some((other) => other.request.sentIn! < request.sentIn!)
    const isPeriodic = equalCalls.length > 1
    // Had the run without faults gone on, it might have made the call too.
    const isLate = request.at >= baseline.endedAt
    const mayBePoll =
      isRead || outcome === 'empty' || (isRetry ? isPeriodic && isLate : isPeriodic || isLate)
    if (usual === undefined && !mayBePoll)
      return [
        `${from} sends ${to} ${name} again, in the call of ${time}; without faults it does not.`,
      ]
    if (!reply || !usual?.reply) continue
    const [actual, usualReply] = [call, usual].map((each) => formatForComparison(each, each.reply!))
    if (
      maskIdsAndTimes(actual!) !== maskIdsAndTimes(usualReply!) &&
      quote(actual!) !== quote(usualReply!)
    )
      return [
        `${to} answers ${from}'s ${name} of ${time} with ${quote(actual!)}; without faults, with ${quote(usualReply!)}.`,
      ]
  }
  return []
}
