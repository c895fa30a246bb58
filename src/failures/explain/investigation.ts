// Reruns a failing plan in several ways, to gather all that its reports say.

import type { BaseFinder } from '../../search/departures/base.ts'
import type { Operation } from '../../simulator/checkers/history.ts'
import { sortBy } from '../../simulator/data/collections.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { withoutHints } from '../../simulator/simulation/properties/violation.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { abbreviate } from '../../simulator/trace/abbreviate.ts'
import { findThrowingFrame } from '../../simulator/trace/violation-text.ts'
import { noteRun } from '../replay/run-credentials.ts'
import type { RunCache } from '../shrink/run-cache.ts'
import type { Shrunk } from '../shrink/shrink-session.ts'
import { classifyEntries } from '../steps/steering.ts'
import { computeEventLimit, restrictToProperty, TrialRunner } from '../trials/trial-runner.ts'
import { type Analysis, analyze, type Baseline, hasRealCode } from './analysis.ts'
import { annotateRun } from './annotator.ts'
import { computeCausalSlice, type SliceObstacle } from './causal-slice.ts'
import type { AnnotatedRun } from './causal-trace.ts'
import { findHandlerReads, findPropertyReads } from './field-reads.ts'
import { findHistoryEvidence } from './history-evidence.ts'
import { describeNeededFaults, describeUnusualTimers } from './needed-faults.ts'
import { listEnclosingPaths } from './read-tracker.ts'
import { findGroups } from './services/groups.ts'
import { recordReplicas } from './services/replica-recorder.ts'
import { createUserView } from './services/user-view.ts'
import { chooseSnapshots } from './snapshot-window.ts'
import type { SourceLocator } from './step-sources.ts'
import { describeFailure } from './summary/headline.ts'
import type { FailureFacts } from './summary/summary.ts'
import type { Findings } from './timeline/anchors.ts'
import { findNamedValues } from './timeline/named-values.ts'
import { buildSteps, type StepGraph } from './timeline/steps.ts'
import { findSubject } from './timeline/subject.ts'

export interface InvestigationOptions {
  readonly sourceOf?: SourceLocator | undefined
  readonly readLine?: ((path: string, line: number) => string | null) | undefined
  readonly cache?: RunCache | undefined
  /** Returning true skips the reruns that remain. */
  readonly stop: () => boolean
  /** Ends the search for necessary faults. */
  readonly stopTrials: () => boolean
  /** Ends the search for necessary events. The default is `stop`. */
  readonly stopSlicing?: () => boolean
  /** If given, the steps that differ from those of their bases are marked. */
  readonly findBase?: BaseFinder
  /** The error of an assertion outside the run, whose values the steps may involve. */
  readonly thrown?: unknown
}

export interface Investigation {
  /** See `NeededFaults`. */
  readonly referencedEntries: readonly string[] | null
  /** The scenario with the parameter values that the plan drew. */
  readonly variant: Scenario
  /** The violated property; `undefined` for a thrown error. */
  readonly checked: Property | undefined
  readonly violation: Violation
  readonly stack: string | undefined
  readonly annotated: AnnotatedRun
  readonly analysis: Analysis
  readonly facts: FailureFacts
  readonly sliceObstacle: SliceObstacle | null
  readonly trialCount: number
  /** False if state changes are known only near the faults and the end. */
  readonly hasAllSnapshots: boolean
}

/** Tracking reads slows a run down about tenfold, so it is skipped above this many events. */
const trackedRunLengthMax = 20_000

const noBaseline: Baseline = { calls: [], endedAt: 0 }

/** Investigates the result of shrinking: a plan, and its recorded run. */
export function investigate(
  scenario: Scenario,
  { plan, run, steering }: Pick<Shrunk, 'plan' | 'run' | 'steering'>,
  options: InvestigationOptions,
): Investigation {
  const { sourceOf, readLine, cache, stop, stopTrials, stopSlicing = stop } = options
  const violation = run.violations[0]!
  const variant = selectVariant(scenario, plan)
  const restricted = restrictToProperty(variant, violation.property)
  const [checked] = restricted.holds.filter(({ name }) => name !== noCrash.name)
  const events = [...run.trace!.events]
  noteRun(variant, run)

  // The analyses, from the most informative for its cost to the least.
  const isTracked = events.length <= trackedRunLengthMax
  const handlerReads = isTracked ? findHandlerReads(restricted, run, { stop }) : new Map()
  const propertyReads = findPropertyReads(restricted, run, { stop })
  const createTrials = (eventLimit?: number) =>
    new TrialRunner(variant, violation, eventLimit).useCache(cache)
  // A limit that followed the last failing trial would grow with each fault that had hidden traffic.
  const trials = createTrials(computeEventLimit(run))
  const necessity = classifyEntries(variant, plan, steering, trials, stopTrials)
  const readPaths = propertyReads.last.get(violation.node ?? '')?.keys() ?? []
  const readFields = [...new Set([...readPaths].map((path) => listEnclosingPaths(path).at(-1)!))]
  const sliceOptions = { stop: stopSlicing, readFields }
  const sliced = computeCausalSlice(restricted, plan, events, violation, sliceOptions)
  const slice = typeof sliced === 'string' ? undefined : sliced
  // The events after which to snapshot the state; `undefined` if all are affordable.
  const snapshotsAfter = chooseSnapshots(run, events, slice ?? [])
  const annotated = annotateRun(restricted, plan, {
    locateSource: sourceOf,
    snapshotsAfter,
    hash: run.hash,
    findBase: options.findBase,
  })

  // A hint is about the whole run, so its words must not select steps.
  const described = withoutHints(violation)
  const historyEvidence = findHistoryEvidence(
    checked,
    run.history,
    described.message,
    annotated.thrown,
  )
  const buildGraph = (isWhole: boolean) =>
    buildSteps(annotated.events, handlerReads, plan.network?.latency, isWhole)
  // A linearizability message consists of operations, which the timeline shows anyway.
  const message = historyEvidence.sentence === null ? described.message : ''
  const offendingOperations = [...historyEvidence.operations.keys()]
  const offending = offendingOperations.map((index) => run.history[index]!)
  const findFacts = ({ steps }: StepGraph): Findings => {
    const subject = findSubject(steps, message, offending)
    return {
      values: findNamedValues(
        steps,
        message || formatWrittenValue(offending),
        annotated.thrown ?? options.thrown,
        subject,
      ),
      subject,
      isLiveness: checked?.type === 'eventually',
      thrownBy: violation.thrownBy,
      history: run.history,
      offendingOperations,
      citedOperations: historyEvidence.cited,
      necessary: necessity.necessary,
      harmless: necessity.harmless,
      slice,
      propertyReads,
    }
  }
  const hasBaseline = annotated.calls.length > 0 && !stop()
  const baseline = hasBaseline ? runWithoutFaults(createTrials(), run) : noBaseline
  const graph = buildGraph(false)
  const whole = analyze(graph, findFacts(graph), annotated, baseline)
  const replicas = hasRealCode(whole) ? new Map() : recordReplicas(restricted, annotated, options)
  const groups = findGroups(annotated, replicas, checked, propertyReads)
  const derivations = { buildWholeGraph: () => buildGraph(true), findFacts }
  const userView =
    groups.length > 0 && createUserView(whole, groups, annotated, replicas, derivations)
  const analysis = userView ? { ...whole, userView } : whole
  // Only the annotated run knows the `await`s through which a Node.js program's error passed.
  const stack = annotated.run.violations[0]?.stack ?? violation.stack
  const frame = findThrowingFrame(stack)
  const code = (frame && readLine?.(frame.path, frame.line)?.trim()) || null
  const needed = describeNeededFaults(variant, plan, analysis, necessity)
  const facts = {
    violation: described,
    ...describeFailure(
      { ...described, ...(stack && { stack }) },
      userView || whole,
      historyEvidence,
      code,
    ),
    source: frame?.location ?? null,
    thrown: annotated.thrown,
    historyEvidence,
    neededFaults: needed.text + describeUnusualTimers(analysis),
    shorteningLosses: necessity.shorteningLosses,
  }
  return {
    referencedEntries: needed.referenced,
    variant,
    checked,
    violation,
    stack,
    annotated,
    analysis,
    facts,
    sliceObstacle: typeof sliced === 'string' ? sliced : null,
    trialCount: trials.count,
    hasAllSnapshots: snapshotsAfter === undefined,
  }
}

/** Returns the value of the last of some operations that writes one, as text. */
function formatWrittenValue(operations: readonly Operation[]): string {
  const values = sortBy(operations, ({ invoked }) => invoked).map(
    ({ input }) => (input as { value?: unknown } | null)?.value,
  )
  return abbreviate(values.findLast((value) => value !== undefined) ?? '', 100)
}

function runWithoutFaults(trials: TrialRunner, { plan }: Run): Baseline {
  if (plan.faults.length + plan.conditions.length === 0) return noBaseline
  const run = trials.simulate({ ...plan, faults: [], conditions: [] }, { recordCalls: true })
  return run?.violations.length === 0 ? { calls: run.calls!, endedAt: run.endedAt } : noBaseline
}
