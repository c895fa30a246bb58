// Announces, saves, shrinks and explains the failure of an inline test (a `simulated()` call), and
// builds the error that it rejects with.

import { format } from 'node:util'
import type { Explanation } from '../../../failures/explain/explain.ts'
import { listSections } from '../../../failures/explain/explanation-text.ts'
import type { FailureSummary } from '../../../failures/explain/summary/summary-text.ts'
import { createRecordFromExplanation } from '../../../failures/recording/create-failure-record.ts'
import { recordRun } from '../../../failures/recording/recording.ts'
import { RunCache } from '../../../failures/shrink/run-cache.ts'
import { shortenRunawayLoop } from '../../../failures/shrink/runaway-loop.ts'
import { supportsSteps } from '../../../failures/trials/silence.ts'
import { restrictToProperty } from '../../../failures/trials/trial-runner.ts'
import type { SearchOptions } from '../../../platform/corpus/token.ts'
import type { CredentialFilter } from '../../../platform/credentials/credential-filter.ts'
import { copyError, isError } from '../../../platform/credentials/data-texts.ts'
import type { FailureOrigin } from '../../../platform/runner/reports/ending-text.ts'
import type { TestRun } from '../../../real-code/inline/body/test-run.ts'
import { getRunChecks } from '../../../real-code/inline/checks/run-checks.ts'
import { readVariables } from '../../../real-code/inline/report/closure-state.ts'
import { copyFields } from '../../../real-code/inline/report/field-copies.ts'
import { describeIdleWait, getIdleTime } from '../../../real-code/inline/report/idle-wait.ts'
import {
  identifyAwait,
  isWaitingForImport,
  listPendingAwaits,
  trackAwaits,
} from '../../../real-code/inline/report/pending-awaits.ts'
import {
  type OutputLine,
  type RunSettings,
  type RunState,
  terminationName,
  testNodeName,
} from '../../../real-code/inline/run/run-state.ts'
import { listUserAndPackageFrames, withDeepStacks } from '../../../real-code/inline/stack-frames.ts'
import { describeEndlessSilence } from '../../../search/systematic/call-coverage.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { applyLevels, formatDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { prepareReport } from '../../../simulator/kernel/report-runs.ts'
import { parseFrames } from '../../../simulator/kernel/stack-frames.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { noCrash } from '../../../simulator/simulation/properties/property-checker.ts'
import type { Plan } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { conformanceErrorName, findings } from '../../../simulator/trace/violation-text.ts'
import type { ReportOptions } from '../../testing/failure-options.ts'
import { FailurePublisher } from '../../testing/failure-publisher.ts'
import { formatReport } from '../../testing/report-ending.ts'
import { listTestFrames } from '../../testing/test-call.ts'
import { getSuiteNotes } from '../checks/test-observations.ts'
import type { Overrun } from '../checks/time-limit.ts'
import { findOverrun } from '../checks/time-limit.ts'
import { type OuterProperty, unsavedNote } from '../generated/outer-property.ts'
import type { InlineScenario } from '../inline-scenario.ts'
import { jestFile } from '../jest/jest-state.ts'
import { describeFailingFaults, type FailingTrial } from '../known/failing-faults.ts'
import type { FailureFiles } from '../saved/failure-files.ts'
import { describeLongerWait } from './longer-wait.ts'
import { selectOutput } from './output-selection.ts'
import { addMethods } from './step-advice.ts'

/** Keeps the report of a stack overflow short. */
const printedFramesMax = 100

/** After a longer timeline, the opening of a suite's report has scrolled away, and is repeated. */
const stepsPerScreen = 20

/** A failing run, and how to report it. */
interface FoundFailure {
  readonly run: Run
  readonly origin: FailureOrigin
  /** Says why its plan does not repeat it, if it does not. */
  readonly unsavedReason: string | undefined
  /** Whether to save it in the corpus. */
  readonly shouldSave: boolean
  /** Whether the option `save` would keep it. */
  readonly offersSaving: boolean
  /** Whether its plan is reported without further shrinking. */
  readonly keepsPlan: boolean | undefined
  /** The options with which the test finds it again; `null` if its plan does not repeat it. */
  readonly search: SearchOptions | null
  readonly options: ReportOptions & { readonly save?: boolean }
  readonly outerProperty: OuterProperty | undefined
  /** With `keepGoing`: the systematic runs with this failure, once all have run. */
  readonly failingTrials: readonly FailingTrial[] | undefined
}

interface AnnouncedFailure extends FoundFailure {
  readonly overrun: Overrun | null
  readonly publisher: FailurePublisher
  /** For a hang: the awaits that identify it. */
  readonly requiredAwaits: readonly string[]
  /** Whether the place of a call identifies the failure, as for an uncaught timeout. */
  readonly needsCallStacks: boolean
  /** Whether the run ends with a wait that the report does not describe. */
  readonly skipsIdleWait: boolean
}

interface ShrunkFailure extends AnnouncedFailure {
  readonly scenario: Scenario
  readonly explanation: Explanation
}

/**
 * Announces and saves a failing run, and returns a function that shrinks it and creates its error.
 * If the user's code threw, it is that error, so that the test runner shows its diff and source
 * line. Its message ends with the explanation, and it has the failing run's `seed` and `hash`.
 * @throws UsageError if the test waits for an import.
 */
export function beginReport(
  inline: InlineScenario,
  files: FailureFiles,
  found: FoundFailure,
): () => Error {
  const run = found.keepsPlan ? found.run : shortenRunawayLoop(inline.scenario, found.run)
  const overrun = findOverrun(inline, run)
  const shouldSave = found.shouldSave && !overrun?.isLimitTooLow
  const announced = withDiagnosticRuns(inline, run, { keepsOutput: true }, () =>
    announce(inline, files, { ...found, run, shouldSave }, overrun),
  )
  return () =>
    withDiagnosticRuns(inline, run, { requiredAwaits: announced.requiredAwaits }, () =>
      shrinkAndReport(inline, files, announced, found.run.hash),
    )
}

/** Within `body`, runs have `settings` and capture stack traces. */
function withDiagnosticRuns<Result>(
  inline: InlineScenario,
  { violations }: Run,
  settings: RunSettings,
  body: () => Result,
): Result {
  const stopTracking = violations[0]!.property === terminationName ? trackAwaits() : null
  const prepare = () => prepareReport(() => withDeepStacks(body))
  try {
    return inline.withRunSettings({ ...settings, stackTraces: 'all' }, prepare)
  } finally {
    stopTracking?.()
  }
}

function announce(
  inline: InlineScenario,
  files: FailureFiles,
  found: FoundFailure,
  overrun: Overrun | null,
): AnnouncedFailure {
  const { run, origin, shouldSave, outerProperty } = found
  const { scenario } = inline
  const { property } = run.violations[0]!
  const cache = new RunCache(scenario, property)
  const publisher = new FailurePublisher(scenario, cache)
  const record = () => publisher.recordFailure(run.plan, property, files.source)
  const [recorded, testRun] = inline.captureRun(record)
  const { state } = testRun
  publisher.filter.addPublicNames(scenario, files.name, files.testFile)
  learnFromRun(testRun, publisher.filter)
  if (isWaitingForImport(state))
    throw new UsageError(
      'The test waits for an import(), which needs real I/O. Import the module before simulated().',
    )
  // Background loops are at some await too, but have not been there for long.
  const requiredAwaits = listPendingAwaits(state)
    .filter(({ node, since }) => node === testNodeName || since < run.endedAt / 2)
    .map(identifyAwait)
  const needsCallStacks =
    Object(state.failure?.error).name !== 'InvariantError' &&
    cache.get(run.plan).run.violations[0]!.origin !== run.violations[0]!.origin
  const corpus = (shouldSave && files.savesFailures && files.corpus) || undefined
  const finding = findings.get(Object(state.failure?.error))
  // A property of fast-check fails again for each input that it tries while it shrinks.
  if (!outerProperty) publisher.announce(recorded, origin, corpus, finding?.text)
  const skipsIdleWait = !found.options.full && getIdleTime(state) < Infinity
  return { ...found, overrun, publisher, requiredAwaits, needsCallStacks, skipsIdleWait }
}

/** The fields, variables and output of async nodes are not in the events of a run. */
function learnFromRun(
  { state, incarnations, declarations }: TestRun,
  filter: CredentialFilter,
): void {
  const fields = filter.collect(() =>
    Array.from(incarnations.values(), (node) => [
      copyFields(node.result?.value),
      copyFields(readVariables(node, declarations.get(node.name))),
    ]),
  )
  filter.learn([fields, state.output, state.failure?.error])
}

function shrinkAndReport(
  inline: InlineScenario,
  files: FailureFiles,
  failure: AnnouncedFailure,
  hash: string,
): Error {
  const { plan, violations } = failure.run
  const { property } = violations[0]!
  const scenario = restrictToProperty(inline.scenario, property)
  // Known once the plan is shrunk, which is before the runs that describe it.
  let idleStart = Infinity
  const getIdleStart = () => idleStart
  const annotatePlan = (shrunk: Plan) => {
    const repeat = () => simulate(scenario, { plan: shrunk })
    if (failure.skipsIdleWait) idleStart = getIdleTime(inline.captureRun(repeat)[1].state)
    return describeAfterRun(inline, scenario, shrunk)
  }
  const stackTraces = failure.needsCallStacks ? 'all' : 'invariants'
  const explanation = inline.withRunSettings({ stackTraces, getIdleStart }, () => {
    if (supportsSteps(scenario, violations[0])) inline.timerModels.learn(scenario, plan)
    const options = { budget: failure.options.budget, isShrunk: failure.keepsPlan, annotatePlan }
    return failure.publisher.shrink(scenario, plan, property, options)
  })
  return inline.withRunSettings({ exposesValues: true, keepsOutput: true, getIdleStart }, () =>
    createError(inline, files, { ...failure, scenario, explanation }, hash),
  )
}

function createError(
  inline: InlineScenario,
  files: FailureFiles,
  failure: ShrunkFailure,
  hash: string,
): Error {
  const { run, origin, options, outerProperty, publisher, scenario, explanation } = failure
  const { filter } = publisher
  const { full = false } = options
  const [recording, testRun] = inline.captureRun(() => recordRun(scenario, explanation.plan))
  const { state } = testRun
  // A refusal is a usage error, such as real I/O. It takes precedence over the failure.
  if (inline.refusal !== null) {
    publisher.discard()
    return filter.hideInError(inline.refusal)
  }
  learnFromRun(testRun, filter)
  const located = addMethods(testRun, scenario, explanation, full)
  const overview = { ...completeOverview(inline, failure, state), steps: located.steps }
  const explained = { ...explanation, overview }
  const { error, frames } = createBaseError(explanation, state)
  // A failure that is shrunk once more keeps its first original.
  const record = { ...createRecordFromExplanation(explanation, files.source), ...files.source }
  const page = {
    call: files,
    scenario,
    explanation: explained,
    recording,
    name: outerProperty?.reportName ?? files.name,
    key: outerProperty?.sharePageKey(files.identifyPage(record)),
    userFiles: [files.testFile, findStuckFrame(state)?.path ?? []].flat(),
    notLive: 'An inline test runs only in its test runner.',
  }
  const paragraphs = listParagraphs({ ...failure, explanation: explained }, testRun, error.message)
  const publication = publisher.publish(record, page, origin, paragraphs)
  const output = full ? state.output : selectOutput(state.output!, explanation, isOfSuite(state))
  printOutput(output, filter)
  const unsavedReason = failure.shouldSave && outerProperty ? unsavedNote : failure.unsavedReason
  const message = formatReport(record, {
    ...publication,
    problem: publication.problem ?? filter.hide(unsavedReason),
    isStorable: publication.isStorable && failure.search !== null,
    scenario,
    call: files,
    options,
    advisesBudget: explanation.advisesBudget,
    located,
    search: failure.search ?? {},
    offersSaving: failure.offersSaving && options.save !== true,
  })
  const shownFrames = frames[0] ? frames : listTestFrames(files.stack)
  const stack = [`${error.name}: ${message}`, ...shownFrames].join('\n')
  return Object.assign(filter.hide(error), { message, stack, seed: run.plan.seed, hash })
}

function isOfSuite({ failure }: RunState): boolean {
  return Object(failure?.error).name === conformanceErrorName
}

/** The await at which the test's body waits, if it does. */
function findStuckFrame(state: RunState): ReturnType<typeof parseFrames>[number] | undefined {
  return parseFrames(listPendingAwaits(state).find(({ node }) => node === testNodeName)?.frame)[0]
}

/** Adds what only the state of an inline run shows. */
function completeOverview(
  inline: InlineScenario,
  { scenario, explanation, overrun }: ShrunkFailure,
  state: RunState,
): FailureSummary {
  return {
    ...explanation.overview,
    introduction: [
      ...(isOfSuite(state) ? [] : (getSuiteNotes(state).describeFaults?.() ?? [])),
      ...describeIdleWait(state),
      ...describeLongerWait(inline, scenario, explanation, state),
      ...(explanation.overview.introduction ?? []),
    ],
    ...(explanation.violation.property === terminationName && {
      headline: overrun ? 'The test runs out of time' : 'The test does not finish',
      source: findStuckFrame(state)?.location ?? null,
    }),
  }
}

/** Returns the error that the user's code threw, or else one for the violation, and its frames. */
function createBaseError(
  { violation }: Explanation,
  state: RunState,
): { error: Error; frames: (string | undefined)[] } {
  if (violation.property === terminationName) {
    const frames = listPendingAwaits(state).map(({ frame }) => frame)
    return { error: new Error(violation.message.split('\n')[0]), frames }
  }
  const thrown = violation.property === noCrash.name ? state.failure : null
  const error = thrown
    ? toError(thrown.error)
    : Object.assign(new Error(''), { stack: violation.stack ?? '' })
  return { error, frames: listUserAndPackageFrames(error).slice(0, printedFramesMax) }
}

/** @param opening The error's own message, which comes first, for the test runner. */
function listParagraphs(
  { run, scenario, explanation, options, overrun, failingTrials }: ShrunkFailure,
  { state, control, fakes }: TestRun,
  opening: string,
): string[] {
  const overview = { ...explanation.overview, ...(opening !== '' && { message: '' }) }
  const isThrown = explanation.violation.property === noCrash.name && state.failure !== null
  const evidence = isThrown ? [] : explanation.evidence
  const listsFaults = failingTrials !== undefined || getRunChecks(state).knownFailures.size > 0
  const finding = findings.get(Object(state.failure?.error))
  const isRepeated = finding !== undefined && overview.steps.length > stepsPerScreen
  return [
    opening,
    overrun?.advice,
    ...listSections({ ...explanation, overview, evidence }, options.full ?? false),
    listsFaults && describeFailingFaults(failingTrials ?? [], control.faultLog.entries),
    ...describeEndlessSilence(run.plan),
    [...describeLikelyCauses(scenario, run), ...fakes.usage.advice].join('\n'),
    isRepeated && `In short, '${finding.property}' is violated.\n${finding.text}`,
  ].map((paragraph) => paragraph || '')
}

/** These warnings must reach reporters that show only the error. */
function describeLikelyCauses(scenario: Scenario, { diagnostics = [] }: Run): string[] {
  const codes = ['unsimulated-database', 'unshared-localhost', 'shared-with-fake']
  const causes = diagnostics.filter(({ code }) => codes.includes(code))
  return applyLevels(causes, scenario.diagnostics).map(formatDiagnostic)
}

/** A command may print what it has stored in its run. */
function describeAfterRun({ workload }: InlineScenario, scenario: Scenario, plan: Plan): Plan {
  const stored = plan.operations[testNodeName]
  const described = stored && workload?.describeAfterRun(stored, () => simulate(scenario, { plan }))
  return described === undefined || equal(described, stored)
    ? plan
    : { ...plan, operations: { ...plan.operations, [testNodeName]: described } }
}

/** Returns an error that can be modified. */
function toError(thrown: unknown): Error {
  if (!isError(thrown))
    return new Error(`The test threw ${format('%o', thrown)}`, { cause: thrown })
  const copy = copyError(thrown)
  // Jest replaces a message that `node:assert` has generated.
  if (jestFile && 'generatedMessage' in copy) copy.generatedMessage = false
  return copy
}

/** Prints what the nodes printed in one run, with virtual times. */
export function printOutput(lines: readonly OutputLine[] | null, filter: CredentialFilter): void {
  if (lines === null || lines.length === 0) return
  const labelled = lines.map(({ at, node, text }) => `[${formatTime(at)} ${node}] ${text}`)
  console.log(filter.hide(labelled).join('\n'))
}
