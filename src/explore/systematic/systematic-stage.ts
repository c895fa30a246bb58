// The first stage of a campaign: the systematic runs of one workload and, if the operations are
// generated, those of further workloads and then dense runs.

import type { DiagnosticSet } from '../../simulator/kernel/diagnostics.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run, SimulationOptions } from '../../simulator/simulation/simulation.ts'
import { describeUndecidedRuns } from '../batch-diagnostics.ts'
import type { RunSequence } from '../run-sequence.ts'
import { addCallCoverage, type CallCoverage } from './call-coverage.ts'
import { runDense } from './dense-search.ts'
import {
  type SearchPosition,
  type SystematicLimits,
  SystematicSearch,
} from './systematic-search.ts'

/** What the stage needs from its campaign. */
interface StageContext {
  /** The runs get the budget of this many seeds. */
  readonly seedCount: number
  readonly limits: SystematicLimits
  /** The stage ends once the campaign has this many failures. */
  readonly failuresMax: number
  readonly diagnostics: DiagnosticSet
  readonly execute: (options: SimulationOptions & { readonly plan: Plan }) => Run
  /** Receives each run with a violation, which counts as a failure unless it is expected. */
  readonly addFailure: (run: Run) => void
  readonly countFailures: () => number
}

interface StageResult {
  readonly callCoverage: CallCoverage
  /** Where runs with the limit `resumeFrom` have stopped, if they can continue. */
  readonly position: SearchPosition | undefined
}

/** Further generated workloads are searched until the systematic runs number this many per seed. */
const workloadRunsPerSeed = 1.5

/** @param number Selects the seed that the runs of the first workload share. */
export function* runSystematicStage(
  scenario: Scenario,
  number: number,
  context: StageContext,
): RunSequence<StageResult> {
  const { seedCount, limits } = context
  const first = new SystematicSearch(scenario, number)
  let callCoverage = yield* searchWorkload(first, context)
  const state = limits.resumeFrom && first.save()
  const position = state ? { ...limits.resumeFrom!, state } : undefined
  // A bug may need both a fault and an input that the first generated workload lacks.
  const hasMoreWorkloads = scenario.drawOperations !== undefined && seedCount < Infinity
  const runsMax = hasMoreWorkloads ? workloadRunsPerSeed * seedCount : 0
  const canContinue = () => context.countFailures() === 0 && !limits.isOutOfTime?.()
  const fromStart = { ...context, limits: { ...limits, resumeFrom: undefined } }
  for (let next = number + 1; callCoverage.runs < runsMax && canContinue(); next++) {
    const further = new SystematicSearch(scenario, next, true)
    callCoverage = addCallCoverage(callCoverage, yield* searchWorkload(further, fromStart))
  }
  const denseRuns = yield* searchDense(scenario, number, first.denseBudget, context)
  return { callCoverage: denseRuns > 0 ? { ...callCoverage, denseRuns } : callCoverage, position }
}

function* searchWorkload(
  search: SystematicSearch,
  { seedCount, limits, failuresMax, diagnostics, execute, addFailure, countFailures }: StageContext,
): RunSequence<CallCoverage> {
  let undecided = 0
  for (const run of search.run(seedCount, (plan) => execute({ plan, recordCalls: true }), limits)) {
    if (run.verdict === 'undecided') undecided++
    if (run.verdict === 'violated') {
      addFailure(run)
      if (countFailures() >= failuresMax) break
    }
    yield
  }
  for (const diagnostic of search.diagnostics) diagnostics.add(diagnostic)
  if (undecided > 0)
    diagnostics.add(describeUndecidedRuns('systematic', undecided, search.coverage.runs))
  return search.coverage
}

/** Returns the number of passing runs. */
function* searchDense(
  scenario: Scenario,
  firstNumber: number,
  budget: number,
  { limits, failuresMax, diagnostics, execute, addFailure, countFailures }: StageContext,
): RunSequence<number> {
  if (countFailures() >= failuresMax) return 0
  const counts = { passed: 0, violated: 0, undecided: 0 }
  for (const run of runDense(scenario, firstNumber, budget, (plan) => execute({ plan }), limits)) {
    counts[run.verdict]++
    if (run.verdict === 'violated') addFailure(run)
    if (countFailures() >= failuresMax) break
    yield
  }
  const { passed, violated, undecided } = counts
  if (undecided > 0)
    diagnostics.add(describeUndecidedRuns('dense', undecided, passed + violated + undecided))
  return passed
}
