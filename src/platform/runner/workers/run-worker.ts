// The worker thread of `lightcone run`. It runs ranges of seeds, or of the runs of one search.

import type { Batch } from '../../../search/campaign/batch.ts'
import { Campaign, type RunExecutor } from '../../../search/campaign/campaign.ts'
import { CoverageCollector } from '../../../search/coverage/coverage-collector.ts'
import type { RunCoverage } from '../../../search/coverage/run-coverage.ts'
import { GuidedSearch } from '../../../search/guided/guided-search.ts'
import { CheckedRuns, type Repetition, type RunPaths } from '../../../search/runs/checked-runs.ts'
import { type RunKind, type SearchStage, searchTraits } from '../../../search/runs/run-kinds.ts'
import { formatRunName } from '../../../search/runs/run-name.ts'
import { runToEnd } from '../../../search/runs/run-sequence.ts'
import type { SearchPosition } from '../../../search/systematic/systematic-search.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import { withDeterminismGuard } from '../../../simulator/simulation/determinism-guard.ts'
import { runWithinHeap } from '../../../simulator/simulation/reruns.ts'
import { hasExternalNodes } from '../../../simulator/simulation/scenario/event-cost.ts'
import { type Plan, planOf } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import {
  type Run,
  Simulation,
  type SimulationOptions,
} from '../../../simulator/simulation/simulation.ts'
import type { SeedRange, SystematicWork } from '../campaign/generations.ts'
import { runQuietly } from '../campaign/quiet-runs.ts'
import { findSlowProperty } from '../campaign/slow-property.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { watchdogLayout } from '../threads/watchdog.ts'
import { defineScenarioWorker } from '../threads/worker-task.ts'

/** The options of a campaign that affect each of its runs. */
export interface RunSettings {
  /** An early end time for each run, in µs. */
  readonly until?: Micros
  readonly checkDeterminism: boolean
}

/** A serializable unit of work: a range of a scenario's seeds, or of the numbers of a search. */
export interface WorkItem extends RunSettings {
  readonly file: ScenarioFile
  readonly seeds: SeedRange
  /** The first seed of the range before it was split into items. */
  readonly firstSeed?: number
  /** Repeats runs with this method of `CheckedRuns`, and does not count them. */
  readonly repetition?: 'check' | 'checkIfMutated' | 'compare'
  readonly kind: 'seed' | SearchStage
  /** The limits of systematic runs, whose range is one number. */
  readonly systematic?: SystematicWork
  /** Record coverage for seeds divisible by this number; 0 disables it. */
  readonly watchEvery: number
  /** Watchdog timeout for one handler, in ms. */
  readonly stall: number
  /** Node IDs, used to name the node whose handler hangs. */
  readonly nodes: readonly string[]
}

/** A work item as it is sent to a thread. */
interface RunTask extends WorkItem {
  /** Progress counters shared with the watchdog. */
  readonly vitals: Int32Array
}

export interface Findings {
  /** The aggregated results of the runs. */
  readonly batch: Batch
  /** The coverage of each sampled run, in order. */
  readonly discoveries: readonly RunCoverage[]
  /** Set if a run was nondeterministic or could not continue. */
  readonly runError: RunError | null
  /** A property that took most of a run's time. It is advice, and part of no verdict. */
  readonly slowProperty?: string | null | undefined
  /** The first run in which the nodes printed something. */
  readonly printingPlan?: Plan | undefined
  /** The runs that took a path first in their task, in order. */
  readonly firstVisits?: readonly RunPaths[] | undefined
  /** The runs that need no repetition if nodes share an object. */
  readonly clearedRuns?: readonly number[] | undefined
  /** Where systematic runs with `resumeFrom` have stopped, if they can continue. */
  readonly searchPosition?: SearchPosition
}

export interface WorkResult extends Findings {
  /** Elapsed wall-clock time, in ms. */
  readonly took: number
  /** True if the thread loaded the scenario's files for this task. */
  readonly hasLoaded?: boolean
}

/**
 * A run without a result: it was nondeterministic (`difference`), or it hung or could not continue
 * (`stuck`).
 */
export type RunError = Readonly<
  { type: 'difference'; plan: Plan } | { type: 'stuck'; message: string }
> & {
  readonly kind: WorkItem['kind']
  /** For a search, the number of its run. */
  readonly seed: number
}

/** The errors of an external program name a step, which is found only with its run. */
function describeErrorSite(scenario: Scenario, { kind }: WorkItem, seed: number): string {
  const site = `the scenario '${scenario.title}'`
  return hasExternalNodes(scenario)
    ? `${site}, ${formatRunName(getSeedLabel({ kind, seed }))}`
    : site
}

/** Returns the seed of the run, or a label such as `game 3`. */
export function getSeedLabel(
  run: Pick<RunError, 'kind' | 'seed'> & { readonly plan?: Plan },
): number | string {
  if (run.kind === 'seed') return run.seed
  // Only its plan tells a dense or race run from the systematic runs of its task.
  return run.plan?.seed ?? searchTraits[run.kind].formatSeed(run.seed)
}

/** Ends a task at a plan whose two runs diverge. */
class Divergence extends Error {
  readonly plan: Plan

  constructor(plan: Plan) {
    super('Two runs of a plan differ.')
    this.plan = plan
  }
}

/**
 * Properties whose first violation on this thread was not caused by a handler mutating a message.
 * Later violations skip that check, which costs an extra run.
 */
const mutationFreeProperties = new WeakMap<Scenario, Set<string>>()

const guidedSearches = new WeakMap<Scenario, GuidedSearch>()

const loadedPaths = new Set<string>()

/** Worker entry point. */
export default defineScenarioWorker<WorkItem, WorkResult>((scenario, task) => {
  const hasLoaded = !loadedPaths.has(task.file.path)
  loadedPaths.add(task.file.path)
  const { result, printingRun } = runQuietly(() => runTask(scenario, task))
  return { ...result, hasLoaded, ...(printingRun && { printingPlan: printingRun.plan }) }
})

/** Runs a task's range. */
export function runTask(scenario: Scenario, task: RunTask): WorkResult {
  const { seeds, kind, until, checkDeterminism, repetition, watchEvery, vitals } = task
  const startTime = performance.now()
  const discoveries: RunCoverage[] = []
  let slowProperty: string | null = null
  const campaign = new Campaign(
    scenario,
    execute,
    new CheckedRuns(scenario, task.firstSeed ?? seeds.first),
  )
  campaign.countDepartures(seeds.first - (task.firstSeed ?? seeds.first))
  let runError: RunError | null = null
  for (let seed = seeds.first; seed <= seeds.last && runError === null; seed++) {
    // Tells the watchdog which run of the range is in progress.
    vitals[watchdogLayout.runsOffset] = seed - seeds.first + 1
    try {
      if (kind === 'seed') runSeed(seed)
      else if (kind === 'systematic') runSystematic(seed, task.systematic!)
      else if (kind === 'guided') runGuided(seed)
      else campaign.runLabelled(kind, seed)
    } catch (error) {
      if (error instanceof Divergence) {
        runError = { type: 'difference', kind, seed, plan: error.plan }
        break
      }
      if (!(error instanceof UsageError)) throw error
      // An invalid option or predicate is a bug in the scenario, not a finding about this seed.
      if (error.code !== 'invalid-usage')
        throw new UsageError(`In ${describeErrorSite(scenario, task, seed)}: ${error.message}`, {
          code: error.code,
        })
      runError = { type: 'stuck', kind, seed, message: error.message }
    }
  }
  return {
    batch: campaign.batch,
    discoveries,
    runError,
    slowProperty,
    firstVisits: campaign.checkedRuns.firstVisits,
    clearedRuns: campaign.checkedRuns.clearedRuns,
    ...(campaign.searchPosition && { searchPosition: campaign.searchPosition }),
    took: performance.now() - startTime,
  }

  function withEndTime(plan: Plan): Plan {
    return until === undefined ? plan : { ...plan, until }
  }

  function repeatRun(number: number, repeat: Repetition): void {
    campaign.diagnostics.collect(() => campaign.checkedRuns[repetition!](`${number}`, repeat))
  }

  function runSeed(seed: number): void {
    const plan = withEndTime(planOf(scenario, seed))
    if (repetition) repeatRun(seed, (options) => simulate(scenario, { plan, ...options }))
    else withDeterminismCheck(plan, () => campaign.run(plan))
  }

  /** @throws Divergence with `checkDeterminism`, if the plan runs differently before and after. */
  function withDeterminismCheck<Result>(plan: Plan, runPlan: () => Result): Result {
    if (!checkDeterminism) return runPlan()
    // The deep hash also covers payloads and states. Compute it before the normal run, while
    // module-level caches are still empty. `messages: 'trusted'` skips the check for mutated
    // messages.
    const computeDeepHash = () =>
      simulate(scenario, { plan, messages: 'trusted', deepHash: 'exact' }).hash
    const firstHash = computeDeepHash()
    const requireSameHash = () => {
      if (firstHash !== computeDeepHash()) throw new Divergence(plan)
    }
    try {
      return runPlan()
    } finally {
      // This replaces the campaign's own refusal, which does not name the event.
      requireSameHash()
    }
  }

  function execute(options: Parameters<RunExecutor>[0], runKind: RunKind): Run {
    if (runKind === 'seed') return executeWithCoverage(options)
    const plan = withEndTime(options.plan)
    return withDeterminismCheck(plan, () =>
      runKind === 'rough' || runKind === 'contested'
        ? executeWithCoverage({ ...options, plan })
        : simulate(scenario, { ...options, plan }),
    )
  }

  function executeWithCoverage(requested: Parameters<RunExecutor>[0]): Run {
    const seed = Number(requested.plan.seed)
    const coverage = watchEvery > 0 && seed % watchEvery === 0 ? new CoverageCollector() : null
    const options = { ...requested }
    const run = simulateTimed({
      messages: 'trusted',
      ...options,
      ...(coverage && { watch: coverage.watch(scenario) }),
      perils: true,
    })
    if (coverage !== null) discoveries.push(coverage.toRunCoverage(seed, run))
    return diagnoseMessageMutation(scenario, options, run)
  }

  function simulateTimed(options: SimulationOptions): Run {
    const startTime = performance.now()
    let simulation!: Simulation
    const start = (...args: [Scenario, SimulationOptions]) => (simulation = new Simulation(...args))
    const run = withDeterminismGuard(() => runWithinHeap(start, scenario, options))
    slowProperty ??= findSlowProperty(simulation, run, performance.now() - startTime)
    return run
  }

  function runSystematic(number: number, work: SystematicWork): void {
    const { budget, timeLimitMs = Infinity, ...limits } = work
    const isOutOfTime = (share = 1) => performance.now() - startTime >= share * timeLimitMs
    runToEnd(campaign.iterateSystematic(number, { ...limits, seedCount: budget, isOutOfTime }))
  }

  function runGuided(index: number): void {
    const search = getOrCreate(guidedSearches, scenario, () => new GuidedSearch(scenario, until))
    const runOnce = () => campaign.runGuidedRun(search, index, { perils: true })
    if (repetition) repeatRun(index, (options) => search.repeat(index, { ...options }))
    else if (checkDeterminism) withDeterminismCheck(withEndTime(search.recordPlan(index)), runOnce)
    else runOnce()
  }
}

/**
 * Reruns a failure with message checks enabled, so that a violation caused by a mutated message
 * says so.
 */
function diagnoseMessageMutation(scenario: Scenario, options: SimulationOptions, run: Run): Run {
  const known = mutationFreeProperties.get(scenario) ?? new Set()
  if (run.violations.every(({ property }) => known.has(property))) return run
  const { violations } = simulate(scenario, options)
  const isSame = violations.every(
    ({ message }, index) => message === run.violations[index]?.message,
  )
  if (!isSame) return { ...run, violations }
  for (const { property } of violations) known.add(property)
  mutationFreeProperties.set(scenario, known)
  return run
}
