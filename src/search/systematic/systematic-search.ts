// Systematic fault injection. A run without faults lists the calls, and each distinct call (a
// "site") is then failed in each mode, one fault per run. Those runs reveal further calls, such as
// rollbacks, retries and reconnections, which are failed as the second fault of a pair. All runs
// share one seed, so a run equals the one that it was derived from until its last fault. The order
// of the trials does not depend on the budget, so the seed's label alone finds a failure again.

import {
  type CallFaultKind,
  failsCalls,
  isServiceFaults,
} from '../../simulator/faults/service-faults.ts'
import type { Diagnostic } from '../../simulator/kernel/diagnostics.ts'
import { assert } from '../../simulator/kernel/errors.ts'
import { isStalledRequest } from '../../simulator/simulation/calls/service-kinds.ts'
import { ServiceModel } from '../../simulator/simulation/calls/service-model.ts'
import { hasAcceptedViolation } from '../../simulator/simulation/faults/fault-log.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { Call } from '../../simulator/trace/calls/call.ts'
import {
  addCallFaults,
  createBasePlan,
  listChaosOnRealCode,
  selectSearchedVariant,
  throttleLoops,
} from '../runs/base-plan.ts'
import { runOverheads } from '../runs/run-costs.ts'
import { formatSystematicSeed } from '../runs/run-name.ts'
import type { RunForecast } from '../runs/run-sequence.ts'
import { countInShard, type Shard } from '../runs/shard.ts'
import { addFaultCounts, type CallCoverage, type FaultCounts, omitZeros } from './call-coverage.ts'
import {
  describeFailedBaseline,
  describeMissingTraffic,
  describeUntestedCalls,
} from './call-diagnostics.ts'
import { ChaosActions } from './chaos-actions.ts'
import { failureModes } from './failure-modes.ts'
import { TrialBudget } from './trial-budget.ts'
import { getTrialTier, type Trial, TrialPlanner } from './trial-planner.ts'
import type { QueueState, TrialQueue } from './trial-queue.ts'

/** `serviceFaults()` gets a budget of this many runs without faults, and more for each seed. */
const serviceRunsMin = 125
const serviceRunsPerSeed = 2.5
/** It also gets a run for each site of the workload, up to this many. */
const siteRunsMax = 30
/** The whole budget of `chaos()`. */
const chaosRunsPerSeed = 1.25

export interface SystematicLimits {
  /** Tries only this shard's single faults, and the pairs that begin with them. */
  readonly shard?: Shard | undefined
  /** Whether a share of the stage's time, by default all, has passed. That ends a search early. */
  readonly isOutOfTime?: ((share?: number) => boolean) | undefined
  /** Leaves `isOutOfTime` as the only limit. */
  readonly ignoresBudget?: boolean
  readonly resumeFrom?: SearchPosition | undefined
  /** Receives each new forecast of the stage, which may be read between runs. */
  readonly onForecast?: (forecast: RunForecast) => void
}

/** Where a search continues. It is plain data, so that another thread or machine can take it up. */
export interface SearchPosition {
  /** Selects the seed of all runs. */
  readonly number: number
  /** This many single faults come last, because an earlier campaign has tried them. */
  readonly postponed: number
  /** Absent before the campaign's first systematic run. */
  readonly state?: SearchState
  /** The race runs that have passed in this campaign. */
  readonly raceRuns?: number
}

interface SearchState {
  readonly queue: QueueState<Trial>
  readonly hasSingles: boolean
  readonly knownSites: readonly string[]
  readonly revealedCalls: readonly string[]
  readonly triedSites: readonly string[]
  readonly tried: readonly string[]
  readonly survived: FaultCounts
  readonly runCount: number
  readonly extraRunCount: number
}

export class SystematicSearch {
  /** The part of the budget that is left for dense runs, in events. */
  denseBudget = 0
  /** The cost of the run without faults, in events. */
  baselineCost = 0
  /** Lists the remaining plans, if their runs are of average length and reveal no further calls. */
  listUpcoming: () => Iterable<Plan> = () => []
  runCount = 0
  /** How many of the runs tear a write or stall a request. */
  extraRunCount = 0
  private readonly base: Plan
  /** The variant that the runs' parameters select. */
  readonly scenario: Scenario
  private readonly planner: TrialPlanner
  private readonly isFurther: boolean
  private baselineCalls: readonly Call[] = []
  private hasFailed = false
  private triedSites = new Set<string>()
  private tried = new Set<string>()
  private survived = summarizeTrials([])
  private triedSingles = 0
  private acceptedFaults = 0
  private shard: Shard | undefined
  private singlesOfOtherShards = 0

  /**
   * @param number Selects the seed of all runs.
   * @param isFurther Whether another generated workload has been searched before this one.
   */
  constructor(declared: Scenario, number: number, isFurther = false) {
    const seed = formatSystematicSeed(number)
    const scenario = selectSearchedVariant(declared, seed)
    this.base = createBasePlan(declared, seed)
    this.scenario = scenario
    this.isFurther = isFurther
    this.planner = new TrialPlanner(scenario, [
      ...scenario.faults
        .filter(isServiceFaults)
        .map(({ service }) => new ServiceModel(scenario, service)),
      ...listChaosOnRealCode(scenario).map((generator) => new ChaosActions(scenario, generator)),
    ])
  }

  /**
   * Yields each run, until no trial is left or the budget for this many seeds is spent.
   * @param execute Runs a plan with the option `recordCalls`.
   */
  *run(
    seedCount: number,
    execute: (plan: Plan) => Run,
    { shard, isOutOfTime, ignoresBudget, resumeFrom }: SystematicLimits = {},
  ): Generator<Run> {
    const { base, planner } = this
    const baseline = execute(base)
    this.runCount++
    this.hasFailed = baseline.verdict === 'violated'
    if (this.hasFailed) {
      yield baseline
      return
    }
    this.baselineCalls = listOpenCalls(baseline)
    planner.addSingleFaults(this.baselineCalls)
    this.shard = shard
    if (shard !== undefined) this.singlesOfOtherShards = planner.queue.keepShard(shard)
    if (resumeFrom !== undefined) this.resume(resumeFrom)
    if (seedCount < Infinity)
      this.denseBudget = getDenseRunsPerSeed(this.scenario) * seedCount * measureCost(baseline)
    const siteRuns = Math.min(planner.workloadSites.size, siteRunsMax)
    const budgetInRuns = this.isService
      ? serviceRunsMin + siteRuns + serviceRunsPerSeed * seedCount
      : chaosRunsPerSeed * seedCount
    const baselineCost = measureCost(baseline)
    this.baselineCost = baselineCost
    const budget = new TrialBudget(
      budgetInRuns * baselineCost - this.denseBudget,
      baselineCost,
      seedCount,
    )
    const throttled = throttleLoops(this.scenario, base, baseline)
    const createPlan = (trial: Trial) => addCallFaults(throttled, listFaults(trial))
    this.listUpcoming = function* () {
      const estimate = budget.copy()
      for (const trial of takeTrials(planner.queue.copy(), estimate, ignoresBudget)) {
        estimate.charge(budget.meanCost, getTrialTier(trial))
        yield createPlan(trial)
      }
    }
    yield baseline
    for (const trial of takeTrials(planner.queue, budget, ignoresBudget)) {
      const faults = listFaults(trial)
      const run = execute(createPlan(trial))
      budget.charge(measureCost(run), getTrialTier(trial))
      if (trial.parent === null) this.triedSingles++
      this.runCount++
      if (faults.some(isExtraFault)) this.extraRunCount++
      this.markTried(trial)
      this.hasFailed ||= run.verdict === 'violated'
      if (run.verdict === 'passed' && faults.every((fault) => run.callFaults!.includes(fault))) {
        if (run.acceptedFailures === undefined)
          this.survived = addFaultCounts(this.survived, summarizeTrials([trial]))
        else if (trial.parent === null) this.acceptedFaults++
        if (!hasAcceptedViolation(run.acceptedFailures))
          planner.addPairs(trial, listOpenCalls(run), !this.isFurther)
      }
      yield run
      if (isOutOfTime?.()) return
    }
  }

  /** Returns `null` if a run has failed, or no trial is left. */
  save(): SearchState | null {
    const { queue, knownSites, revealedCalls } = this.planner
    if (this.hasFailed || queue.listRemaining().length === 0) return null
    return {
      queue: queue.save(),
      hasSingles: queue.hasSingles,
      knownSites: [...knownSites],
      revealedCalls: [...revealedCalls],
      triedSites: [...this.triedSites],
      tried: [...this.tried],
      survived: this.survived,
      runCount: this.runCount,
      extraRunCount: this.extraRunCount,
    }
  }

  private resume({ postponed, state }: SearchPosition): void {
    const { planner } = this
    for (const trial of planner.queue.postpone(postponed)) this.markTried(trial)
    if (state === undefined) return
    this.triedSingles = planner.queue.restore(state.queue)
    planner.knownSites = new Set(state.knownSites)
    planner.revealedCalls = new Set(state.revealedCalls)
    this.triedSites = new Set(state.triedSites)
    this.tried = new Set(state.tried)
    this.survived = state.survived
    this.runCount = state.runCount
    this.extraRunCount = state.extraRunCount
  }

  private markTried({ label, site }: Trial): void {
    this.tried.add(label)
    this.triedSites.add(site)
  }

  get coverage(): CallCoverage {
    const skipped = summarizeTrials(this.planner.queue.listRemaining())
    const totals = this.planner.countFaults(this.baselineCalls)
    const { omittedRepeats } = totals
    const omittedFaults = countInShard(totals.omittedFaults, this.shard)
    const omittedByOthers = totals.omittedFaults - omittedFaults
    const possibleFaults = totals.possibleFaults - this.singlesOfOtherShards - omittedByOthers
    assert(
      this.triedSingles + skipped.singleFaults + omittedFaults === possibleFaults,
      'every possible single fault is either tried or counted as left out',
    )
    const { acceptedFaults } = this
    const inconclusiveFaults = this.triedSingles - this.survived.singleFaults - acceptedFaults
    const unusedKinds = this.listUnusedKinds()
    const omittedCalls = [...this.planner.revealedCalls].filter(
      (label) => !this.tried.has(label) && !skipped.calls.includes(label),
    )
    return {
      runs: this.runCount,
      ...this.survived,
      skipped: { ...skipped, calls: skipped.calls.filter((label) => !this.tried.has(label)) },
      ...omitZeros({
        possibleFaults,
        acceptedFaults,
        inconclusiveFaults,
        omittedFaults,
        omittedRepeats,
      }),
      ...(omittedCalls.length > 0 && { omittedCalls }),
      ...(unusedKinds.length > 0 && { unusedKinds }),
    }
  }

  /** Why a pass of these runs may mean less than it seems. */
  get diagnostics(): Diagnostic[] {
    if (!this.isService || this.hasFailed) return []
    const { queue, workloadSites } = this.planner
    const untested = queue.listRemaining('calls').filter(({ site }) => !this.triedSites.has(site))
    const hasRaces = this.scenario.faults.some(
      (it) => isServiceFaults(it) && it.service.delaysManyCalls,
    )
    return [
      ...describeFailedBaseline(this.baselineCalls, this.scenario),
      ...(hasRaces ? describeMissingTraffic(this.baselineCalls) : []),
      ...describeUntestedCalls(untested.map(({ site }) => workloadSites.get(site)!)),
    ]
  }

  private get isService(): boolean {
    return this.scenario.faults.some(isServiceFaults)
  }

  /** Lists the kinds that `include` could add, and that apply to some call. */
  private listUnusedKinds(): CallFaultKind[] {
    const { scenario, baselineCalls } = this
    const settings = scenario.faults.filter(isServiceFaults).map(({ service }) => service)
    const models = settings.map(
      (service) => new ServiceModel(scenario, { ...service, kinds: service.suggestedKinds }),
    )
    const applicable = failureModes.filter(
      (mode) =>
        !settings.some(({ kinds }) => kinds.includes(mode.kind)) &&
        models.some((model) =>
          baselineCalls.some((call) =>
            mode.kind === 'disk-error'
              ? model.suggestsDiskErrors(call)
              : model.createAction(call, { ...mode, phase: 'request' }),
          ),
        ),
    )
    return [...new Set(applicable.map(({ kind }) => kind))]
  }
}

/** The caller charges each trial to the budget before it takes the next. */
function* takeTrials(
  queue: TrialQueue<Trial>,
  budget: TrialBudget,
  ignoresBudget = false,
): Generator<Trial> {
  while (ignoresBudget || budget.allowsTrial(queue.firstTier)) {
    const trial = queue.take()
    if (trial === undefined) return
    yield trial
  }
}

function listFaults({ parent, fault }: Trial): Trial['fault'][] {
  return parent ? [parent.fault, fault] : [fault]
}

/** Whether a scenario has systematic runs: with `serviceFaults()`, or `chaos()` on real code. */
export function supportsSystematicSearch(declared: Scenario, number: number): boolean {
  const scenario = selectSearchedVariant(declared, formatSystematicSeed(number))
  return scenario.faults.some(isServiceFaults) || listChaosOnRealCode(scenario).length > 0
}

/** Whether dense or race runs that have cost this many events may go on. */
export function isWithinLimits(
  cost: number,
  budget: number,
  { ignoresBudget = false, isOutOfTime }: SystematicLimits,
): boolean {
  return budget > 0 && (cost < budget || ignoresBudget) && !isOutOfTime?.()
}

/** In events. */
export function measureCost({ events }: Run): number {
  return events + runOverheads.systematic
}

/**
 * Returns the budget of dense runs for each seed, in runs without faults; 0 if there are none. A
 * function as the option `operations` gets less, because its one systematic workload may be small.
 */
function getDenseRunsPerSeed({ faults, drawOperations, nodes }: Scenario): number {
  if (!faults.some(failsCalls)) return 0
  if (drawOperations !== undefined) return 1
  const hasFunction = Object.values(nodes).some(
    ({ definition }) => definition.isDriver && definition.operations !== null,
  )
  return hasFunction ? 0.25 : 0
}

/** Lists the calls that were made before the test ended the faults. */
function listOpenCalls({ calls }: Run): Call[] {
  return calls!.filter(({ request }) => !request.followsEndOfFaults)
}

function summarizeTrials(trials: readonly Trial[]): FaultCounts {
  const pairs = trials.filter(({ parent }) => parent !== null).length
  const calls = [...new Set(trials.map(({ label }) => label))]
  return { calls, singleFaults: trials.length - pairs, pairs }
}

/** Whether it tears a write or stalls a request. Such a run counts towards no number of runs. */
export function isExtraFault(fault: Trial['fault']): boolean {
  return fault.tears !== undefined || isStalledRequest(fault)
}
