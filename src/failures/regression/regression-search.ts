// A saved plan that passes shows little: the bug may be fixed, or an unrelated edit may have moved
// the run away from it. A file has up to three ways to find its failure again, tried in this order:
//
// 1. Its steps, if the run consists of steps (`step-replay.ts`). The code is steered through them.
// 2. Its schedule (`scheduled-run.ts`), which names the run's random decisions and the calls that its
//    faults hit. It is replayed by name, and then runs near it are tried (`variations.ts`).
// 3. Its prefix hashes (`saved-path.ts`), in a file without a schedule. Runs near the plan are tried
//    as well, but the hashes only tell how much of the saved run is left.
//
// The first run that fails ends the search. If none does, the first of the three that the file has
// decides between "handled" and "stale". Saved failures exist in each of these forms.
// The search is deterministic, and its budget is counted in events.

import { listWork, scheduleCampaign } from '../../search/campaign/stages.ts'
import { keepLinkRules } from '../../search/fault-model/pin-correction.ts'
import { ScenarioLimits } from '../../search/fault-model/scenario-limits.ts'
import { runOverheads } from '../../search/runs/run-costs.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { listPlanNodes, type Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import type { FailureRecord } from '../replay/failure-record.ts'
import { fitsScenario } from '../replay/original-plan.ts'
import { listTimedFaults, type NamedSend } from '../schedules/named-sends.ts'
import { ScheduledRun } from '../schedules/scheduled-run.ts'
import { supportsSteps } from '../trials/silence.ts'
import { restrictToProperty } from '../trials/trial-runner.ts'
import { compareMilestones, comparePrefixHashes } from './saved-path.ts'
import { skipLatePins } from './skipped-faults.ts'
import { StepReplay } from './step-replay.ts'
import { type Variation, Variations } from './variations.ts'

export type RegressionResult =
  /** The property fails in `run`, whose plan is an ordinary one. */
  | { readonly status: 'recurs'; readonly run: Run }
  /** A run reached the saved situation, and none failed. `reason` is a clause that names the step. */
  | { readonly status: 'handled'; readonly reason?: string }
  /** No run reached it. `reason` is a clause that says what is missing. */
  | { readonly status: 'stale'; readonly reason: string }

export const recurrenceNote =
  'The saved plan passes; the failure recurs in a run close to the saved one.'

const silenceRemark =
  '; its steps fail only with further losses, which correct code need not tolerate'

interface RegressionOptions {
  /** How many saved failures share the budget. */
  readonly failureCount?: number
  /** The test's number of seeds; by default, the scenario's. */
  readonly seeds?: number
}

/** An event costs this many ordinary ones here, because it is named. */
const namedEventCost = 2

/** The search's part of the work of a default campaign. The rest is left for the plain replays. */
const budgetFraction = 0.5
/** A failure whose situation was reached gets the share that it would have among this many. */
const handledShareDivisor = 4
const defaultSeeds = 100

/** The search near the saved failures of one scenario, which get equal shares of one budget. */
export class RegressionSearch {
  /** The work done so far, in events of an ordinary run. */
  cost = 0
  private readonly scenario: Scenario
  private readonly failureCount: number
  private readonly seeds: number
  private budget: number | undefined

  constructor(scenario: Scenario, { failureCount = 1, seeds }: RegressionOptions = {}) {
    this.scenario = scenario
    this.failureCount = failureCount
    this.seeds = seeds ?? scenario.seeds ?? defaultSeeds
  }

  /** Decides what has become of a failure whose plan fits the scenario, and passes. */
  check(saved: FailureRecord): RegressionResult {
    const failure = this.dropUnfitParts(saved)
    const scenario = restrictToProperty(
      selectVariant(this.scenario, failure.plan),
      failure.property,
    )
    const { plan, property, steps } = failure
    if (steps === undefined || !supportsSteps(scenario)) return this.searchNearby(scenario, failure)
    const replay = new StepReplay(scenario, plan, property, steps)
    const run = replay.findFailure()
    if (run !== null) return { status: 'recurs', run }
    const nearby = this.searchNearby(scenario, failure)
    const { isConclusive } = replay.progress
    const reason = replay.progress.reason + (replay.failsOnlyInSilence ? silenceRemark : '')
    return nearby.status === 'recurs'
      ? nearby
      : { status: isConclusive ? 'handled' : 'stale', reason }
  }

  private searchNearby(scenario: Scenario, failure: FailureRecord): RegressionResult {
    const limits = new ScenarioLimits(scenario)
    const variations = new Variations(scenario, limits, failure)
    const closest = variations.listClosest()
    const tryVariation = ({ plan, schedule }: Variation) => {
      const scheduled = new ScheduledRun(scenario, plan, schedule)
      const run = scheduled.execute()
      this.cost += runOverheads.seed + namedEventCost * run.events
      const fails = findViolation(run, failure) && isWithinLimits(run, failure, limits)
      return {
        run,
        pinnedReplies: scheduled.repliesPinnedByType,
        confirmed: fails ? this.confirm(scenario, scheduled.toPlan(run), failure) : null,
      }
    }
    const startCost = this.cost
    /** Why no run has reached the saved situation; `null` once one has. */
    let reason = failure.schedule ? undefined : comparePrefixHashes(scenario, failure)
    do {
      const isClose = closest.length > 0
      const { run, pinnedReplies, confirmed } = tryVariation(
        closest.shift() ?? variations.drawNext(),
      )
      if (confirmed !== null) return { status: 'recurs', run: confirmed }
      if (isClose && reason !== null && failure.schedule)
        reason = compareMilestones(failure.schedule.milestones, run, pinnedReplies)
    } while (this.cost - startCost < this.getShare(reason === null))
    for (const neighbour of variations.listNeighbours()) {
      const { confirmed } = tryVariation(neighbour)
      if (confirmed !== null) return { status: 'recurs', run: confirmed }
    }
    return reason ? { status: 'stale', reason } : { status: 'handled' }
  }

  /** Only the plan is known to fit the scenario. The other parts may name a node that has gone. */
  private dropUnfitParts({ original, schedule, ...rest }: FailureRecord): FailureRecord {
    const fits = (plan: Plan) => fitsScenario(this.scenario, { ...rest, plan })
    const nodes = listPlanNodes(selectVariant(this.scenario, rest.plan), rest.plan)
    const hasNodes = (send?: NamedSend) =>
      send === undefined || (nodes.includes(send.from) && nodes.includes(send.to))
    return {
      ...rest,
      ...(original && fits(original) && { original }),
      ...(schedule && {
        schedule: {
          ...schedule,
          anchors: schedule.anchors.filter(
            ({ previous, hit }) => hasNodes(previous) && hasNodes(hit),
          ),
          chosenFaults: schedule.chosenFaults.filter((timed) =>
            fits({ ...rest.plan, faults: [timed] }),
          ),
        },
      }),
    }
  }

  /** Returns the ordinary run of a plan, if it shows the failure. */
  private confirm(scenario: Scenario, plan: Plan, failure: FailureRecord): Run | null {
    const run = this.simulate(scenario, plan)
    const violation = findViolation(run, failure)
    if (violation === undefined) return null
    // Its pins were chosen for other messages, or have been stretched.
    const corrected = keepLinkRules(scenario, plan)
    if (corrected !== plan) return this.confirm(scenario, corrected, failure)
    // When it delayed a message, the run could not foresee `sim.endFaults()`.
    const restricted = skipLatePins(scenario, run)
    if (restricted !== null) return this.confirm(scenario, restricted.plan, failure)
    const { network } = plan
    if (network === undefined || violation.at <= (failure.plan.until ?? Infinity)) return run
    // After its end, a shrunk plan may lack operations that the property presupposes. It would then
    // fail without faults as well.
    const control = { ...plan, faults: [], conditions: [], network: { ...network, pins: [] } }
    return findViolation(this.simulate(scenario, control), failure) ? null : run
  }

  private simulate(scenario: Scenario, plan: Plan): Run {
    const run = simulate(scenario, { plan })
    this.cost += runOverheads.seed + run.events
    return run
  }

  private getShare(isReached: boolean): number {
    this.budget ??= budgetFraction * this.estimateCampaignCost()
    return this.budget / Math.max(this.failureCount, isReached ? handledShareDivisor : 1)
  }

  /** Extrapolates from one seed to all seeds and the guided runs that follow them. */
  private estimateCampaignCost(): number {
    const { scenario, seeds } = this
    const { events } = simulate(scenario, { seed: 1 })
    const schedule = scheduleCampaign(scenario, {
      offered: ['guided'],
      seedCount: seeds,
      firstNumber: 1,
      effort: 'quick',
      turns: 'none',
    })
    let tally = { seeds, failed: 0, events: seeds * events, guidedRuns: 0, eventsOfGuidedRuns: 0 }
    for (const work of listWork(schedule, [], () => tally))
      if (work.kind === 'guided')
        tally = { ...tally, guidedRuns: work.last, eventsOfGuidedRuns: work.last * events }
    return (seeds + tally.guidedRuns) * (runOverheads.seed + events)
  }
}

/** Sending to a node that shrinking has removed is not the saved bug. */
function findViolation({ violations }: Run, failure: FailureRecord): Violation | undefined {
  return violations.find(
    ({ property, unknownNode }) => property === failure.property && unknownNode === undefined,
  )
}

/** Faults that have moved may overlap, and take down more nodes than the scenario allows. */
function isWithinLimits(run: Run, { plan }: FailureRecord, limits: ScenarioLimits): boolean {
  const countExcess = (faults: Plan['faults']) =>
    limits.countOverBudget(
      listTimedFaults(faults, run.calls!).filter((timed) => limits.isGenerated(timed)),
    )
  return countExcess(run.plan.faults) <= countExcess(plan.faults)
}
