import { Adversary } from '../../explore/adversary/adversary.ts'
import { type Batch, batchOf, batchOfGame, emptyBatch, merged } from '../../explore/batch.ts'
import type { Discovery } from '../../explore/search/discovery.ts'
import { Situations } from '../../explore/search/situations.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import { type Plan, planOf } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { simulate } from '../../simulation/simulate.ts'
import type { Run, SimulationOptions } from '../../simulation/simulation.ts'
import type { SeedRange } from '../campaign/seed-range.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import { loadScenario } from '../loader/scenario-loader.ts'
import { beginTask } from '../threads/thread-pool.ts'
import { pulseLayout } from '../threads/watchdog.ts'

/** What a worker is to run: some seeds of a scenario, or the numbers of some games; plain data. */
export interface RunOrder {
  readonly file: ScenarioFile
  readonly seeds: SeedRange
  /** Whether an adversary plays, instead of the seeds drawing their plans. */
  readonly areGames: boolean
  /** Of the seeds that it divides, it is watched which situations they reach; 0 for none. */
  readonly watchEvery: number
  readonly until?: Micros
  readonly checkDeterminism: boolean
  /** How long a handler may take, ms of real time. */
  readonly stall: number
  /** The names of the nodes, by which a hanging one is called. */
  readonly nodes: readonly string[]
}

/** One message to a thread. */
export interface RunTask extends RunOrder {
  /** Where the worker shows that it is alive. */
  readonly pulse: SharedArrayBuffer
}

export interface Findings {
  readonly batch: Batch
  /** What each run came upon, in order; none unless asked for. */
  readonly discoveries: readonly Discovery[]
  /** Why the run of a seed is no result: it went two ways, or could not go on. */
  readonly trouble: Trouble | null
}

export interface RunAnswer extends Findings {
  /** ms of real time. */
  readonly took: number
  /** Whether a thread has read the scenario's files for it. */
  readonly hasLoaded?: boolean
}

export type Trouble =
  | { readonly type: 'difference'; readonly seed: number; readonly plan: Plan }
  /** Of a game, the seed is its number. */
  | { readonly type: 'stuck'; readonly seed: number; readonly areGames: boolean; readonly sentence: string }

/**
 * The properties whose first violation on this thread came of no changed message: later ones are taken not to, as looking costs
 * runs.
 */
const trusted = new WeakMap<Scenario, Set<string>>()

const adversaries = new WeakMap<Scenario, Adversary>()

/** In a long task, the batches of single seeds would live to be old garbage, and their measures be sorted again for each. */
const mergedAtOnce = 32

const loadedPaths = new Set<string>()

/** Does a task in a worker thread. */
export default async function run(task: RunTask): Promise<RunAnswer> {
  beginTask(task.pulse)
  const hasLoaded = !loadedPaths.has(task.file.path)
  loadedPaths.add(task.file.path)
  return { ...runTask(await loadScenario(task.file), task), hasLoaded }
}

/** Runs the seeds of a task, or plays its games. */
export function runTask(scenario: Scenario, task: RunTask): RunAnswer {
  const { seeds, areGames } = task
  const begun = performance.now()
  const runs = new TaskRuns(scenario, task)
  const batches = [emptyBatch(scenario)]
  const sums: Batch[] = []
  let trouble: Trouble | null = null
  for (let seed = seeds.first; seed <= seeds.last && trouble === null; seed++) {
    if (batches.length === mergedAtOnce) sums.push(merged(...batches.splice(0)))
    runs.vitals[pulseLayout.runsAt] = seed - seeds.first + 1
    try {
      if (areGames) batches.push(runs.game(seed))
      else {
        const { batch, differing } = runs.seed(seed)
        batches.push(batch)
        if (differing !== null) trouble = { type: 'difference', seed, plan: differing }
      }
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
      // A wrong option or predicate is a mistake in the scenario, not a finding about this seed.
      if (error.code !== 'invalid-usage')
        throw new UsageError(`In the scenario '${scenario.title}': ${error.message}`, { code: error.code })
      trouble = { type: 'stuck', seed, areGames, sentence: error.message }
    }
  }
  return {
    batch: merged(...sums, ...batches),
    discoveries: runs.discoveries,
    trouble,
    took: performance.now() - begun,
  }
}

/** The runs of one task. */
class TaskRuns {
  readonly vitals: Int32Array
  readonly discoveries: Discovery[] = []
  private readonly scenario: Scenario
  private readonly task: RunTask
  private readonly declared: ReadonlySet<string>
  /** What of it some seed has shown. */
  private readonly shown = new Set<string>()

  constructor(scenario: Scenario, task: RunTask) {
    this.scenario = scenario
    this.task = task
    this.vitals = new Int32Array(task.pulse)
    this.declared = new Set(scenario.violates.map(({ name }) => name))
  }

  /** What came of a seed; and its plan, if it went another way the second time, where that was to be seen. */
  seed(seed: number): { readonly batch: Batch; readonly differing: Plan | null } {
    const { scenario, vitals, declared, shown, discoveries } = this
    const { watchEvery, until, checkDeterminism } = this.task
    const plan = { ...planOf(scenario, seed), ...(until !== undefined && { until }) }
    const situations = watchEvery > 0 && seed % watchEvery === 0 ? new Situations() : null
    const options: SimulationOptions = { plan, vitals }
    // Payloads and states, which the hash of a usual run leaves out; and before it, so that a cache is found empty.
    const whole = () => simulate(scenario, { ...options, messages: 'trusted', deepHash: 'exact' }).hash
    const before = checkDeterminism ? whole() : null
    const result = simulate(scenario, {
      ...options,
      ...(situations && { watch: situations.watch(scenario) }),
      messages: 'trusted',
      perils: true,
    })
    if (situations !== null) discoveries.push(situations.discovery(seed, result))
    const run = withReasons(scenario, options, result)
    // Only the first seed that shows what is declared is told of, and to say why can take longer than the run.
    const violations = run.violations.filter(({ property }) => !shown.has(property))
    for (const { property } of violations) if (declared.has(property)) shown.add(property)
    const batch = batchOf(scenario, { ...run, violations })
    return { batch, differing: before === null || before === whole() ? null : plan }
  }

  /** What came of a game. */
  game(number: number): Batch {
    const { scenario, vitals } = this
    const { until } = this.task
    let adversary = adversaries.get(scenario)
    if (adversary === undefined) {
      adversary = new Adversary(scenario, until)
      adversaries.set(scenario, adversary)
    }
    return batchOfGame(scenario, adversary.play(number, { vitals, perils: true }))
  }
}

/** The run with violations that say so when they come of a message that somebody changed. */
function withReasons(scenario: Scenario, options: SimulationOptions, run: Run): Run {
  const known = trusted.get(scenario) ?? new Set()
  if (run.violations.every(({ property }) => known.has(property))) return run
  const { violations } = simulate(scenario, options)
  const isSame = violations.every(({ message }, index) => message === run.violations[index]?.message)
  if (!isSame) return { ...run, violations }
  for (const { property } of violations) known.add(property)
  trusted.set(scenario, known)
  return run
}
