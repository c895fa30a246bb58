// A node that works off a backlog completes one job after another. In a long slice, such a series
// shares one row, which still has all its changes.

import { equal } from '../../../simulator/data/equal.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import type { Analysis } from '../analysis.ts'
import { formatRoundedTime } from '../event-text.ts'
import type { Line } from '../timeline/lines.ts'
import { formatChanges, isIncrement } from '../timeline/state-text.ts'
import { formatTrigger } from '../timeline/step-text.ts'
import { getDeparture, type Step } from '../timeline/steps.ts'
import type { TextContext } from '../timeline/text-context.ts'
import { mergeLines } from './idle-timeouts.ts'
import type { Row } from './row.ts'
import { createStepRow } from './step-rows.ts'

/** Groups equal jobs that only change their node's state, with no other step of it between them. */
export function groupWorkSeries(lines: readonly Line[], { required }: Analysis): Line[] {
  const isLocalWork = (step: Step) =>
    step.event.kind === 'worked' &&
    [step.sends, step.children, step.timersSet, step.timersCancelled].flat().length === 0 &&
    !getDeparture(step) &&
    !required.has(step)
  const identify = ({ event, source }: Step) =>
    shortJson([event.node, event.detail, source], Infinity)
  return mergeLines(lines, 2, ([step]) => (isLocalWork(step!) ? identify(step!) : null))
}

/** Sums up the counters that every job raises, and gives each other change its time. */
export function createWorkRow(line: Line, analysis: Analysis, remarks: readonly string[]): Row {
  const row = createStepRow(line, analysis, remarks)
  if (line.length === 1) return row
  const [first, last] = [line[0]!, line.at(-1)!]
  const counters = first.changes.flatMap((counter) => {
    const increments = line.map(({ changes }) =>
      changes.find((change) => equal(change.path, counter.path) && isIncrement(change)),
    )
    return increments.includes(undefined) ? [] : { ...counter, after: increments.at(-1)!.after }
  })
  const count = `${line.length} times, until ${formatRoundedTime(last.event.at)}`
  const format = (context: TextContext) => {
    const others = line.flatMap((step) => {
      const changes = step.changes.filter(
        ({ path }) => !counters.some((counter) => equal(counter.path, path)),
      )
      const time = formatRoundedTime(step.event.at)
      return changes.length === 0
        ? []
        : `at ${time} ${formatChanges({ ...step, changes }, context)}`
    })
    const effects = [formatChanges({ ...first, changes: counters }, context), ...others].filter(
      Boolean,
    )
    const head = `${formatTrigger(first, context.messageLength, context)} (${[count, ...remarks].join('; ')})`
    return { head, details: effects, label: `works ${count}` }
  }
  return { ...row, format }
}
