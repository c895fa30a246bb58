import type { Micros } from '../../kernel/time.ts'
import type { Peril } from '../../simulation/perils.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { simulate } from '../../simulation/simulate.ts'
import type { Run } from '../../simulation/simulation.ts'
import { drawParameters, selectVariant } from '../../simulation/swarm.ts'
import type { GuidedRun, GuidedRunOptions } from './guided-run.ts'
import { Hand } from './hand.ts'
import { LateDeliveryRun } from './late-delivery-run.ts'
import { Repertoire } from './repertoire.ts'

/** The outcome of a guided run. */
export interface Game {
  readonly events: number
  /** Its fault coverage, if requested. */
  readonly perils: readonly Peril[]
  /** The run of the plan that violates a property; `null` if it found none. */
  readonly won: Run | null
}

/** One guided run in so many is a late-delivery run, where the scenario allows late messages. */
const lateDeliveryOneIn = 5

/**
 * The guided search. A seed draws its faults before the run; a guided run watches the nodes and
 * injects faults, delays messages and aligns timers just after something has happened. It knows no
 * protocol, and uses only kinds of fault that the scenario's generators draw. A violation counts only
 * if it recurs when the run's decisions are replayed as an ordinary plan.
 */
export class Adversary {
  /** The faults that the scenario allows with its default parameters. */
  readonly repertoire: Repertoire
  private readonly scenario: Scenario
  private readonly until: Micros | undefined

  /** @param until ends runs early, in µs */
  constructor(scenario: Scenario, until?: Micros) {
    this.scenario = scenario
    this.until = until
    this.repertoire = new Repertoire(scenario)
  }

  /**
   * Makes the guided run with that number.
   * @param options as in `simulate`
   */
  play(number: number, options: Omit<GuidedRunOptions, 'until'> = {}): Game {
    const seed = `game ${number}`
    const parameters = drawParameters(this.scenario, seed)
    const scenario = parameters ? selectVariant(this.scenario, { parameters }) : this.scenario
    const repertoire = parameters ? new Repertoire(scenario) : this.repertoire
    const { withholds, repeats } = repertoire.lateDelivery
    const deliversLate = number % lateDeliveryOneIn === 0 && (withholds || repeats)
    const create = (isRecorded: boolean): GuidedRun =>
      new (deliversLate ? LateDeliveryRun : Hand)(scenario, repertoire, seed, isRecorded)
    const until = this.until ?? scenario.until
    const { events, violations, perils = [] } = create(false).play({ ...options, until })
    if (violations.length === 0) return { events, perils, won: null }

    const vitals = options.vitals && { vitals: options.vitals }
    const recorded = create(true)
    const plan = recorded.toPlan(recorded.play({ ...vitals, until }))
    const run = repertoire.allows(plan) ? simulate(scenario, { plan, ...vitals }) : null
    return { events, perils, won: run?.verdict === 'violated' ? run : null }
  }
}
