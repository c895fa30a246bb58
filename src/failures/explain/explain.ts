import { findBase } from '../../search/departures/base.ts'
import { listPlantedBugs } from '../../search/departures/planted-bugs.ts'
import { formatRunName } from '../../search/runs/run-name.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { withEventCounters } from '../../simulator/kernel/activity.ts'
import {
  collectSelectedRules,
  type PlantedBugNote,
} from '../../simulator/node/variants/originals.ts'
import * as is from '../../simulator/options/checks.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { listPlanNodes, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { hasOwnMessage } from '../../simulator/trace/violation-text.ts'
import { fewEntriesMax, type PlanSize } from '../plans/plan-size.ts'
import { listScriptLines, type ScriptLine } from '../plans/script.ts'
import { computeSavedPrefixHashes } from '../replay/failure-record.ts'
import type { Trail } from '../replay/prefix-hashes.ts'
import { selectClearest } from '../shrink/clearest-plan.ts'
import { createRunCache } from '../shrink/run-cache.ts'
import { listShrunkPlans, shrinkOptionsSchema } from '../shrink/shrink.ts'
import type { ShrinkOptions, Shrunk } from '../shrink/shrink-session.ts'
import { findNeededTiming } from '../steps/steering.ts'
import { listFaultEntries } from '../trials/necessity.ts'
import { restrictToProperty, TrialRunner } from '../trials/trial-runner.ts'
import { hasRealCode } from './analysis.ts'
import { sliceObstacles } from './causal-slice.ts'
import type { RecordedEvent } from './causal-trace.ts'
import { type CommandList, listCommands } from './command-lists.ts'
import { formatAnnotatedEvent, formatTimeColumn } from './event-text.ts'
import { describeFaultRate } from './fault-rate.ts'
import { formatFinalStates } from './final-states.ts'
import { renderIntervals } from './history-evidence.ts'
import { investigate } from './investigation.ts'
import { discardOutput } from './output/capture.ts'
import { assignToRows, recordOutput } from './output/step-output.ts'
import { describeExpectation, describeOutcome, formatStack } from './sentences.ts'
import { describeCause } from './states-read.ts'
import type { SourceLocator } from './step-sources.ts'
import type { Row } from './summary/row.ts'
import { createSummary } from './summary/summary.ts'
import type { FailureSummary } from './summary/summary-text.ts'
import { type Brief, createBrief } from './timeline/brief.ts'
import { listEventTexts } from './timeline/event-texts.ts'
import { createSliceTest, hasEffect, type StepGraph } from './timeline/steps.ts'
import { renderDiagram } from './timeline/text-diagram.ts'

/** A minimized counterexample with its causal trace. */
export interface Explanation {
  readonly violation: Violation
  /** The account with which the report opens: a headline, the needed faults, and the steps. */
  readonly overview: FailureSummary
  /** Three sentences: what was expected, what happened, and which faults were necessary. */
  readonly summary: readonly string[]
  /**
   * Lines that show the violation itself: the offending operations as intervals, the user's stack
   * frames of a thrown error, or the rest of a message of several lines.
   */
  readonly evidence: readonly string[]
  /** One line for each of the most involved nodes: its state and pending timers at the failure. */
  readonly finalStates: readonly string[]
  /** Caveats, such as what was left undone for lack of time, as sentences. */
  readonly notes: readonly string[]
  /** The states that the predicate read, if it returned `false` instead of a message. */
  readonly statesRead?: string
  /**
   * The seed that was used instead of the given one because it was smaller at one stage of
   * shrinking, such as `seed 7`; otherwise `null`.
   */
  readonly instead: string | null
  /** The smallest plan (faults, operations and delays) found that fails in the same way. */
  readonly plan: Plan
  /** The plan from which `plan` was shrunk. */
  readonly original: Plan
  /** The trace hash of the plan's run. */
  readonly hash: string
  /** Prefix hashes of the plan's run, used to locate a divergence on replay. */
  readonly trail: Trail
  /** Plan size before shrinking. */
  readonly before: PlanSize
  /** Plan size after shrinking. */
  readonly after: PlanSize
  /** Whether everything in the plan was found to be necessary. */
  readonly minimal: boolean
  /** @internal Whether shrinking has stopped early, before many faults were each shown to be needed. */
  readonly advisesBudget: boolean
  /** @internal See `NeededFaults`. */
  readonly referencedEntries: readonly string[] | null
  /** Number of candidate plans that were run. */
  readonly trials: number
  /** The plan as human-readable lines, with numbered entries such as `fault#2`. */
  readonly script: readonly string[]
  /** @internal */
  readonly scriptLines: readonly ScriptLine[]
  /** The script entries without which the property holds, such as `fault#2`. */
  readonly necessary: readonly string[]
  /** The causal trace: one line for each event that contributes to the failure. */
  readonly story: readonly string[]
  /** The lines of `story` without times, each with its event's index in the run. */
  readonly sentences: readonly { readonly event: number; readonly text: string }[]
  /** @internal The words for the events of real code, which the viewer shows. */
  readonly eventTexts: readonly (readonly [event: number, text: string])[]
  /** Number of events omitted from `story`. */
  readonly omitted: number
  /** The same events as a text space-time diagram. */
  readonly diagram: readonly string[]
  /** The short timeline: the events behind the steps of `overview`, with what they read and sent. */
  readonly brief: Brief
  /** @internal What handlers printed in steps that `overview` leaves out, under a heading. */
  readonly otherOutput?: readonly string[]
  /** @internal The planted bugs of shipped protocols that the run has. */
  readonly plantedBugs?: readonly PlantedBugNote[]
  /** What each database ran. Absent if no node is one. */
  readonly commands?: readonly CommandList[]
}

export interface ExplainOptions extends ShrinkOptions {
  /** Resolves a handler to its source location, for the causal trace. */
  readonly sourceOf?: SourceLocator
  /** Returns a line (from 1) of a source file, to quote the line that threw an error. */
  readonly readLine?: (path: string, line: number) => string | null
  /**
   * Polled during the analysis that follows shrinking. Returning true skips what remains of it, and
   * the explanation says so. Without this option, `stop` ends the search for necessary faults, and
   * the rest does a bounded amount of work.
   */
  readonly stopAnalysis?: () => boolean
  /** @internal Returns the shrunk plan with other descriptions, and the same run. */
  readonly annotatePlan?: (plan: Plan) => Plan
  /** @internal Replaces `stopAnalysis` while the run is sliced. */
  readonly stopSlicing?: () => boolean
  /** @internal The error of an assertion outside the run, whose values the steps may involve. */
  readonly thrown?: unknown
}

/** The characters to spend on a message in the causal trace. */
const storyPayloadLength = 200

/**
 * Shrinks a failing plan and extracts the events that cause the violation.
 * @throws UsageError if the plan does not violate the property.
 * @example
 * const run = simulate(lock, { seed: 7 })
 * const explanation = explain(lock, run.plan, run.violations[0].property)
 * console.log(explanationText(explanation))
 */
export function explain(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: ExplainOptions = {},
): Explanation {
  is.options<ExplainOptions>({
    ...shrinkOptionsSchema,
    sourceOf: is.callback(),
    readLine: is.callback(),
    stopAnalysis: is.callback(),
    annotatePlan: is.callback(),
    stopSlicing: is.callback(),
    thrown: is.anything,
  })(options, 'explain()')
  return withEventCounters(options.vitals, () => {
    const { result, hasPrinted } = discardOutput(() =>
      createExplanation(scenario, plan, property, options),
    )
    const { explanation, rows } = result
    return hasPrinted ? addOutput(scenario, explanation, rows) : explanation
  })
}

/** Adds what handlers print in the explained run to the steps of its summary. */
function addOutput(
  scenario: Scenario,
  explanation: Explanation,
  rows: readonly Row[],
): Explanation {
  const { plan, violation, overview } = explanation
  const restricted = restrictToProperty(selectVariant(scenario, plan), violation.property)
  const shown = rows.flatMap(({ steps }) => steps)
  const output = recordOutput(restricted, plan, shown)
  const printed = assignToRows(output, rows)
  const steps = overview.steps.map((step, index) => ({ ...step, printed: printed[index]! }))
  return { ...explanation, overview: { ...overview, steps }, otherOutput: output.elsewhere }
}

function createExplanation(
  scenario: Scenario,
  plan: Plan,
  property: string,
  options: ExplainOptions,
): { explanation: Explanation; rows: readonly Row[] } {
  const { sourceOf, readLine, stopAnalysis, stopSlicing, annotatePlan, thrown, ...shrinkOptions } =
    options
  const { cache = createRunCache(scenario, property) } = options
  const stop = stopAnalysis ?? (() => false)
  const stopTrials = stopAnalysis ?? options.stop ?? stop
  const createReport = (found: Shrunk) => {
    const shrunk = annotatePlan ? { ...found, plan: annotatePlan(found.plan) } : found
    const [investigation, selectedRules] = collectSelectedRules(() =>
      investigate(scenario, shrunk, {
        sourceOf,
        readLine,
        cache,
        stop,
        stopTrials,
        stopSlicing: stopSlicing ?? stop,
        findBase,
        thrown,
      }),
    )
    const { summary, selection } = createSummary(investigation.analysis, investigation.facts)
    return { shrunk, investigation, selectedRules, overview: summary, selection }
  }
  const reports = new Map<Shrunk, ReturnType<typeof createReport>>()
  const getReport = (found: Shrunk) => getOrCreate(reports, found, () => createReport(found))
  const results = listShrunkPlans(scenario, plan, property, { ...shrinkOptions, cache })
  const countSteps = (found: Shrunk) => getReport(found).overview.steps.length
  const clearest = selectClearest(scenario, results, countSteps, stop)
  const { shrunk, investigation, selectedRules, overview, selection } = getReport(clearest)
  const { run } = shrunk
  const { variant, checked, violation, annotated, analysis, facts, stack, sliceObstacle } =
    investigation
  const { historyEvidence } = facts
  const { graph, findings } = analysis
  const { slice } = findings
  const nodes = listPlanNodes(variant, shrunk.plan)
  const brief = createBrief(analysis, new Set(selection.rows.flatMap(({ steps }) => steps)))
  const shownSteps = brief.steps.map(({ event }) => graph.byEvent.get(event)!)
  const finalStates = formatFinalStates(annotated.nodes, shownSteps, findings)
  const idWidth = Math.max(0, ...finalStates.map(({ id }) => id.length))
  const causalTrace = selectCausalTrace(annotated.events, graph, slice, brief)
  const sentences = causalTrace.map((each) => ({
    event: each.event.index,
    text: formatAnnotatedEvent(each, storyPayloadLength),
  }))
  const times = formatTimeColumn(causalTrace.map(({ event }) => event.at))
  // These only mark lines of the script, so they get the time that is left.
  const timingTrials = new TrialRunner(variant, violation)
  const timing = shrunk.steering
    ? findNeededTiming(variant, shrunk.plan, timingTrials, stopTrials)
    : []
  const needed = listFaultEntries(variant, run.plan).filter((name) => findings.necessary.has(name))
  const scriptLines = listScriptLines(variant, shrunk.plan)
  const commands = annotated.commandLogs.map((log) => listCommands(log, selection, analysis.calls))
  const specs = [...nodes.map((id) => variant.nodes[id]!), ...Object.values(variant.versions)]
  const plantedBugs = listPlantedBugs(specs, selectedRules)
  // The heartbeats and polls of a service are no symptoms.
  const outcome = (findings.isLiveness && analysis.userView) || analysis
  const explanation: Explanation = {
    violation,
    overview,
    summary: [
      describeExpectation(checked, violation),
      describeOutcome(violation, outcome.graph, outcome.findings, historyEvidence, annotated.nodes),
      facts.neededFaults,
    ],
    evidence: [
      ...(historyEvidence.sentence === null ? facts.violation.message.split('\n').slice(1) : []),
      ...renderIntervals(run.history, historyEvidence),
      ...formatStack(stack, readLine),
    ],
    finalStates: finalStates.map(({ id, text }) => `${id.padEnd(idWidth)}  ${text}`),
    notes: [
      ...(violation.hints?.split('\n') ?? []),
      ...describeFaultRate(scenario, shrunk.plan, annotated.run),
      ...(sliceObstacle !== null && !findings.isLiveness && !hasRealCode(analysis)
        ? [`The steps were not reduced to a slice, because ${sliceObstacles[sliceObstacle]}.`]
        : []),
      ...(investigation.hasAllSnapshots
        ? []
        : ['The run is long, so state changes are known only near its faults and its end.']),
    ],
    // `hasOwnMessage` is false if the predicate only returned `false`, with no description.
    ...(!hasOwnMessage(violation) && {
      statesRead: describeCause(variant, shrunk.plan, violation),
    }),
    instead: shrunk.from === plan ? null : formatRunName(shrunk.from.seed),
    plan: shrunk.plan,
    original: shrunk.from,
    hash: run.hash,
    trail: computeSavedPrefixHashes(run.trace!.events),
    before: shrunk.before,
    after: shrunk.after,
    minimal: shrunk.minimal,
    advisesBudget: !shrunk.minimal && needed.length <= fewEntriesMax,
    referencedEntries: investigation.referencedEntries,
    trials: shrunk.trials + investigation.trialCount + timingTrials.count,
    script: scriptLines.map(({ text }) => text),
    scriptLines,
    necessary: [...new Set([...findings.necessary, ...timing])],
    story: sentences.map(({ text }, row) => `${times[row]}  ${text}`),
    sentences,
    eventTexts: listEventTexts(annotated.events),
    omitted: run.trace!.events.length - causalTrace.length,
    diagram: renderDiagram(causalTrace, nodes),
    brief,
    ...(plantedBugs.length > 0 && { plantedBugs }),
    ...(commands.length > 0 && { commands }),
  }
  return { explanation, rows: selection.rows }
}

/**
 * Selects the events of the full trace: the anchors of the short timeline, the faults, the operations,
 * and the causal slice (a minimal set of events that reproduces the violation) or, without one,
 * every event that had an effect or delivered a message.
 */
function selectCausalTrace(
  events: readonly RecordedEvent[],
  graph: StepGraph,
  slice: ReadonlySet<number> | undefined,
  brief: Brief,
): RecordedEvent[] {
  const anchors = brief.steps.filter(({ reasons }) => reasons.some((reason) => reason !== 'fault'))
  const inBrief = new Set(anchors.flatMap((step) => step.events))
  const isInSlice = createSliceTest(graph, slice)
  return events.filter(({ event: { index, kind, at, detail }, scriptEntry }) => {
    if (inBrief.has(index) || scriptEntry !== null || alwaysTracedKinds.has(kind)) return true
    if (kind === 'boot' && (at > 0 || detail === 'added')) return true
    const step = graph.byEvent.get(index)
    if (step === undefined) return false
    return slice === undefined ? hasEffect(step) || step.origin !== undefined : isInSlice(step)
  })
}

const alwaysTracedKinds: ReadonlySet<string> = new Set([
  'fault',
  'crash',
  'heal',
  'invoke',
  'return',
])
