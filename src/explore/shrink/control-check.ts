import type { Micros } from '../../simulator/kernel/time.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { PinnedNetwork } from '../../simulator/simulation/transport/pinned-network.ts'
import type { TrialRunner } from './trial-runner.ts'

/**
 * Rejects shrunk plans (the inputs of a run) that fail only because of what was removed: for
 * example, a client with fewer operations completes fewer, whatever the protocol does. As in a
 * controlled experiment, each candidate is also run without faults, and that run must pass.
 */
export class ControlCheck {
  private readonly original: Plan
  /** The network to use if the plan does not fix one. */
  private readonly network: PinnedNetwork
  private readonly trials: TrialRunner

  /** @param original The plan before shrinking. */
  constructor(original: Plan, network: PinnedNetwork, trials: TrialRunner) {
    this.original = original
    this.network = network
    this.trials = trials
  }

  /**
   * Returns false if the removals alone violate the property.
   * @param until End time of the control run in µs. Defaults to the scenario's end.
   */
  allows(plan: Plan, until?: Micros): boolean {
    const { seed, parameters } = plan
    // `pins` are delayed or dropped messages, and `conditions` are conditional faults.
    const network = { ...(plan.network ?? this.network), pins: [] }
    const fails = (overrides: Pick<Plan, 'operations' | 'nodes' | 'until'>) =>
      this.trials.fails({
        ...overrides,
        seed,
        ...(parameters && { parameters }),
        faults: [],
        conditions: [],
        network,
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
