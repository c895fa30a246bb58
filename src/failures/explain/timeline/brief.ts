// Builds the short timeline of a failure: the steps behind the rows of its summary, one by one.

import { sumBy } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Analysis } from '../analysis.ts'
import {
  alignRight,
  formatFunctions,
  formatRoundedTime,
  joinClauses,
  shortenSource,
  truncateLine,
} from '../event-text.ts'
import type { Findings, StepReason } from './anchors.ts'
import { type Line, listDistinctRecipients } from './lines.ts'
import { formatLine, formatTrigger } from './step-text.ts'
import { createSliceTest, isFaultStep, isFaulty, type Step } from './steps.ts'
import { createTextContext, type Detail, type TextContext } from './text-context.ts'
import { renderDiagram } from './text-diagram.ts'

/** One line of the short timeline. */
export interface BriefStep {
  /** The index of its first event in the run. */
  readonly event: number
  /** The indexes of all events that it covers. */
  readonly events: readonly number[]
  /** Virtual time in µs. */
  readonly at: Micros
  readonly node: string | null
  /** The line, without its time. */
  readonly text: string
  /** What triggered the step, in a few words. */
  readonly label: string
  /** The location of the code that ran, such as `lock.ts:12`, if it is known. */
  readonly source: string | null
  /** Why the timeline has it; empty if it is context. */
  readonly reasons: readonly StepReason[]
  /** The entries of the plan (the run's inputs) that caused or delayed it, such as `fault#2`. */
  readonly entries: readonly string[]
}

/** The short timeline of a failure. */
export interface Brief {
  /** One line per step, with its time. */
  readonly story: readonly string[]
  /** The same lines as data. */
  readonly steps: readonly BriefStep[]
  readonly diagram: readonly string[]
  /** Number of events that the lines cover. */
  readonly events: number
  /** Number of lines that were left out. */
  readonly omitted: number
  /** The values that the failure names, which the steps with the reason `value` involve. */
  readonly values: readonly string[]
  /** The entries of the plan's listing (its script) that the lines refer to, such as `fault#2`. */
  readonly parts: readonly string[]
}

const detail: Detail = { messageLength: 180, valueLength: 80, changesMax: 8, sentLength: 100 }

/** @param selected The steps of the summary's rows. */
export function createBrief(analysis: Analysis, selected: ReadonlySet<Step>): Brief {
  const { graph, findings, nodes, required, lines: all } = analysis
  // The summary may show only a part of what happened in an event.
  const events = new Set([...selected].map(({ event }) => event.index))
  const lines = all.filter((line) =>
    line.some((step) => events.has(step.event.index) || required.has(step)),
  )
  const shown = new Map(lines.flat().map((step) => [step, undefined]))
  const context = createTextContext(analysis, shown, detail)
  const isInSlice = createSliceTest(graph, findings.slice)
  const causes = lines.filter((line) => line.some(isInSlice))
  const steps = lines.map((line): BriefStep => {
    const { event, source } = line[0]!
    const reasons = [
      ...new Set(line.flatMap((step) => required.get(step) ?? findReason(step, findings))),
    ]
    // A mark on most lines would single out nothing.
    if (reasons.length === 0 && causes.includes(line) && causes.length <= lines.length / 2)
      reasons.push('cause')
    const entries = [...new Set(line.flatMap(({ scriptEntries }) => scriptEntries))]
    const parts = line.flatMap((step) => [
      step.event,
      ...(step.fault ? [step.fault] : []),
      ...step.children,
    ])
    return {
      event: event.index,
      events: parts.map(({ index }) => index),
      at: event.at,
      node: event.node,
      text: formatWithEntries(line, entries, context),
      label: truncateLine(formatTrigger(line[0]!, 40), 100),
      source,
      reasons,
      entries,
    }
  })
  const times = alignRight(steps.map(({ at }) => formatRoundedTime(at)))
  return {
    story: steps.map(({ text }, row) => `${times[row]}  ${text}`),
    steps,
    diagram: renderDiagram(
      lines.flatMap(listDistinctRecipients),
      nodes.map(({ id }) => id),
    ),
    events: sumBy(steps, ({ events }) => events.length),
    omitted: all.length - lines.length,
    values: [...findings.values.keys()],
    parts: steps.flatMap(({ entries }) => entries),
  }
}

/** Says why a step that is not required matters. */
function findReason(step: Step, { values, harmless }: Findings): StepReason[] {
  if (isFaulty(step, harmless) || step.event.kind === 'fault-end') return ['fault']
  return [...values.values()].some((mentions) => mentions.includes(step)) ? ['value'] : []
}

function formatWithEntries(line: Line, entries: readonly string[], context: TextContext): string {
  const [step] = line as [Step]
  const names =
    entries.length > 4 ? `${entries[0]} and ${entries.length - 1} more` : entries.join(' ')
  const remarks = isFaultStep(step) || names === '' ? [] : [`by ${names}`]
  if (step.functions !== undefined) remarks.push(formatFunctions(step.functions))
  else if (step.source !== null)
    remarks.push(step.description?.source ?? shortenSource(step.source))
  const { head, details } = formatLine(line, context, { remarks, listsCalls: true })
  const text = joinClauses([head, ...details])
  return isFaultStep(step) ? `${names || 'fault'}: ${text}` : text
}
