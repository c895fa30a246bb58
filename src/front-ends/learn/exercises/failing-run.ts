import { createSummaryDiagram } from '../../../failures/diagram/summary-diagram.ts'
import { annotateRun } from '../../../failures/explain/annotator.ts'
import type { RecordedEvent } from '../../../failures/explain/causal-trace.ts'
import { investigate } from '../../../failures/explain/investigation.ts'
import { assignToRows } from '../../../failures/explain/output/step-output.ts'
import {
  captionStyle,
  createSummary,
  reportStyle,
} from '../../../failures/explain/summary/summary.ts'
import { formatSummaryBody } from '../../../failures/explain/summary/summary-text.ts'
import type { Step } from '../../../failures/explain/timeline/steps.ts'
import { shrink } from '../../../failures/shrink/shrink.ts'
import { restrictToProperty } from '../../../failures/trials/trial-runner.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import { withEventCounters } from '../../../simulator/kernel/activity.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Property } from '../../../simulator/properties/property.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { scriptPropertyName } from '../../../simulator/simulation/reactions/script.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { formatMessageSuffix } from '../../../simulator/trace/violation-text.ts'
import {
  describeCaughtException,
  describeHandlerError,
  forgetExceptions,
  hasEscapedException,
} from './answer-errors.ts'
import { findAnswerLocation } from './answer-locations.ts'
import { recordAnswerOutput } from './answer-output.ts'
import { recordFrames } from './cluster-frames.ts'
import type { Grading, ShownRun, Verdict } from './exercise.ts'
import { shrinkLabRun } from './lab-shrinking.ts'
import { findMistake, isHandled } from './mistake.ts'
import { foldRepeatedSteps } from './repeated-steps.ts'
import { formatTrace, isAnswerStep, isSignificant, maxLines, selectEvents } from './trace-text.ts'

/** A longer run is reduced to the answer's steps and those with an effect, or else to a summary. */
const maxShownEvents = 16
/** A slice is shown whole but for its long series, and any other run as far as it fits a screen. */
const feedbackStyle = {
  ...reportStyle,
  runDetail: captionStyle.runDetail,
  foldsSeries: true,
}
/** A lab's runs are long, so it spends only this share of the effort. */
const labEffortShare = 0.05

/**
 * Shrinks a failing run, selects about a screenful of it and describes the violation. In the result,
 * `story` is the trace as lines of text, and `mistake` the message of `rule`, if it marks a step.
 */
export function explainFailure(
  [world, scenario]: readonly [string, Scenario],
  plan: Plan,
  property: string,
  { effort, part }: Grading,
  {
    shrinks = true,
    rule,
  }: { readonly shrinks?: boolean; readonly rule?: Property | undefined } = {},
): { readonly run: ShownRun; readonly reason: string; readonly mistake?: string | undefined } {
  const singleProperty = restrictToProperty(scenario, property)
  if (effort === 0) {
    const [violation] = simulate(singleProperty, { plan }).violations
    const printed = recordAnswerOutput(singleProperty, plan, []).lines
    return {
      run: { world, plan, property, story: [], diagram: [], printed },
      reason: describeReason(singleProperty, plan, violation!),
    }
  }
  const isLab = part !== undefined
  // Each run leaves its number of events there.
  const counters = new Int32Array(2)
  const createLimit = () => {
    let spent = 0
    return () => {
      spent += counters[0]!
      return spent > (isLab ? labEffortShare * effort : effort)
    }
  }
  const shrinkRun = isLab ? shrinkLabRun : shrink
  const shrunk = withEventCounters(counters, () =>
    shrinkRun(scenario, plan, property, { stop: shrinks ? createLimit() : () => true }),
  )
  const run = { world, plan: shrunk.plan, property }
  const reason = describeReason(singleProperty, shrunk.plan, shrunk.run.violations[0]!)
  // Only the course's site draws a run, and it has no labs.
  const addFrames = (shown: ShownRun): ShownRun =>
    isLab ? shown : { ...shown, frames: recordFrames(singleProperty, shown.plan, shown.drawing!) }
  const mistake = rule && findMistake(singleProperty, shrunk.plan, rule)
  // If something never happens, no slice says which steps matter, so more of them are shown.
  const isLiveness = singleProperty.holds[0]?.type === 'eventually'
  const showSteps = (eventsMax: number) => {
    const annotated = annotateRun(singleProperty, shrunk.plan, { locateSource: findAnswerLocation })
    const all = selectEvents(annotated.events, reason)
    // The answer's mistake may be that it does nothing.
    const isNeeded = (event: RecordedEvent) =>
      isSignificant(event) || event.sends.length > 0 || isAnswerStep(event)
    const needed = all.length <= maxShownEvents ? all : all.filter(isNeeded)
    const folds = eventsMax > maxShownEvents && needed.length > maxShownEvents
    const selected = folds
      ? foldRepeatedSteps(needed, annotated, eventsMax, mistake?.event)
      : needed
    if (selected.length > eventsMax) return null
    // A start that does nothing else is shown if it prints.
    const starts = annotated.events.filter(
      ({ event }) =>
        event.kind === 'boot' && !selected.some((each) => each.event.index === event.index),
    )
    const output = recordAnswerOutput(singleProperty, shrunk.plan, [...starts, ...selected])
    const printing = starts.filter(({ event }) => output.byStep.has(event.index))
    const events = sortBy([...printing, ...selected], ({ event }) => event.index)
    const trace = formatTrace(events, annotated, output, mistake)
    return { run: addFrames({ ...run, ...trace }), reason, mistake: mistake?.text }
  }
  const whole = isLab ? null : showSteps(isLiveness ? maxLines : maxShownEvents)
  if (whole !== null) return whole
  const stopTrials = createLimit()
  const { analysis, facts, annotated } = investigate(scenario, shrunk, {
    sourceOf: findAnswerLocation,
    stop: () => false,
    stopTrials,
    stopSlicing: isLab ? () => true : stopTrials,
  })
  const { rowsMax } = analysis.findings.slice ? reportStyle : captionStyle
  const since = findCaseStart(analysis.graph.steps)
  const { summary, selection } = createSummary(analysis, facts, {
    ...feedbackStyle,
    rowsMax,
    since,
  })
  const marked = selection.rows.findIndex((row) =>
    row.steps.some(({ event }) => event.index === mistake?.event),
  )
  const withMistake = mistake && marked < 0 ? showSteps(maxLines) : null
  if (withMistake !== null) return withMistake
  const shown = selection.rows.flatMap((row) => row.steps)
  const output = recordAnswerOutput(singleProperty, shrunk.plan, shown)
  const printed = assignToRows(output, selection.rows)
  const steps = summary.steps.map((step, index) => ({
    ...step,
    printed: printed[index]!,
    ...(index === marked && { departure: mistake!.text }),
  }))
  const story = formatSummaryBody({ ...summary, steps })
  if (steps.length === 0) story.push('  No step leads to this failure.')
  story.push(...output.elsewhere.map((line) => `  ${line}`))
  const nodes = annotated.nodes.map(({ id }) => id)
  const drawing = createSummaryDiagram(steps, annotated.run.trace!.events, nodes)
  return {
    run: addFrames({ ...run, story, diagram: [], drawing, printed: output.lines }),
    // The summary lists the operations, so the checker's own list would repeat them.
    reason: facts.historyEvidence.conflict
      ? describeViolation({ ...facts.violation, message: facts.message })
      : reason,
    mistake: marked < 0 ? undefined : mistake!.text,
  }
}

/**
 * A test of a single node may run many cases, and wipe the node between them. Returns when it last
 * started with an empty disk, since nothing earlier bears on what it did.
 */
function findCaseStart(steps: readonly Step[]): Micros {
  const tested = new Set(
    steps.filter(({ source }) => source !== null).map(({ event }) => event.node),
  )
  const events = steps.map(({ event }) => event).filter(({ node }) => tested.has(node))
  const wipe = events.findLastIndex(({ kind, detail }) => kind === 'crash' && detail === true)
  if (tested.size !== 1 || wipe < 0) return 0
  return events.slice(wipe).find(({ kind }) => kind === 'boot')?.at ?? 0
}

/** Describes the violation of a plan. If the answer has thrown, another run finds out where. */
function describeReason(scenario: Scenario, plan: Plan, violation: Violation): string {
  const isException = violation.property === noCrash.name
  if (!isException && !hasEscapedException()) return describeViolation(violation)
  forgetExceptions()
  const { events } = annotateRun(scenario, plan, {
    locateSource: findAnswerLocation,
    snapshotsAfter: new Set(),
  })
  if (!isException)
    return `${describeViolation(violation)} ${describeCaughtException() ?? ''}`.trim()
  const step = events.findLast(({ event }) => event.node === violation.node && isHandled(event))
  return describeHandlerError(violation, step?.source ?? null)
}

export function describeViolation(violation: Violation): string {
  const { property, message } = violation
  // The built-in property that a throwing handler violates.
  if (property === noCrash.name) return describeHandlerError(violation, null)
  // A script says in its own words what it expected.
  if (property === scriptPropertyName) return message.replace(/\.?$/, '.')
  return `'${property}' does not hold${formatMessageSuffix({ property, message }).replace(/\.$/, '')}.`
}

/** A failing verdict without a run. */
export function createFailure(found: string): Verdict {
  return { passed: false, found, run: null }
}
