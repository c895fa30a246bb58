import { basename } from 'node:path'
import {
  type ExplainedAssertion,
  explainAssertion,
} from '../../../failures/explain/explain-assertion.ts'
import { formatInputs, listSections } from '../../../failures/explain/explanation-text.ts'
import { formatSummaryBody } from '../../../failures/explain/summary/summary-text.ts'
import { listScriptLines } from '../../../failures/plans/script.ts'
import { type FailureRecord, failureFormat } from '../../../failures/replay/failure-record.ts'
import { summarizeMessage } from '../../../failures/replay/message-summary.ts'
import { fitsScenario } from '../../../failures/replay/original-plan.ts'
import { restrictToProperty } from '../../../failures/trials/trial-runner.ts'
import { withRegion } from '../../../platform/corpus/region/region.ts'
import { replaySavedFailures } from '../../../platform/corpus/replay-selected.ts'
import { locateSteps } from '../../../platform/runner/debugger/step-methods.ts'
import { createSourceLocator } from '../../../platform/runner/loader/function-locations.ts'
import type { FailureOrigin } from '../../../platform/runner/reports/ending-text.ts'
import { escapeForTerminal } from '../../../simulator/data/format.ts'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { getErrorMessage } from '../../../simulator/kernel/errors.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { contradictsFixedParameters } from '../../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { selectSavedFailures } from '../corpus-selection.ts'
import { FailurePublisher } from '../failure-publisher.ts'
import { reportDiagnostics } from '../report-diagnostics.ts'
import { describeSavedOrigin, formatReport } from '../report-ending.ts'
import { getTokenCorpus } from '../scenario-test.ts'
import { readRequestedStep } from '../step-debugging.ts'
import type { AssertionOwner } from './assertion-owner.ts'
import { type CheckContext, findFailure, type PlanResults } from './plan-runs.ts'
import { describeOutdatedOperations } from './search-scope.ts'

/** Announces the failure of an assertion before it is shrunk, and saves it in `folder`, if any. */
export function announceAssertionFailure(
  context: CheckContext,
  plan: Plan,
  { cause, found, folder }: { cause: unknown; found: FailureOrigin; folder: string | undefined },
): FailurePublisher {
  const { scenario, options } = context
  const fails = (each: Plan) => findFailure(context, each) !== null
  const publisher = new FailurePublisher(scenario, undefined, fails)
  const run = publisher.loopLimit.calibrate(() => simulate(scenario, { plan, record: true }))
  publisher.filter.learnFromRun(scenario, run)
  publisher.filter.learn(cause)
  const corpus = typeof options.assert === 'function' ? folder : undefined
  const record = createFailureRecord(context, plan, cause)
  publisher.announce({ record, message: getErrorMessage(cause) }, found, corpus)
  return publisher
}

/** Explains and saves the failure of an assertion that no property expresses. */
export function explainAssertionFailure(
  context: CheckContext,
  { counterexample, errorInstance: cause }: PlanResults,
  found: FailureOrigin,
  publisher: FailurePublisher,
): Error {
  const record = createFailureRecord(context, counterexample![0], cause)
  return createAssertionError(context, publisher, record, { cause, found })
}

/** @throws Error if a plan that was saved for this `assert` function still fails it. */
export function replayAssertionFailures(context: CheckContext): void {
  const { scenario, call, options, owner } = context
  const { saved } = selectSavedFailures(scenario, call.location, options.corpus)
  const failures = saved.flatMap((selected) => {
    const { failure, isCertain, isRequested } = selected
    if (!failure.failsAssertion) return []
    if (!isRequested && contradictsFixedParameters(scenario, failure.plan)) return []
    const isOwn = isRequested || failure.testCall === call.name
    const relation = isOwn ? 'own' : owner!.classify(failure)
    if (relation === 'other') return []
    const isNamed = relation === 'own' && failure.assertion !== undefined
    if (!isCertain && !(isNamed ? fitsScenario : hasSameRun)(scenario, failure)) return []
    return { ...selected, relation, role: isRequested ? 'requested' : 'own' } as const
  })
  const causes = new Map<Run, unknown>()
  const executeTest = (plan: Plan) => runAssertion(context, plan, causes)
  const notes: Diagnostic[] = []
  for (const replayed of replaySavedFailures(scenario, failures, { executeTest })) {
    if ('error' in replayed) throw replayed.error
    if (replayed.status !== 'replayed') continue
    const { selected, result, note, region } = replayed
    const { path, failure, relation } = selected
    notes.push(...replayed.diagnostics)
    if (!causes.has(result.run)) continue
    const cause = causes.get(result.run)
    const isSame = summarizeMessage(getErrorMessage(cause)).messageDigest === failure.messageDigest
    if (relation === 'unknown' || (relation === 'heir' && !isSame)) {
      notes.push(describeOrphan(path!, failure, owner!))
      continue
    }
    const outdated =
      path === undefined ? [] : describeOutdatedOperations(options.plan, failure.plan, path)
    const found = describeSavedOrigin(selected, note, ...outdated)
    const { plan } = result.run
    throw withRegion(region, () => {
      const folder = getTokenCorpus(call)
      const publisher = announceAssertionFailure(context, plan, { cause, found, folder })
      const record = createFailureRecord(context, plan, cause)
      return createAssertionError(context, publisher, record, { cause, found, isSaved: !!path })
    })
  }
  if (notes.length > 0) reportDiagnostics(scenario, notes)
}

/** Returns a run that is judged by the assertion alone, and adds what that throws to `causes`. */
function runAssertion(context: CheckContext, plan: Plan, causes: Map<Run, unknown>): Run {
  const run = simulate(context.scenario, { plan })
  const failed = findFailure(context, plan)
  if (failed === null) return { ...run, verdict: 'passed', violations: [] }
  const message = getErrorMessage(failed.cause)
  const violation = {
    property: noCrash.name,
    node: null,
    at: run.endedAt,
    event: run.events,
    message,
  }
  const failing: Run = { ...run, verdict: 'violated', violations: [violation] }
  causes.set(failing, failed.cause)
  return failing
}

function describeOrphan(path: string, failure: FailureRecord, owner: AssertionOwner): Diagnostic {
  const test = [failure.testPath, failure.testTitle].filter(Boolean).join(' > ')
  return {
    code: 'orphaned-failure',
    subject: basename(path, '.json'),
    message: `the saved failure ${path} fails this assertion, but was saved for one of ${escapeForTerminal(test)}, which has been renamed, moved or changed. If it is this one, replace these fields in the file: ${JSON.stringify(owner.source).slice(1, -1)}`,
  }
}

/** Recognizes the failure of a scenario whose file has moved. */
function hasSameRun(scenario: Scenario, failure: FailureRecord): boolean {
  return fitsScenario(scenario, failure) && computeHash(scenario, failure.plan) === failure.hash
}

function createAssertionError(
  { scenario, call, options, owner }: CheckContext,
  publisher: FailurePublisher,
  record: FailureRecord,
  { cause, found, isSaved }: { cause: unknown; found: FailureOrigin; isSaved?: boolean },
): Error {
  const { filter } = publisher
  const page = filter.collect(() => explain(scenario, record.plan, cause))
  filter.learn(cause)
  const summary = page?.explanation.overview
  const located = locateSteps(scenario, record.plan, summary?.steps ?? [], {
    step: readRequestedStep(),
  })
  const publication = publisher.publish(record, page && { ...page, call }, found, [
    [
      `✗ The assertion fails: ${getErrorMessage(cause)}`,
      ...(summary ? formatSummaryBody(summary) : []),
    ].join('\n'),
    ...(options.full && page
      ? listSections(page.explanation, true).slice(1)
      : [formatInputs(listScriptLines(scenario, record.plan))]),
  ])
  const report = formatReport(record, {
    ...publication,
    scenario,
    call,
    options,
    advisesBudget: false,
    located,
    search: { seed: options.seed },
    offersSaving: call.offersSaving && owner !== undefined && !isSaved,
  })
  return call.createError(report, { cause: filter.hide(cause) })
}

function explain(scenario: Scenario, plan: Plan, cause: unknown): ExplainedAssertion | null {
  const locator = createSourceLocator()
  try {
    return explainAssertion(scenario, plan, cause, locator.locate)
  } finally {
    locator.close()
  }
}

/** A run that violates no property is saved under `noCrash`, which every scenario checks. */
function createFailureRecord(
  { scenario, call, owner }: CheckContext,
  plan: Plan,
  cause: unknown,
): FailureRecord {
  return {
    format: failureFormat,
    ...call.source,
    property: noCrash.name,
    plan,
    hash: computeHash(scenario, plan),
    failsAssertion: true,
    ...owner?.source,
    ...summarizeMessage(getErrorMessage(cause)),
  }
}

function computeHash(scenario: Scenario, plan: Plan): string {
  return simulate(restrictToProperty(scenario, noCrash.name), { plan }).hash
}
