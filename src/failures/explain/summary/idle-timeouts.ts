// A leader numbers its heartbeats, so a slice with the fortieth needs the timeouts of the other 39, and
// a slice that waits for a slow timer has all the retries until then. Such timeouts share one row.

import { appendTo, groupBy } from '../../../simulator/data/collections.ts'
import { wakeUpTimer } from '../../../simulator/node/generator/generator-run.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { formatPath } from '../../../simulator/trace/state-changes.ts'
import type { Analysis } from '../analysis.ts'
import { formatRoundedTime } from '../event-text.ts'
import type { Line } from '../timeline/lines.ts'
import { formatNodes, formatSends, formatTimers } from '../timeline/step-text.ts'
import {
  getDeparture,
  hasEffect,
  isFaulty,
  isLost,
  isMuchLater,
  type Step,
} from '../timeline/steps.ts'
import type { TextContext } from '../timeline/text-context.ts'
import type { Row } from './row.ts'
import { createStepRow } from './step-rows.ts'

/** Fewer lines of different timers are clearer as they are. */
const mixedLinesMin = 4

/**
 * Groups the lines of idle timeouts; any other line is alone. A timeout is idle if it only counts,
 * changes a client, or sends messages that no line receives. None moves past another step of its
 * node.
 */
export function groupIdleTimeouts(lines: readonly Line[], analysis: Analysis): Line[] {
  const { nodes, findings, required } = analysis
  const received = lines.flatMap((line) => (line[0]!.event.kind === 'lost' ? line[0]! : line))
  const senders = new Set(received.map(({ origin }) => origin?.step))
  const clients = nodes.filter(({ definition }) => definition.client).map(({ id }) => id)
  const isIdle = (step: Step) =>
    step.event.kind === 'timeout' &&
    hasEffect(step) &&
    step.children.length + step.workStarted.length === 0 &&
    !senders.has(step.event.index) &&
    !isFaulty(step, findings.harmless) &&
    !required.get(step)?.some((reason) => reason !== 'fault') &&
    step.changes.every(
      ({ kind, before, after }) =>
        kind === 'set' &&
        (clients.includes(step.event.node!) || [before, after].every(Number.isInteger)),
    )
  // A row of several timers has no room for departures, or for changes to other timers.
  const isPlain = (step: Step) =>
    isIdle(step) && !getDeparture(step) && listTimerChanges(step).length === 0
  const series = mergeLines(lines, 2, (line) =>
    line.every(isIdle) ? identify(line[0]!, analysis) : null,
  )
  return mergeLines(series, mixedLinesMin, (line) => (line.every(isPlain) ? 'plain' : null))
}

/** Merges `countMin` or more lines of one key, while no other line comes between them at a node. */
export function mergeLines(
  lines: readonly Line[],
  countMin: number,
  getKey: (line: Line) => string | null,
): Line[] {
  const starts = new Map<string | null, number>()
  const keys = lines.map(getKey)
  const groups = new Map<number, Line[]>()
  for (const [position, line] of lines.entries()) {
    const key = keys[position] ?? null
    const { node } = line[0]!.event
    const isAtNode = ({ event }: Step) => event.node === node && event.kind !== 'lost'
    let start = starts.get(key) ?? position
    for (let index = start; index < position; index++)
      if (keys[index] !== key && lines[index]!.some(isAtNode)) start = position
    if (key !== null) starts.set(key, start)
    appendTo(groups, start, line)
  }
  const byEvent = (a: Step, b: Step) => a.event.index - b.event.index
  return [...groups.values()]
    .flatMap((group) => (group.length < countMin ? group : [group.flat().sort(byEvent)]))
    .sort((a, b) => byEvent(a[0]!, b[0]!))
}

/** Equal for the timeouts of one timer that count by the same amounts, and send the same types. */
function identify(step: Step, { graph }: Analysis): string {
  const { event, timerFired, source, changes, sends } = step
  const amounts = changes.map(({ path, before, after }) => [
    path,
    typeof after === 'number' ? after - Number(before) : after,
  ])
  const types = sends.map((send) => [
    send.to,
    send.message.type,
    isLost(send, graph),
    send.hitBy && !graph.outcomes.has(send),
  ])
  const timer = [event.node, timerFired?.label, timerFired?.wait, source]
  return shortJson([timer, getDeparture(step), listTimerChanges(step), amounts, types], Infinity)
}

/** Names the timers that a timeout cancels or sets, except its own for the next period. */
function listTimerChanges(step: Step): string[] {
  const set = step.timersSet.filter(
    (next) => next.label !== step.timerFired?.label || isMuchLater(next, step),
  )
  return [...step.timersCancelled, ...set.map(({ label }) => `set ${label}`)]
}

export function createTimeoutRow(line: Line, analysis: Analysis, remarks: readonly string[]): Row {
  const byTimer = groupBy(line, ({ event, timerFired }) => `${event.node} ${timerFired?.label}`)
  const label = `${line.length} idle timeouts, until ${formatRoundedTime(line.at(-1)!.event.at)}`
  const head = `${label}${remarks.map((remark) => ` (${remark})`).join('')}`
  const areEqual = groupBy(line, (step) => identify(step, analysis)).size === 1
  const format = (context: TextContext) => {
    const byEffects = groupBy(byTimer.values(), (steps) => describeTimer(steps, context, areEqual))
    const details = [...byEffects].map(
      ([text, timers]) => `${text} at ${formatNodes(timers.map(([step]) => step!.event.node!))}`,
    )
    return { head, details, label }
  }
  return {
    ...createStepRow(line, analysis),
    ...(byTimer.size > 1 && { node: null, source: null }),
    format,
  }
}

/** Names a timer, and sums up the effects of its timeouts. Only equal ones name their recipients. */
function describeTimer(steps: Line, context: TextContext, areEqual: boolean): string {
  const { label = wakeUpTimer, wait } = steps[0]!.timerFired ?? {}
  const sends = areEqual
    ? [formatSends(steps[0]!, context)]
    : steps.flatMap((step) => step.sends.map(({ message }) => `sends ${message.type}`))
  const effects = [...new Set(sends), ...describeFinalValues(steps), formatTimers(steps, context)]
  return `${label === wakeUpTimer ? (areEqual && wait) || 'a wait' : label} (${effects.filter(Boolean).join(', ')})`
}

/** Gives the last value of each field that some steps set. */
function describeFinalValues(steps: Line): string[] {
  const changes = steps.flatMap((step) => step.changes)
  const values = new Map(changes.map(({ path, after }) => [formatPath(path), after]))
  return [...values].map(([path, value]) => `${path} goes on to ${shortJson(value)}`)
}
