import type { Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import { isSuite } from '../../simulator/simulation/scenario/rough-runs.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { drawParameters, selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { hasMovableFaults } from '../fault-model/fault-templates.ts'
import { formatGuidedSeed, parseGuidedRunNumber } from '../runs/run-name.ts'
import {
  ConfirmedRun,
  createVariant,
  type GuidedRunResult,
  type RunOptions,
  type Variant,
} from './confirmed-run.ts'
import { listTurns, type StrategyKind } from './strategy/strategy.ts'
import { profileSeed, profileTraffic } from './strategy/traffic-profile.ts'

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
 * as data).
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
   * @param options `perils` enables fault coverage.
   * @throws UsageError if a violation does not recur on replay.
   */
  run(runNumber: number, options: RunOptions = {}): GuidedRunResult {
    return this.prepare(runNumber).execute(options)
  }

  /** Replays a guided run from its plan, which the checks for shared memory need. */
  repeat(runNumber: number, options: RunOptions): Run {
    return this.prepare(runNumber).repeat(options)
  }

  /** Executes a guided run, and returns its decisions as a plan. */
  recordPlan(runNumber: number): Plan {
    return this.prepare(runNumber).recordPlan()
  }

  private prepare(runNumber: number): ConfirmedRun {
    const seed = formatGuidedSeed(runNumber)
    const variant = this.getVariant(seed)
    this.rotation ??= this.planRotation()
    const { turns, horizon } = this.rotation
    const identity = { seed, kind: turns.at((runNumber - 1) % turns.length)!, horizon }
    return new ConfirmedRun(variant, identity, this.until)
  }

  /** Profiles one variant for all, since a swarm may have as many variants as runs. */
  private planRotation(): Rotation {
    const { scenario, faultModel } = this.getVariant(profileSeed)
    if (!hasMovableFaults(scenario)) return { turns: ['mixed'] }
    const until = Math.min(this.until ?? scenario.until, faultModel.context.until)
    const traffic = profileTraffic(faultModel, { until })
    return { turns: listTurns(faultModel, traffic, isSuite(scenario)), horizon: traffic.horizon }
  }

  private getVariant(seed: string): Variant {
    const parameters = drawParameters(this.scenario, seed)
    // A variant is the scenario rebuilt with particular values of its parameters.
    const key = JSON.stringify(parameters ?? {})
    let variant = this.variants.get(key)
    if (!variant) {
      const scenario = parameters ? selectVariant(this.scenario, { parameters }) : this.scenario
      variant = createVariant(scenario)
      if (this.variants.size >= cachedVariantsMax) this.variants.clear()
      this.variants.set(key, parameters && !this.variants.has(key) ? null : variant)
    }
    return variant
  }
}

/** Executes the guided run that a seed label names, if any, and returns it if it fails. */
export function findGuidedFailure(scenario: Scenario, seed: string | number): Run | null {
  const runNumber = parseGuidedRunNumber(seed)
  return runNumber === null ? null : new GuidedSearch(scenario).run(runNumber).failingRun
}
