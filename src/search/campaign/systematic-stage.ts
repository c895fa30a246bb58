// The first stage of a campaign: the systematic runs of one workload and, if the operations are
// generated, those of further workloads and then dense runs. Race runs end it.

import type { DiagnosticSet } from '../../simulator/kernel/diagnostics.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run, SimulationOptions } from '../../simulator/simulation/simulation.ts'
import { computeRaceBudget, hasRaceRuns, RaceRuns } from '../races/race-runs.ts'
import type { SearchKind } from '../runs/run-kinds.ts'
import { createRunOptions, type RunSequence } from '../runs/run-sequence.ts'
import { addCallCoverage, type CallCoverage, omitZeros } from '../systematic/call-coverage.ts'
import { DenseSearch } from '../systematic/dense-search.ts'
import {
  isExtraFault,
  measureCost,
  type SearchPosition,
  type SystematicLimits,
  SystematicSearch,
} from '../systematic/systematic-search.ts'

/** What the stage needs from its campaign. */
interface StageContext {
  /** The runs get the budget of this many seeds. */
  readonly seedCount: number
  readonly limits: SystematicLimits
  /** The stage ends once the campaign has this many failures. */
  readonly failuresMax: number
  readonly diagnostics: DiagnosticSet
  /** Executes and counts a run. */
  readonly execute: (options: SimulationOptions & { readonly plan: Plan }, kind: SearchKind) => Run
  readonly countFailures: () => number
}

interface StageResult {
  readonly callCoverage: CallCoverage
  /** Where runs with the limit `resumeFrom` have stopped, if they can continue. */
  readonly position: SearchPosition | undefined
}

/** Further generated workloads are searched until the systematic runs number this many per seed. */
const workloadRunsPerSeed = 1.5

/** With a time limit, the runs before the race runs get this share of the stage's time. */
const timeShareBeforeRaces = 0.75

/** @param number Selects the seed that the runs of the first workload share. */
export function* runSystematicStage(
  scenario: Scenario,
  number: number,
  context: StageContext,
): RunSequence<StageResult> {
  const { seedCount, limits, execute } = context
  const { postponed = 0, raceRuns: earlierRaceRuns = 0 } = limits.resumeFrom ?? {}
  const first = new SystematicSearch(scenario, number)
  // A stage that is continued must not repeat its race runs.
  const races = new RaceRuns(scenario, number + postponed + earlierRaceRuns, limits)
  let earlierCost = 0
  const getRaceBudget = () =>
    computeRaceBudget(first.scenario, {
      seedCount,
      baselineCost: first.baselineCost,
      earlierCost,
      shardCount: limits.shard?.count,
    })
  const listRaceRuns = () => races.listUpcoming(getRaceBudget(), first.baselineCost)
  const timeShare = hasRaceRuns(first.scenario) ? timeShareBeforeRaces : 1
  const coverage = yield* searchWorkloads(scenario, number, first, {
    ...context,
    limits: {
      ...limits,
      isOutOfTime: () => limits.isOutOfTime?.(timeShare) ?? false,
      onForecast: (listRuns) =>
        limits.onForecast?.(function* () {
          yield* listRuns()
          yield* listRaceRuns()
        }),
    },
    execute(options, kind) {
      const run = execute(options, kind)
      earlierCost += measureCost(run)
      return run
    },
  })
  limits.onForecast?.(listRaceRuns)
  const runs = races.run(getRaceBudget(), (plan) => execute(createRunOptions(plan), 'race'))
  const raceRuns = earlierRaceRuns + (yield* countPassing(runs, context))
  const state = limits.resumeFrom && first.save()
  return {
    callCoverage: {
      ...coverage,
      ...omitZeros({ raceRuns }),
      ...(raceRuns > 0 && races.hasUntriedChanges && { hasUntriedChanges: true }),
    },
    position: state ? { ...limits.resumeFrom!, state, raceRuns } : undefined,
  }
}

/** Executes the systematic and the dense runs. */
function* searchWorkloads(
  scenario: Scenario,
  number: number,
  first: SystematicSearch,
  context: StageContext,
): RunSequence<CallCoverage> {
  const { seedCount, limits, execute } = context
  const dense = new DenseSearch(scenario, number, limits)
  const listDenseRuns = () => dense.listUpcoming(first.denseBudget, first.baselineCost)
  // A bug may need both a fault and an input that the first generated workload lacks.
  const hasMoreWorkloads = scenario.drawOperations !== undefined && seedCount < Infinity
  const runsMax = hasMoreWorkloads ? workloadRunsPerSeed * seedCount : 0
  function* listRunsFrom(search: SystematicSearch, earlierRuns: number) {
    let runCount = earlierRuns + search.runCount - search.extraRunCount
    for (const plan of search.listUpcoming()) {
      if (!plan.faults.some(({ fault }) => fault.type === 'call' && isExtraFault(fault))) runCount++
      yield plan
    }
    for (; runCount < runsMax; runCount++) yield null
    yield* listDenseRuns()
  }
  limits.onForecast?.(() => listRunsFrom(first, 0))
  let callCoverage = yield* searchWorkload(first, context)
  const canContinue = () => context.countFailures() === 0 && !limits.isOutOfTime?.()
  const fromStart = { ...context, limits: { ...limits, resumeFrom: undefined } }
  // Torn writes and stalled requests must not displace a further workload.
  let { extraRunCount } = first
  const countRuns = () => callCoverage.runs - extraRunCount
  for (let next = number + 1; countRuns() < runsMax && canContinue(); next++) {
    const further = new SystematicSearch(scenario, next, true)
    limits.onForecast?.(() => listRunsFrom(further, countRuns()))
    callCoverage = addCallCoverage(callCoverage, yield* searchWorkload(further, fromStart))
    extraRunCount += further.extraRunCount
  }
  limits.onForecast?.(listDenseRuns)
  const runs = dense.run(first.denseBudget, (plan) => execute({ plan }, 'dense'))
  return { ...callCoverage, ...omitZeros({ denseRuns: yield* countPassing(runs, context) }) }
}

function* searchWorkload(
  search: SystematicSearch,
  { seedCount, limits, failuresMax, diagnostics, execute, countFailures }: StageContext,
): RunSequence<CallCoverage> {
  const runPlan = (plan: Plan) => execute(createRunOptions(plan), 'systematic')
  for (const _run of search.run(seedCount, runPlan, limits)) {
    if (countFailures() >= failuresMax) break
    yield
  }
  for (const diagnostic of search.diagnostics) diagnostics.add(diagnostic)
  return search.coverage
}

function* countPassing(
  runs: Iterable<Run>,
  { failuresMax, countFailures }: StageContext,
): RunSequence<number> {
  if (countFailures() >= failuresMax) return 0
  let passed = 0
  for (const run of runs) {
    if (run.verdict === 'passed') passed++
    if (countFailures() >= failuresMax) break
    yield
  }
  return passed
}
