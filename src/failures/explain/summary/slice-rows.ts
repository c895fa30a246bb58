// The rows of a slice: its steps, the crashes and restarts, and the faults that the failure needs.

import { type Analysis, hasRealCode } from '../analysis.ts'
import { truncateLine } from '../event-text.ts'
import { foldSteps, type Line } from '../timeline/lines.ts'
import { listChangedPaths, type Step, WriterIndex } from '../timeline/steps.ts'
import { listCallRows, separateLateReplies } from './call-rows.ts'
import { addFaultRows } from './fault-rows.ts'
import { createTimeoutRow, groupIdleTimeouts } from './idle-timeouts.ts'
import type { Row } from './row.ts'
import { isWorthListing, listStepsUpToFailure, sortRows, unlistedKinds } from './rows.ts'
import { createStepRow } from './step-rows.ts'
import { createWorkRow, groupWorkSeries } from './work-series.ts'

/** More losses are named by their links in the introduction, and in the rows of their senders. */
const lossRowsMax = 4
/** Up to this many steps, a slice is extended so that no value jumps between two rows. */
const continuousStepsMax = 25
/** In a slice of more lines, a series of jobs shares one row. */
const detailedLinesMax = 45

export function listSliceRows(analysis: Analysis): Row[] {
  const { graph, findings, required } = analysis
  const steps = listStepsUpToFailure(analysis)
  const needed = steps.filter((step) => isNeeded(step, analysis))
  const writers = findPreviousWriters(steps)
  const listSender = ({ event: { kind, cause }, origin }: Step) =>
    kind === 'lost' ? [] : [graph.byEvent.get((kind === 'worked' ? cause : origin?.step) ?? -1)]
  const continuous = addCauses(needed, (step) => [
    ...listSender(step),
    ...(writers.get(step) ?? []),
  ])
  const included =
    continuous.size <= continuousStepsMax ? continuous : addCauses(needed, listSender)
  const listed = steps.filter((step) => included.has(step) && !unlistedKinds.has(step.event.kind))
  const lines = foldSteps(graph, listed, required, findings)
  const losses = lines.filter(([step]) => step!.event.kind === 'lost' && !step!.origin?.hitBy)
  const describeGaps = (line: Line) => {
    const isOmitted = (writer: Step | undefined) => writer !== undefined && !included.has(writer)
    const fields = line.flatMap((step) =>
      listChangedPaths(step).filter((_, index) => isOmitted(writers.get(step)![index])),
    )
    const names = truncateLine([...new Set(fields)].join(', '))
    return names === '' ? [] : [`an omitted step changed ${names}`]
  }
  const printed = lines.filter((line) => losses.length <= lossRowsMax || !losses.includes(line))
  if (hasRealCode(analysis))
    return sortRows(addFaultRows(listAsyncRows(printed, analysis, describeGaps), steps, analysis))
  const grouped = printed.length > detailedLinesMax ? groupWorkSeries(printed, analysis) : printed
  const rows = groupIdleTimeouts(grouped, analysis).map((line) => {
    if (line[0]!.event.kind === 'worked') return createWorkRow(line, analysis, describeGaps(line))
    const createRow = lines.includes(line) ? createStepRow : createTimeoutRow
    return createRow(line, analysis, describeGaps(line))
  })
  return sortRows(addFaultRows(rows, steps, analysis))
}

/** As in a folded run, a call shares one row with its reply. */
function listAsyncRows(
  lines: readonly Line[],
  analysis: Analysis,
  describeGaps: (line: Line) => string[],
): Row[] {
  const printed = new Set(lines.flat().map(({ event }) => event.index))
  const isPrinted = ({ call, arrows }: Row) =>
    call === undefined || arrows.some(({ ended }) => ended !== null && printed.has(ended.event))
  const covered = new Set<Step>()
  const calls = listCallRows(analysis, covered).filter(isPrinted)
  const inCalls = new Set(calls.flatMap(({ steps }) => steps))
  const needsRow = (step: Step) =>
    !covered.has(step) &&
    (isWorthListing(step, analysis) || (step.sends.length > 0 && !inCalls.has(step)))
  const others = lines
    .map((line) => line.filter(needsRow))
    .filter(({ length }) => length > 0)
    .map((line) => createStepRow(line, analysis, describeGaps(line)))
  return separateLateReplies(sortRows([...others, ...calls]), analysis).filter(isPrinted)
}

function isNeeded(step: Step, { findings, required }: Analysis): boolean {
  const { index, kind, at } = step.event
  if (findings.slice!.has(index) || kind === 'crash' || (kind === 'boot' && at > 0)) return true
  if (kind === 'lost' && step.origin?.hitBy?.type === 'call') return true
  if (step.scriptEntries.some((entry) => !findings.harmless.has(entry))) return true
  return required.get(step)?.some((reason) => reason !== 'fault') === true
}

/** Returns some steps with their causes, the causes of those, and so on. */
function addCauses(
  steps: readonly Step[],
  listCauses: (step: Step) => (Step | undefined)[],
): Set<Step> {
  const all = new Set(steps)
  for (const step of all) for (const cause of listCauses(step)) if (cause) all.add(cause)
  return all
}

/** For each step, returns the steps that last wrote the fields that it changes. */
function findPreviousWriters(steps: readonly Step[]): Map<Step, (Step | undefined)[]> {
  const index = new WriterIndex()
  const writers = new Map<Step, (Step | undefined)[]>()
  for (const step of steps) {
    writers.set(
      step,
      listChangedPaths(step).map((path) => index.find(step.event.node, path)),
    )
    if (step.event.kind !== 'boot') index.add(step)
  }
  return writers
}
