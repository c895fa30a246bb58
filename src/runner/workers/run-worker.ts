// The worker thread of `lightcone run`. It runs ranges of seeds or of guided runs, in
// which `GuidedSearch` picks the faults as the run proceeds.

import {
  type Batch,
  batchFromGuidedRun,
  batchFromRun,
  emptyBatch,
  mergeBatches,
} from '../../explore/batch.ts'
import { CoverageCollector } from '../../explore/coverage/coverage-collector.ts'
import type { RunCoverage } from '../../explore/coverage/run-coverage.ts'
import { GuidedSearch } from '../../explore/guided/guided-search.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { withDeterminismGuard } from '../../simulator/simulation/determinism-guard.ts'
import { type Plan, planOf } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import {
  type Run,
  Simulation,
  type SimulationOptions,
} from '../../simulator/simulation/simulation.ts'
import type { SeedRange } from '../campaign/seed-range.ts'
import { findSlowProperty } from '../campaign/slow-property.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { beginTask } from '../threads/thread-pool.ts'
import { watchdogLayout } from '../threads/watchdog.ts'

/** A serializable unit of work: a range of a scenario's seeds or guided run indices. */
export interface WorkItem {
  readonly file: ScenarioFile
  readonly seeds: SeedRange
  /** True if the range holds indices of guided runs rather than seeds. */
  readonly isGuided: boolean
  /** Record coverage for seeds divisible by this number; 0 disables it. */
  readonly watchEvery: number
  /** An early end time for each run, in µs. */
  readonly until?: Micros
  readonly checkDeterminism: boolean
  /** Watchdog timeout for one handler, in wall-clock ms. */
  readonly stall: number
  /** Node IDs, used to name the node whose handler hangs. */
  readonly nodes: readonly string[]
}

/** A work item as it is sent to a thread. */
export interface RunTask extends WorkItem {
  /** Progress counters shared with the watchdog. */
  readonly watchdogBuffer: SharedArrayBuffer
}

export interface Findings {
  /** The aggregated results of the runs. */
  readonly batch: Batch
  /** The coverage of each sampled run, in order. */
  readonly discoveries: readonly RunCoverage[]
  /** Set if a run was nondeterministic or could not continue. */
  readonly trouble: RunError | null
  /** A property that took most of a run's time. It is advice, and part of no verdict. */
  readonly slowProperty?: string | null | undefined
}

export interface WorkResult extends Findings {
  /** Elapsed wall-clock time, in ms. */
  readonly took: number
  /** True if the thread loaded the scenario's files for this task. */
  readonly hasLoaded?: boolean
}

/**
 * A run without a result: it was nondeterministic (`difference`), or it hung or could not continue
 * (`stuck`). `sentence` is the error message.
 */
export type RunError =
  | { readonly type: 'difference'; readonly seed: number; readonly plan: Plan }
  /** For a guided run, `seed` is its index. */
  | {
      readonly type: 'stuck'
      readonly seed: number
      readonly isGuided: boolean
      readonly sentence: string
    }

/**
 * Properties whose first violation on this thread was not caused by a handler mutating a message.
 * Later violations skip that check, which costs an extra run.
 */
const mutationFreeProperties = new WeakMap<Scenario, Set<string>>()

const guidedSearches = new WeakMap<Scenario, GuidedSearch>()

/**
 * Merge per-seed batches this often. Keeping them all would promote them to V8's old generation,
 * and merging each one would re-sort the metrics.
 */
const MERGE_INTERVAL = 32

const loadedPaths = new Set<string>()

/** Worker entry point. */
export default async function run(task: RunTask): Promise<WorkResult> {
  beginTask(task.watchdogBuffer)
  const hasLoaded = !loadedPaths.has(task.file.path)
  loadedPaths.add(task.file.path)
  return { ...runTask(await loadScenario(task.file), task), hasLoaded }
}

/** Runs a task's seeds or guided runs. */
export function runTask(scenario: Scenario, task: RunTask): WorkResult {
  const { seeds, isGuided } = task
  const startTime = performance.now()
  const runner = new TaskRunner(scenario, task)
  const batches = [emptyBatch(scenario)]
  const partialSums: Batch[] = []
  let runError: RunError | null = null
  for (let seed = seeds.first; seed <= seeds.last && runError === null; seed++) {
    if (batches.length === MERGE_INTERVAL) partialSums.push(mergeBatches(...batches.splice(0)))
    // Tells the watchdog which run of the range is in progress.
    runner.vitals[watchdogLayout.runsOffset] = seed - seeds.first + 1
    try {
      if (isGuided) batches.push(runner.runGuided(seed))
      else {
        const { batch, divergentPlan } = runner.runSeed(seed)
        batches.push(batch)
        if (divergentPlan !== null) runError = { type: 'difference', seed, plan: divergentPlan }
      }
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      // An invalid option or predicate is a bug in the scenario, not a finding about this seed.
      if (error.code !== 'invalid-usage')
        throw new UsageError(`In the scenario '${scenario.title}': ${error.message}`, {
          code: error.code,
        })
      runError = { type: 'stuck', seed, isGuided, sentence: error.message }
    }
  }
  return {
    batch: mergeBatches(...partialSums, ...batches),
    discoveries: runner.discoveries,
    trouble: runError,
    slowProperty: runner.slowProperty,
    took: performance.now() - startTime,
  }
}

class TaskRunner {
  /** Progress counters shared with the watchdog. */
  readonly vitals: Int32Array
  readonly discoveries: RunCoverage[] = []
  slowProperty: string | null = null
  private readonly scenario: Scenario
  private readonly task: RunTask
  private readonly expected: ReadonlySet<string>
  /** The expected violations that some seed has already produced. */
  private readonly seenExpected = new Set<string>()

  constructor(scenario: Scenario, task: RunTask) {
    this.scenario = scenario
    this.task = task
    this.vitals = new Int32Array(task.watchdogBuffer)
    this.expected = new Set(scenario.violates.map(({ name }) => name))
  }

  /**
   * Runs one seed. With `checkDeterminism`, also returns its plan (the inputs generated from the
   * seed) if two runs of it diverged.
   */
  runSeed(seed: number): { readonly batch: Batch; readonly divergentPlan: Plan | null } {
    const { scenario, vitals, expected, seenExpected, discoveries } = this
    const { watchEvery, until, checkDeterminism } = this.task
    const plan = { ...planOf(scenario, seed), ...(until !== undefined && { until }) }
    const coverage = watchEvery > 0 && seed % watchEvery === 0 ? new CoverageCollector() : null
    const options: SimulationOptions = { plan, vitals }
    // The deep hash also covers payloads and states. Compute it before the normal run, while
    // module-level caches are still empty. `messages: 'trusted'` skips the check for mutated
    // messages.
    const computeDeepHash = () =>
      simulate(scenario, { ...options, messages: 'trusted', deepHash: 'exact' }).hash
    const firstHash = checkDeterminism ? computeDeepHash() : null
    const result = this.simulateTimed({
      ...options,
      ...(coverage && { watch: coverage.watch(scenario) }),
      messages: 'trusted',
      // Collect fault coverage points.
      perils: true,
    })
    if (coverage !== null) discoveries.push(coverage.toRunCoverage(seed, result))
    const run = diagnoseMessageMutation(scenario, options, result)
    // Keep only the first seed of each expected violation, because building its message can take
    // longer than the run.
    const violations = run.violations.filter(({ property }) => !seenExpected.has(property))
    for (const { property } of violations) if (expected.has(property)) seenExpected.add(property)
    const batch = batchFromRun(scenario, { ...run, violations })
    return {
      batch,
      divergentPlan: firstHash === null || firstHash === computeDeepHash() ? null : plan,
    }
  }

  private simulateTimed(options: SimulationOptions): Run {
    const startTime = performance.now()
    const [simulation, run] = withDeterminismGuard(() => {
      const started = new Simulation(this.scenario, options)
      return [started, started.run()] as const
    })
    this.slowProperty ??= findSlowProperty(simulation, run, performance.now() - startTime)
    return run
  }

  runGuided(index: number): Batch {
    const { scenario, vitals } = this
    const { until } = this.task
    let search = guidedSearches.get(scenario)
    if (search === undefined) {
      search = new GuidedSearch(scenario, until)
      guidedSearches.set(scenario, search)
    }
    return batchFromGuidedRun(scenario, search.run(index, { vitals, perils: true }))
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
