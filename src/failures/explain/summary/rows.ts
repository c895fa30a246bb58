// Lists all candidates for the summary of a failure, in the order of the run.

import { countBy, partitionPoint } from '../../../simulator/data/collections.ts'
import { getDisconnectReason } from '../../../simulator/node/connection.ts'
import type { Analysis } from '../analysis.ts'
import { omitEvents } from '../operation-carriers.ts'
import { listDistinctRecipients } from '../timeline/lines.ts'
import { isRoutine, type Step } from '../timeline/steps.ts'
import { listCallRows } from './call-rows.ts'
import { addFaultRows } from './fault-rows.ts'
import { attachOperations, listOperationRows } from './operation-rows.ts'
import type { Row } from './row.ts'
import { createStepRow } from './step-rows.ts'

/** Faults have rows of their own, and the violation is the headline. */
export const unlistedKinds: ReadonlySet<string> = new Set([
  'fault',
  'fault-end',
  'heal',
  'held',
  'violation',
])

/** Lists the run up to its violation. Only the equal steps of one broadcast share a row. */
export function listUnfoldedRows(analysis: Analysis): Row[] {
  const lines = analysis.lines.flatMap((line) =>
    listDistinctRecipients(line).length > 1 ? [line] : line.map((step) => [step]),
  )
  const covered = new Set<Step>()
  const operations = listOperationRows(analysis, covered)
  const calls = listCallRows(analysis, covered)
  const listed = lines.filter(([step]) => !covered.has(step!) && isWorthListing(step!, analysis))
  const listedSteps = new Set(listed.flat())
  const stepsAndCalls = [
    ...listed.map((line) => createStepRow(line, analysis, listRemarks(line[0]!, analysis))),
    ...calls,
  ]
  // The steps of a client that gets one-way messages show its operations already.
  const unshown = operations.filter(
    ({ steps, operation }) =>
      analysis.carriers.has(operation!.index) || !steps.every((step) => listedSteps.has(step)),
  )
  const others = [
    ...attachOperations(stepsAndCalls, unshown, analysis),
    ...listNoticeRows(analysis),
  ]
  const steps = listStepsUpToFailure(analysis)
  const end = steps.at(-1)!.event
  const rows = sortRows(addFaultRows(others, steps, analysis))
  return rows.filter(({ at, event }) => at <= end.at && event <= end.index)
}

/** The bytes of a late body do not say to which request they belong. */
function listRemarks({ event }: Step, { calls }: Analysis): string[] {
  return calls
    .filter(({ request }) => request.bodyHeldFor && request.completedIn === event.index)
    .map(({ name, nth }) => `the late body of ${name} #${nth}`)
}

export function sortRows(rows: readonly Row[]): Row[] {
  return rows.toSorted((a, b) => a.at - b.at || a.event - b.event)
}

/** A history is checked at the end of a run, which may go on long after the conflict. */
export function listStepsUpToFailure({
  graph: { steps },
  required,
  findings,
}: Analysis): readonly Step[] {
  if (findings.offendingOperations.length === 0) return steps
  const last = steps.findLastIndex(
    (step) => required.get(step)?.includes('operation') || findings.slice?.has(step.event.index),
  )
  return steps.slice(0, last + 1)
}

/** Real code that merely resumes to make a call needs no row besides that of the call. */
export function isWorthListing(
  step: Step,
  { required, findings, impliedEvents }: Analysis,
): boolean {
  const own = omitEvents(step, impliedEvents)
  const { event, description, changes, children, sends } = own
  const isStart = event.kind === 'boot' && event.at === 0
  const isFailing = required.get(step)?.includes('violation') === true
  if (unlistedKinds.has(event.kind)) return false
  if (isFailing && findings.thrownBy) return true
  if (isRoutine(own)) return false
  if (description === undefined) return !isStart || isFailing || sends.length > 0
  // The calls report lost data, and other packets of a connection that has ended do not matter.
  if (event.kind === 'lost' && step.origin?.to === null) return step.origin.hitBy !== undefined
  if (description.isAnomaly || description.isIo) return true
  if (description.hasStatements && !isFailing) return true
  if (changes.length + children.length + (description.localEffects?.length ?? 0) > 0) return true
  if (event.kind === 'deliver') return getDisconnectReason(event.detail) === null
  if (event.kind !== 'timeout' && !isStart) return true
  if (sends.length > 0) return sends.some(({ to, call }) => to !== null && call === 0)
  // A timer may have changed a variable, unless it is one of Node.js or only led to the assertion.
  return !isStart && !isFailing && step.source !== null
}

/** Lists expired keys, rollbacks, and the timers that a node cancelled or let lapse. */
function listNoticeRows({ nodes, graph: { steps } }: Analysis): Row[] {
  const running = new Set(nodes.flatMap(({ handles }) => handles?.timers ?? []))
  const ended = countBy(
    nodes.flatMap(({ handles }) => handles?.endedTimers ?? []),
    ({ text }) => text,
  )
  return nodes.flatMap(({ id, notices, handles }) => {
    const lapsed = (handles?.endedTimers ?? [])
      .filter(({ text }) => running.has(text) && ended.get(text) === 1)
      .map(({ at, text }) => ({
        at,
        text: `${text} fires and is not set again; another node has it pending`,
      }))
    return [...notices, ...lapsed].map(({ at, text }): Row => {
      const position = partitionPoint(steps, ({ event }) => event.at <= at)
      return {
        kind: 'step',
        event: steps[Math.max(0, position - 1)]!.event.index,
        at,
        node: id,
        source: null,
        isFault: false,
        arrows: [],
        steps: [],
        contents: text,
        format: () => ({ head: `${id}: ${text}`, details: [], label: text }),
      }
    })
  })
}
