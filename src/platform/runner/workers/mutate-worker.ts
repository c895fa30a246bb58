// The worker thread of mutation testing. A trial is one run: a seed, or a guided run, in
// which `GuidedSearch` picks the faults as the run proceeds.

import { listWork, scheduleCampaign } from '../../../search/campaign/stages.ts'
import { GuidedSearch } from '../../../search/guided/guided-search.ts'
import { getErrorMessage } from '../../../simulator/kernel/errors.ts'
import { planOf } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { isExpectedIn } from '../../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import type { SeedRange } from '../campaign/generations.ts'
import { countSeeds } from '../campaign/generations.ts'
import { MutantSwitch } from '../mutation/mutant-switch.ts'
import { createReloadableModule } from '../mutation/restartable-code.ts'
import type { Baseline, BaselineRun, FailedTrial, MutantResult, Trial } from '../mutation/trial.ts'
import { watchdogLayout } from '../threads/watchdog.ts'
import { beginTask } from '../threads/worker-task.ts'

export interface CodeTask {
  /** Bundled code that contains the scenarios and all mutants. */
  readonly code: string
  /** The number of mutants in the code. */
  readonly mutants: number
  readonly mutatesClients: boolean
  /** Progress counters shared with the watchdog. */
  readonly vitals: Int32Array
}

/** Runs a scenario without mutations. */
export interface BaselineTask extends CodeTask {
  /** The scenario's index in the bundle. */
  readonly scenario: number
  readonly seeds: SeedRange
  /** Whether guided runs follow the seeds. */
  readonly addsGuidedRuns: boolean
}

/** Runs a mutant until a trial kills it. */
export interface MutantTask extends CodeTask {
  readonly mutant: number
  /** The trials that cover the mutated code, each with its baseline trace hash. */
  readonly trials: readonly (Trial & { readonly hash: string })[]
  /** Expected violations and `sometimes` properties that these trials must still reach. */
  readonly expectedProperties: readonly (Trial & { readonly name: string })[]
  /** By scenario index: a run that reaches this many events kills the mutant. */
  readonly eventLimits: ReadonlyMap<number, number>
}

/** Worker entry point: runs a baseline or a mutant. */
export default async function work(
  task: BaselineTask | MutantTask,
): Promise<Baseline | MutantResult> {
  beginTask(task.vitals)
  const runner = await createRunner(task)
  return 'mutant' in task ? runner.runMutant(task) : runner.runBaseline(task)
}

let cachedModule: {
  readonly code: string
  readonly reload: Awaited<ReturnType<typeof createReloadableModule>>
  readonly mutantSwitch: MutantSwitch
} | null = null

interface Runner {
  runBaseline(task: BaselineTask): Baseline
  runMutant(task: MutantTask): MutantResult
}

/** Creates a runner of scenarios with fresh module state and one mutant, or none, enabled. */
export async function createRunner({ code, mutants, mutatesClients }: CodeTask): Promise<Runner> {
  if (cachedModule?.code !== code)
    cachedModule = {
      code,
      reload: await createReloadableModule(code),
      mutantSwitch: new MutantSwitch(mutants, mutatesClients),
    }
  const { mutantSwitch } = cachedModule
  const loaded = await cachedModule.reload()
  const scenarios = (loaded.scenarios as readonly Scenario[]).map((scenario) =>
    mutantSwitch.wrapScenario(scenario),
  )
  const guidedSearches: GuidedSearch[] = []

  /** Runs the seeds and guided runs without mutations, recording which mutants each one covers. */
  function runBaseline({ scenario, seeds, addsGuidedRuns, vitals }: BaselineTask): Baseline {
    const baselineRuns: BaselineRun[] = []
    const tally = { seeds: 0, failed: 0, events: 0, guidedRuns: 0, eventsOfGuidedRuns: 0 }
    const attempt = (trial: Trial): FailedTrial | null => {
      mutantSwitch.reached.fill(0)
      const { reason, ...outcome } = runTrial(trial, vitals)
      if (reason !== null) return { ...trial, reason }
      if (trial.type === 'seed') {
        tally.seeds++
        tally.events += outcome.events
      } else {
        tally.guidedRuns++
        tally.eventsOfGuidedRuns += outcome.events
      }
      baselineRuns.push({ ...trial, ...outcome, reached: mutantSwitch.reached.slice() })
      return null
    }
    mutantSwitch.activeMutant = 0
    const schedule = scheduleCampaign(scenarios[scenario]!, {
      offered: addsGuidedRuns ? ['guided'] : [],
      seedCount: countSeeds(seeds),
      firstNumber: seeds.first,
      effort: 'light',
      turns: 'none',
    })
    for (const work of listWork(schedule, [seeds], () => tally)) {
      const { first, last } = work.kind === 'seed' ? work.seeds : work
      for (let number = first; number <= last; number++) {
        const failure = attempt({
          scenario,
          type: work.kind === 'seed' ? 'seed' : 'guidedRun',
          number,
        })
        if (failure !== null) return { runs: baselineRuns, failure }
      }
    }
    return { runs: baselineRuns, failure: null }
  }

  function runMutant({
    mutant,
    trials,
    expectedProperties,
    eventLimits,
    vitals,
  }: MutantTask): MutantResult {
    mutantSwitch.activeMutant = mutant
    for (const [index, limit] of eventLimits) {
      const scenario = scenarios[index]!
      scenarios[index] = { ...scenario, events: Math.min(scenario.events, limit) }
    }
    let traceChanged = false
    const reachedKeys = new Set<string>()
    for (const { hash, ...trial } of trials) {
      const { reason, ...outcome } = runTrial(trial, vitals)
      if (outcome.events >= eventLimits.get(trial.scenario)!) {
        const flood = `it has not ended after ${outcome.events} events, far more than without the mutation; do its nodes flood each other with messages, or set timers without end?`
        return { type: 'killed', failure: { ...trial, reason: flood } }
      }
      if (reason !== null) return { type: 'killed', failure: { ...trial, reason } }
      if (outcome.hash !== hash) traceChanged = true
      for (const name of outcome.reachedProperties) reachedKeys.add(`${trial.scenario} ${name}`)
    }
    const missing = expectedProperties.find(
      ({ scenario, name }) => !reachedKeys.has(`${scenario} ${name}`),
    )
    if (missing === undefined) return { type: 'survived', traceChanged }
    const { name, ...trial } = missing
    return { type: 'killed', failure: { ...trial, reason: `no run shows ${name} any more` } }
  }

  function runTrial({ scenario: index, type, number }: Trial, vitals: Int32Array): TrialOutcome {
    vitals[watchdogLayout.runsOffset]!++
    const scenario = scenarios[index]!
    try {
      if (type === 'guidedRun') {
        guidedSearches[index] ??= new GuidedSearch(scenario)
        const { events, failingRun } = guidedSearches[index].run(number, {})
        return failingRun === null
          ? { events, hash: `${events}`, reachedProperties: [], reason: null }
          : summarizeRun(scenario, failingRun)
      }
      const plan = planOf(scenario, number)
      return summarizeRun(
        scenario,
        simulate(scenario, {
          plan,
          // Skip the check for mutated messages, and include payloads and states in the hash.
          messages: 'trusted',
          deepHash: 'exact',
        }),
      )
    } catch (error) {
      // The run cannot continue: for example, virtual time does not advance or a node sends to an
      // unknown node.
      return { events: 0, hash: '', reachedProperties: [], reason: getErrorMessage(error) }
    }
  }

  return { runBaseline, runMutant }
}

interface TrialOutcome {
  readonly events: number
  readonly hash: string
  /** The violated properties and the `sometimes` properties that the run reached. */
  readonly reachedProperties: readonly string[]
  /** The violated property or error that fails the trial; `null` if it passes. */
  readonly reason: string | null
}

function summarizeRun(scenario: Scenario, run: Run): TrialOutcome {
  const { events, hash, verdict, violations, properties } = run
  const unexpected = violations.find(({ property }) => !isExpectedIn(scenario, run.plan, property))
  const reason =
    unexpected?.property ?? (verdict === 'undecided' ? 'it is not decided within its limits' : null)
  const reached = properties.filter(({ type, exercised }) => type === 'sometimes' && exercised > 0)
  const reachedProperties = [
    ...violations.map(({ property }) => property),
    ...reached.map(({ name }) => name),
  ]
  return { events, hash, reachedProperties, reason }
}
