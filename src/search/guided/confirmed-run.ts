import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Property } from '../../simulator/properties/property.ts'
import type { FaultCoveragePoint } from '../../simulator/simulation/faults/fault-coverage.ts'
import { needsHangConfirmation } from '../../simulator/simulation/properties/hang-confirmation.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { restrictPins } from '../fault-model/allowed-pins.ts'
import { FaultModel } from '../fault-model/fault-model.ts'
import { hasAimableFaults } from '../fault-model/fault-templates.ts'
import { listPaths } from '../runs/checked-runs.ts'
import { hasReachedLimit } from '../runs/run-limits.ts'
import { formatRunName, formatRunSubject } from '../runs/run-name.ts'
import { GuidedRun, type GuidedRunIdentity, type GuidedRunOptions } from './guided-run.ts'
import { SearchErrors } from './search-errors.ts'

/** The outcome of a guided run. */
export interface GuidedRunResult {
  readonly events: number
  readonly isUndecided: boolean
  /** Whether it reached the limit on events, or a checker ran out of budget. */
  readonly isExhausted: boolean
  readonly paths: readonly string[]
  /** Fault coverage, if requested. */
  readonly faultCoverage: readonly FaultCoveragePoint[]
  /** The replayed run that violates a property; `null` if no violation was found. */
  readonly failingRun: Run | null
}

/** The scenario with one choice of the parameters that it lets each seed draw (`swarm`). */
export interface Variant {
  readonly scenario: Scenario
  /** The scenario with only those of its properties (`holds`) that a guided run may check. */
  readonly checked: Scenario
  readonly faultModel: FaultModel
}

export function createVariant(scenario: Scenario): Variant {
  const checked = hasEndlessFaults(scenario)
    ? { ...scenario, holds: scenario.holds.filter((property) => !isLiveness(property)) }
    : scenario
  return { scenario, checked, faultModel: new FaultModel(scenario) }
}

/** The options of `ConfirmedRun`'s methods. The end time is given to its constructor. */
export type RunOptions = Omit<GuidedRunOptions, 'until'>

/**
 * A guided run whose failure counts only as the replay of its decisions as an ordinary plan. A
 * violation of liveness counts only if the faults end (`healAt`), and the run did not crash more
 * nodes than the system can be expected to recover from.
 */
export class ConfirmedRun {
  private readonly variant: Variant
  private readonly identity: GuidedRunIdentity
  private readonly until: Micros

  /** @param until An earlier end time in µs. */
  constructor(variant: Variant, identity: GuidedRunIdentity, until = Infinity) {
    this.variant = variant
    this.identity = identity
    this.until = Math.min(until, variant.scenario.until)
  }

  /** @throws UsageError if a violation does not recur on replay. */
  execute(options: RunOptions): GuidedRunResult {
    const errors = new SearchErrors()
    let result: GuidedRunResult | undefined
    try {
      result = this.runAndReplay(options, errors)
      return result
    } finally {
      // A failure that replays without the search is the user's, such as a stack overflow.
      if (!result?.failingRun)
        errors.assertNone(
          `${formatRunName(this.identity.seed)} of '${this.variant.scenario.title}'`,
        )
    }
  }

  /** Replays the run from its plan, which the checks for shared memory need. */
  repeat(options: RunOptions): Run {
    const plan = this.recordPlan()
    return simulate(this.variant.checked, { plan, until: this.until, ...options })
  }

  /** Executes the run, and returns its decisions as a plan. */
  recordPlan(): Plan {
    const recorded = this.start({}, true)
    return recorded.toPlan(recorded.execute())
  }

  private start(options: RunOptions, isRecorded: boolean, errors?: SearchErrors): GuidedRun {
    const { variant, identity, until } = this
    const { checked, faultModel } = variant
    return new GuidedRun(checked, faultModel, identity, { until, ...options }, isRecorded, errors)
  }

  private runAndReplay(options: RunOptions, errors: SearchErrors): GuidedRunResult {
    const { scenario, faultModel } = this.variant
    const guided = this.start(options, false, errors)
    const run = guided.execute()
    const result = {
      events: run.events,
      isUndecided: run.verdict === 'undecided',
      isExhausted: hasReachedLimit(scenario, run),
      paths: listPaths(run),
      faultCoverage: run.perils ?? [],
      failingRun: null,
    }
    const checksLiveness = !hasEndlessFaults(scenario) && !guided.mayPreventRecovery
    const isGoal = (name: string) =>
      scenario.holds.some((property) => property.name === name && isLiveness(property))
    const isFinding = ({ property }: Violation) => checksLiveness || !isGoal(property)
    if (!run.violations.some(isFinding)) return result

    // A run that stops just short of the end skips the final checks that assume progress.
    const latestEnd = checksLiveness ? scenario.until : scenario.until - 1
    const endsAt = checksLiveness ? run.endedAt : Math.min(run.endedAt, latestEnd)
    const recorded = this.recordPlan()
    const replay = (until: Micros, plan = recorded) =>
      simulate(scenario, { plan: until < scenario.until ? { ...plan, until } : plan })
    const replayed = replay(endsAt)
    if (replayed.violations.some(isFinding)) {
      const allowed = restrictPins(faultModel, recorded)
      const confirmed = allowed === recorded ? replayed : replay(latestEnd, allowed)
      return confirmed.violations.some(isFinding) ? { ...result, failingRun: confirmed } : result
    }
    if (endsAt < run.endedAt && replay(run.endedAt).violations.some(isFinding)) return result
    const { property, message } = run.violations.find(isFinding)!
    // Only the replay can tell a hang from a slow recovery.
    if (needsHangConfirmation(scenario) && isGoal(property)) return result
    throw new UsageError(
      `${formatRunSubject(this.identity.seed)} of '${scenario.title}' violates '${property}', but passes when it is replayed: ${message}\nCheck that handlers and properties keep no state outside the nodes, and change no message after sending it. If they do not, this is a bug in lightcone.`,
    )
  }
}

function hasEndlessFaults(scenario: Scenario): boolean {
  return scenario.healAt === null && hasAimableFaults(scenario)
}

function isLiveness({ type }: Property): boolean {
  return type === 'eventually'
}
