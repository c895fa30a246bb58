import { getActiveRegion, withRegion } from '../../../platform/corpus/region/region.ts'
import { passesToEndOfPlan } from '../../../platform/corpus/replay-saved.ts'
import type { SearchOptions } from '../../../platform/corpus/token.ts'
import { runForDebugger } from '../../../platform/runner/debugger/muting.ts'
import type { FailureOrigin } from '../../../platform/runner/reports/ending-text.ts'
import { matchesViolation } from '../../../real-code/inline/known/known-failures.ts'
import { formatRunName, parseRunName } from '../../../search/runs/run-name.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import { printDiagnostics } from '../../testing/report-diagnostics.ts'
import { reportStartUpCrash } from '../../testing/start-up-crash.ts'
import { readRequestedStep } from '../../testing/step-debugging.ts'
import type { TestDiagnostics } from '../diagnostics/test-diagnostics.ts'
import type { OuterProperty } from '../generated/outer-property.ts'
import type { InlineScenario } from '../inline-scenario.ts'
import { summarizeTrial } from '../known/failing-faults.ts'
import type { FailureFiles } from '../saved/failure-files.ts'
import { describeLostOperation, restoreShrinks } from '../saved/saved-operations.ts'
import type { SimulatedOptions } from '../simulated-options.ts'
import { DeferredFailures } from './deferred-failures.ts'
import { beginReport } from './failure-report.ts'

const impureAdvice =
  'An arbitrary must not read counters, clocks or other state, and a run must not change its constants.'

/** How to treat the run of a saved failure or a token. */
interface Replayed {
  readonly isSaved?: boolean
  /** Whether its plan is reported without further shrinking. */
  readonly keepsPlan?: boolean
}

interface TestContext {
  readonly inline: InlineScenario
  readonly files: FailureFiles
  readonly options: SimulatedOptions
  readonly outerProperty: OuterProperty | undefined
  readonly diagnostics: TestDiagnostics
  readonly keptRunsMax: number
  /** The options that determine the test's systematic runs. */
  readonly searchOptions: SearchOptions
  readonly repeat: (run: Run) => Run
  /** @throws UsageError if the run's plan gives another run. */
  readonly requireRepeatable: (run: Run) => void
  readonly stopJobs: () => void
}

/**
 * Decides what a failing run means for an inline test: the option `fails` expects it, `keepGoing`
 * defers its report, or it ends the test.
 */
export class FailureHandler {
  readonly failingRuns: Run[] = []
  hasFailedAsExpected = false
  private readonly context: TestContext
  private readonly deferred: DeferredFailures

  constructor(context: TestContext) {
    this.context = context
    this.deferred = new DeferredFailures(context.repeat)
  }

  requirePass(run: Run, origin: FailureOrigin, replayed: Replayed = {}): void {
    const { context, deferred } = this
    const { options, diagnostics, keptRunsMax } = context
    const { scenario } = context.inline
    if (!replayed.isSaved) context.inline.plainFetch?.compare(run, () => context.repeat(run))
    diagnostics.addAccepted(run.acceptedFailures ?? [])
    if (passesToEndOfPlan(scenario, run)) return
    if (run.verdict === 'undecided')
      throw new Error(
        `The run of ${formatRunName(run.plan.seed)} could not be decided: it reached the limit on events, or a checker ran out of budget or time.`,
      )
    if (this.failingRuns.length < keptRunsMax) this.failingRuns.push(run)
    if (this.repeatsExpectedFailure(run)) return
    const announce = () => this.announce(run, origin, replayed)
    if (deferred.has(run) && !this.isExpected(run)) {
      deferred.add(run, announce)
      return
    }
    if (!this.isExpected(run)) printDiagnostics(scenario, run.diagnostics)
    const startUpCrash = options.full || this.isExpected(run) ? null : reportStartUpCrash(run)
    if (startUpCrash !== null) {
      runForDebugger(scenario, run.plan)
      throw startUpCrash
    }
    context.requireRepeatable(run)
    context.inline.firstRuns.check({ hasFailed: true })
    if (this.isExpected(run)) this.hasFailedAsExpected = true
    else if (options.keepGoing) deferred.add(run, announce)
    else {
      context.stopJobs()
      const createError = announce()
      throw createError()
    }
  }

  /** Whether the run fails in a way that no earlier run has. */
  isNew(run: Run): boolean {
    return (
      run.verdict === 'violated' && !this.repeatsExpectedFailure(run) && !this.deferred.has(run)
    )
  }

  /** Adds a systematic run that fails to the faults that its deferred report lists. */
  addTrial(run: Run): void {
    if (run.verdict === 'violated' && !this.isExpected(run))
      this.deferred.getFailingTrials(run).push(summarizeTrial(run))
  }

  /** @param interruptions The error that ended the campaign early, if any. */
  throwDeferred(...interruptions: unknown[]): void {
    this.deferred.throwIfAny(...interruptions)
  }

  private isExpected({ violations }: Run): boolean {
    const { fails } = this.context.options
    return fails !== undefined && violations.every((each) => matchesViolation(fails, each))
  }

  /** Only the first expected failure is checked for determinism. */
  private repeatsExpectedFailure(run: Run): boolean {
    return this.hasFailedAsExpected && this.isExpected(run)
  }

  /** Returns the function that shrinks the failure and creates its error. */
  private announce(run: Run, origin: FailureOrigin, { isSaved, keepsPlan }: Replayed): () => Error {
    const { inline, files, options, outerProperty, searchOptions } = this.context
    if (inline.workload) restoreShrinks(run.plan, inline.workload)
    const lost = describeLostOperation(run.plan, inline.workload)
    const isNew = !isSaved && lost === null
    const { seed } = run.plan
    const isGiven = isSaved || (options.seed ?? options.plan) !== undefined
    // All systematic runs of a test have one label.
    const search = isGiven
      ? {}
      : parseRunName(seed)?.kind === 'systematic'
        ? searchOptions
        : { seed }
    const createError = beginReport(inline, files, {
      run,
      origin,
      unsavedReason: lost === null ? undefined : `It cannot be saved: ${lost}. ${impureAdvice}`,
      shouldSave: isNew && options.save !== false && readRequestedStep() === undefined,
      keepsPlan,
      offersSaving: isNew && files.hasTitle && options.corpus !== false,
      search: lost === null && !outerProperty ? search : null,
      options,
      outerProperty,
      failingTrials: options.keepGoing ? this.deferred.getFailingTrials(run) : undefined,
    })
    const region = getActiveRegion()
    // Not enumerable, because test runners print the fields of an error.
    const plan = { value: run.plan, configurable: true }
    return () => Object.defineProperty(withRegion(region, createError), 'plan', plan)
  }
}
