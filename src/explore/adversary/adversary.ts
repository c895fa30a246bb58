import type { Micros } from '../../kernel/time.ts'
import type { FaultCoveragePoint } from '../../simulation/faults/fault-coverage.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import { drawParameters, selectVariant } from '../../simulation/scenario/swarm.ts'
import { simulate } from '../../simulation/simulate.ts'
import type { Run } from '../../simulation/simulation.ts'
import { AllowedFaults } from './allowed-faults.ts'
import { FaultInjectionRun } from './fault-injection-run.ts'
import type { GuidedRun, GuidedRunOptions } from './guided-run.ts'
import { LateDeliveryRun } from './late-delivery-run.ts'

/** The outcome of a guided run. */
export interface GuidedRunResult {
  readonly events: number
  /** Fault coverage, if requested. */
  readonly faultCoverage: readonly FaultCoveragePoint[]
  /** The replayed run that violates a property; `null` if no violation was found. */
  readonly failingRun: Run | null
}

/** Every nth guided run is a `LateDeliveryRun`, if the scenario allows late messages. */
const lateDeliveryOneIn = 5

/**
 * Guided (adversarial) search. An ordinary seed draws its faults before the run. A guided run
 * instead observes the nodes, and injects faults, delays messages and makes timers expire together
 * right after a state change. It has no protocol knowledge, and uses only the fault kinds that the
 * scenario's generators can produce. A violation counts only if it recurs when the run's decisions
 * are replayed as an ordinary plan.
 */
export class Adversary {
  /** The faults that the scenario allows with its default parameters. */
  readonly allowedFaults: AllowedFaults
  private readonly scenario: Scenario
  private readonly until: Micros | undefined

  /** @param until Overrides the scenario's end time, in µs. */
  constructor(scenario: Scenario, until?: Micros) {
    this.scenario = scenario
    this.until = until
    this.allowedFaults = new AllowedFaults(scenario)
  }

  /**
   * Executes one guided run, which is fully determined by its number.
   * @param options `vitals` are progress counters shared with a watchdog thread; `perils` enables
   *   fault coverage.
   */
  run(runNumber: number, options: Omit<GuidedRunOptions, 'until'> = {}): GuidedRunResult {
    // The seed label of guided runs. It is stored in saved failures, so it cannot change.
    const seed = `game ${runNumber}`
    const parameters = drawParameters(this.scenario, seed)
    const scenario = parameters ? selectVariant(this.scenario, { parameters }) : this.scenario
    const allowedFaults = parameters ? new AllowedFaults(scenario) : this.allowedFaults
    const { withholds, repeats } = allowedFaults.lateDelivery
    const deliversLate = runNumber % lateDeliveryOneIn === 0 && (withholds || repeats)
    const create = (isRecorded: boolean): GuidedRun =>
      new (deliversLate ? LateDeliveryRun : FaultInjectionRun)(
        scenario,
        allowedFaults,
        seed,
        isRecorded,
      )
    const until = this.until ?? scenario.until
    const {
      events,
      violations,
      perils: faultCoverage = [],
    } = create(false).execute({ ...options, until })
    if (violations.length === 0) return { events, faultCoverage, failingRun: null }

    const progressOptions = options.vitals && { vitals: options.vitals }
    const recorded = create(true)
    const plan = recorded.toPlan(recorded.execute({ ...progressOptions, until }))
    const replayed = allowedFaults.allows(plan)
      ? simulate(scenario, { plan, ...progressOptions })
      : null
    return { events, faultCoverage, failingRun: replayed?.verdict === 'violated' ? replayed : null }
  }
}
