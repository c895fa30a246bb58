import { equal } from '../../data/equal.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Journal } from '../../trace/journal.ts'
import type { Checkpoints } from '../checkpoints.ts'
import type { Plan } from '../scenario/plan.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type Run, Simulation, type SimulationOptions, type Trace } from '../simulation.ts'

/**
 * A trace that is produced on first access, by rerunning the run's plan (its inputs) with recording
 * enabled.
 */
export class LazyTrace implements Trace {
  readonly scenario: Scenario
  readonly plan: Plan
  /** The number of events that the run handled. */
  readonly handled: number
  private readonly run: Run
  private readonly options: SimulationOptions
  private recorded: Trace | null = null

  /** @param run The original run, made with `options`. */
  constructor(scenario: Scenario, run: Run, options: SimulationOptions) {
    this.scenario = scenario
    this.plan = run.plan
    this.handled = run.events
    this.run = run
    this.options = options
  }

  /** @throws UsageError if the rerun diverges. */
  get events(): Journal {
    return this.getRecorded().events
  }

  /** @throws UsageError if the rerun diverges. */
  get checkpoints(): Checkpoints<Simulation> {
    return this.getRecorded().checkpoints
  }

  private getRecorded(): Trace {
    if (this.recorded === null) {
      const { scenario, plan, run, options } = this
      const { states = 'plain', deepHash = false, freeze = false, until = scenario.until } = options
      const rerun = new Simulation(scenario, {
        plan,
        states,
        deepHash,
        freeze,
        until,
        record: true,
      }).run()
      if (!equal(getOutcome(rerun), getOutcome(run))) this.throwNondeterministic(rerun)
      this.recorded = rerun.trace!
    }
    return this.recorded
  }

  private throwNondeterministic({ hash, events }: Run): never {
    const { run } = this
    throw new UsageError(
      `Expected the run to be identical when it was repeated to read its trace, but its ${run.events} events with the hash ${run.hash} became ${events} with ${hash}; does something outlive a run, such as a counter or a cache in a module? expect({ scenario, seed }).toReplayIdentically() shows where two runs diverge.`,
    )
  }
}

/**
 * The fields that a rerun must reproduce. Statistics are included because the hash covers neither
 * lost messages nor `ctx.note` labels.
 */
function getOutcome({ hash, events, stats }: Run): unknown {
  return { hash, events, stats }
}
