import type { Property } from '../../simulator/checkers/property.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { FaultCoveragePoint } from '../../simulator/simulation/faults/fault-coverage.ts'
import { needsHangConfirmation } from '../../simulator/simulation/properties/hang-confirmation.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { isSuite } from '../../simulator/simulation/scenario/rough-runs.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { drawParameters, selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { listPaths } from '../checked-runs.ts'
import { hasReachedLimit } from '../run-limits.ts'
import { formatGuidedSeed, parseGuidedRunNumber } from '../run-name.ts'
import { AllowedFaults, hasAimableFaults, hasMovableFaults } from './allowed-faults.ts'
import { restrictPins } from './allowed-pins.ts'
import { GuidedRun, type GuidedRunOptions } from './guided-run.ts'
import { SearchErrors } from './search-errors.ts'
import { listTurns, type StrategyKind } from './strategy/strategy.ts'
import { profileSeed, profileTraffic } from './strategy/traffic-profile.ts'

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
interface Variant {
  readonly scenario: Scenario
  /** The scenario with only those of its properties (`holds`) that a guided run may check. */
  readonly checked: Scenario
  readonly allowedFaults: AllowedFaults
}

interface Rotation {
  /** The kinds of strategy, which runs use in turn. */
  readonly turns: readonly StrategyKind[]
  /** See `TrafficProfile`. */
  readonly horizon?: Micros | undefined
}

const cachedVariantsMax = 512

/**
 * Guided search. An ordinary seed draws its faults before the run. A guided run
 * instead observes the nodes, and aims faults at particular steps and messages. It has no protocol
 * knowledge, and uses only faults that the scenario's generators can produce. A failure is
 * reported as the replay of the run's decisions as an ordinary plan (the inputs of a run,
 * as data). A violation of liveness counts only if the faults end (`healAt`), and the run did not
 * crash more nodes than the system can be expected to recover from.
 */
export class GuidedSearch {
  private readonly scenario: Scenario
  private readonly until: Micros | undefined
  /** By the JSON of their parameters. `null` if drawn once, like most variants of a large swarm. */
  private readonly variants = new Map<string, Variant | null>()
  /** `null` before the first run. */
  private rotation: Rotation | null = null

  /** @param until An earlier end time for each run, in µs. */
  constructor(scenario: Scenario, until?: Micros) {
    this.scenario = scenario
    this.until = until
  }

  /**
   * Executes one guided run, which is fully determined by its number.
   * @param options `vitals` are progress counters shared with a watchdog thread; `perils` enables
   *   fault coverage.
   * @throws UsageError if a violation does not recur on replay.
   */
  run(runNumber: number, options: Omit<GuidedRunOptions, 'until'> = {}): GuidedRunResult {
    const errors = new SearchErrors()
    let result: GuidedRunResult | undefined
    try {
      result = this.runAndReplay(runNumber, options, errors)
      return result
    } finally {
      // A failure that replays without the search is the user's, such as a stack overflow.
      if (!result?.failingRun)
        errors.assertNone(`guided run ${runNumber} of '${this.scenario.title}'`)
    }
  }

  private runAndReplay(
    runNumber: number,
    options: Omit<GuidedRunOptions, 'until'>,
    errors: SearchErrors,
  ): GuidedRunResult {
    const progress = options.vitals && { vitals: options.vitals }
    const { scenario, allowedFaults, start, recordPlan } = this.prepare(runNumber, progress)
    const guided = start(options, false, errors)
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
    const recorded = recordPlan()
    const replay = (until: Micros, plan = recorded) =>
      simulate(scenario, { plan: until < scenario.until ? { ...plan, until } : plan, ...progress })
    const replayed = replay(endsAt)
    if (replayed.violations.some(isFinding)) {
      const allowed = restrictPins(scenario, recorded, allowedFaults.deliveries, progress)
      const confirmed = allowed === recorded ? replayed : replay(latestEnd, allowed)
      return confirmed.violations.some(isFinding) ? { ...result, failingRun: confirmed } : result
    }
    if (endsAt < run.endedAt && replay(run.endedAt).violations.some(isFinding)) return result
    const { property, message } = run.violations.find(isFinding)!
    // Only the replay can tell a hang from a slow recovery.
    if (needsHangConfirmation(scenario) && isGoal(property)) return result
    throw new UsageError(
      `Guided run ${runNumber} of '${scenario.title}' violates '${property}', but passes when it is replayed: ${message}\nCheck that handlers and properties keep no state outside the nodes, and change no message after sending it. If they do not, this is a bug in lightcone.`,
    )
  }

  /** Replays a guided run from its plan, which the checks for shared memory need. */
  repeat(runNumber: number, options: Omit<GuidedRunOptions, 'until'>): Run {
    const progress = options.vitals && { vitals: options.vitals }
    const { checked, until, recordPlan } = this.prepare(runNumber, progress)
    return simulate(checked, { plan: recordPlan(), until, ...options })
  }

  /** Executes a guided run, and returns its decisions as a plan. */
  recordPlan(runNumber: number, progress: Pick<GuidedRunOptions, 'vitals'>): Plan {
    return this.prepare(runNumber, progress).recordPlan()
  }

  private prepare(runNumber: number, progress: Pick<GuidedRunOptions, 'vitals'> = {}) {
    const seed = formatGuidedSeed(runNumber)
    const { scenario, checked, allowedFaults } = this.getVariant(seed)
    const until = Math.min(this.until ?? scenario.until, scenario.until)
    this.rotation ??= this.planRotation(progress)
    const { turns, horizon } = this.rotation
    const identity = { seed, kind: turns.at((runNumber - 1) % turns.length)!, horizon }
    const start = (
      options: Omit<GuidedRunOptions, 'until'>,
      isRecorded: boolean,
      errors?: SearchErrors,
    ) => new GuidedRun(checked, allowedFaults, identity, { until, ...options }, isRecorded, errors)
    const recordPlan = () => {
      const recorded = start(progress, true)
      return recorded.toPlan(recorded.execute())
    }
    return { scenario, checked, allowedFaults, until, start, recordPlan }
  }

  /** Profiles one variant for all, since a swarm may have as many variants as runs. */
  private planRotation(options: Pick<GuidedRunOptions, 'vitals'>): Rotation {
    const { scenario, allowedFaults } = this.getVariant(profileSeed)
    if (!hasMovableFaults(scenario)) return { turns: ['mixed'] }
    const until = Math.min(this.until ?? scenario.until, allowedFaults.context.until)
    const traffic = profileTraffic(scenario, allowedFaults, { ...options, until })
    return { turns: listTurns(allowedFaults, traffic, isSuite(scenario)), horizon: traffic.horizon }
  }

  private getVariant(seed: string): Variant {
    const parameters = drawParameters(this.scenario, seed)
    // A variant is the scenario rebuilt with particular values of its parameters.
    const key = JSON.stringify(parameters ?? {})
    let variant = this.variants.get(key)
    if (!variant) {
      const scenario = parameters ? selectVariant(this.scenario, { parameters }) : this.scenario
      const checked = hasEndlessFaults(scenario)
        ? { ...scenario, holds: scenario.holds.filter((property) => !isLiveness(property)) }
        : scenario
      variant = { scenario, checked, allowedFaults: new AllowedFaults(scenario) }
      if (this.variants.size >= cachedVariantsMax) this.variants.clear()
      this.variants.set(key, parameters && !this.variants.has(key) ? null : variant)
    }
    return variant
  }
}

/** Executes the guided run that a seed label names, if any, and returns it if it fails. */
export function findGuidedFailure(
  scenario: Scenario,
  seed: string | number,
  options?: Pick<GuidedRunOptions, 'vitals'>,
): Run | null {
  const runNumber = parseGuidedRunNumber(seed)
  return runNumber === null ? null : new GuidedSearch(scenario).run(runNumber, options).failingRun
}

function hasEndlessFaults(scenario: Scenario): boolean {
  return scenario.healAt === null && hasAimableFaults(scenario)
}

function isLiveness({ type }: Property): boolean {
  return type === 'eventually'
}
