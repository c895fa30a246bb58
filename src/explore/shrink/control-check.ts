import type { Micros } from '../../kernel/time.ts'
import type { Plan } from '../../simulation/scenario/plan.ts'
import type { TrialRunner } from './trial-runner.ts'

/**
 * Rejects shrunk plans that fail only because of what was removed: for example, a client with fewer
 * operations completes fewer, whatever the protocol does. As in a controlled experiment, each
 * candidate is also run without faults, and that run must pass.
 */
export class ControlCheck {
  private readonly original: Plan
  /** The latency in µs to use if the plan does not fix one. */
  private readonly latency: Micros
  private readonly trials: TrialRunner

  /** @param original The plan before shrinking. */
  constructor(original: Plan, latency: Micros, trials: TrialRunner) {
    this.original = original
    this.latency = latency
    this.trials = trials
  }

  /**
   * Returns false if the removals alone violate the property.
   * @param until End time of the control run in µs. Defaults to the scenario's end.
   */
  allows(plan: Plan, until?: Micros): boolean {
    const { seed, parameters } = plan
    const latency = plan.network?.latency ?? this.latency
    const fails = (overrides: Pick<Plan, 'operations' | 'nodes' | 'until'>) =>
      this.trials.fails({
        ...overrides,
        seed,
        ...(parameters && { parameters }),
        faults: [],
        conditions: [],
        network: { latency, pins: [] },
      })
    const { operations, nodes } = plan
    if (!fails({ operations, ...(nodes && { nodes }), ...(until !== undefined && { until }) }))
      return true
    // If the original workload also fails without faults, the removals are not the cause.
    const { original } = this
    return fails({
      operations: original.operations,
      ...(original.nodes && { nodes: original.nodes }),
    })
  }
}
