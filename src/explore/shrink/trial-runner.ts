import { serialize } from '../../data/serialize.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import { TraceHash } from '../../kernel/trace-hash.ts'
import type { Violation } from '../../simulation/properties/violation.ts'
import type { Plan } from '../../simulation/scenario/plan.ts'
import type { Scenario } from '../../simulation/scenario/scenario.ts'
import { simulate } from '../../simulation/simulate.ts'
import type { Run, SimulationOptions } from '../../simulation/simulation.ts'

/** The fixed cost of a run, in events. */
const runOverhead = 1_000

/** Runs candidate plans and reports whether one given property still fails. */
export class TrialRunner {
  /** How many plans were run. */
  count = 0
  /** Total cost in events, including each run's overhead. */
  cost = 0
  readonly property: string
  private readonly scenario: Scenario
  /** Violation time in µs by plan hash; `null` if the property holds. */
  private readonly cache = new Map<string, Micros | null>()
  /** Limits each run, because a candidate may turn a short failure into a livelock. */
  private eventLimit = Number.POSITIVE_INFINITY

  private readonly watchdogOptions: Pick<SimulationOptions, 'vitals'>
  private readonly isBounded: boolean

  /**
   * @param vitals Progress counters shared with a watchdog thread.
   * @param isBounded Whether to limit each run to a multiple of the event count of the last failing
   *   run.
   */
  constructor(scenario: Scenario, property: string, vitals?: Int32Array, isBounded = true) {
    this.isBounded = isBounded
    this.watchdogOptions = vitals ? { vitals } : {}
    this.property = property
    this.scenario = restrictToProperty(scenario, property)
  }

  fails(plan: Plan): boolean {
    return this.failsAt(plan) !== null
  }

  /** Returns the time of the violation in µs, or `null` if the property holds. */
  failsAt(plan: Plan): Micros | null {
    const hash = new TraceHash()
    hash.addText(serialize(plan))
    const key = hash.digest()
    const cached = this.cache.get(key)
    if (cached !== undefined) return cached
    const run = this.run(plan)
    const at = run?.violations.find(({ property }) => property === this.property)?.at ?? null
    this.cache.set(key, at)
    // A failure that comes much later than the best so far is no simpler.
    if (run !== null && this.isBounded) this.eventLimit = 4 * run.events + 1_000
    return at
  }

  /** The run of a plan, if the property fails in it. */
  run(plan: Plan, options: SimulationOptions = {}): Run | null {
    this.count++
    this.cost += runOverhead
    try {
      const bounded = { ...this.scenario, events: Math.min(this.scenario.events, this.eventLimit) }
      const run = simulate(bounded, { ...this.watchdogOptions, ...options, plan })
      this.cost += run.events
      return run.violations.some(
        (violation) =>
          violation.property === this.property && !this.isCausedByRemovedNode(violation),
      )
        ? run
        : null
    } catch (error) {
      // An invalid candidate (such as one whose condition reads a removed node) does not count as a
      // failure.
      if (error instanceof UsageError || error instanceof TypeError) return null
      throw error
    }
  }

  /**
   * Whether a handler threw only because it sent to a node that the plan removed. That is not the
   * original bug.
   */
  private isCausedByRemovedNode(violation: Violation): boolean {
    const name = findUnknownNode(violation)
    return name !== undefined && name in this.scenario.nodes
  }
}

/** Returns the scenario with `property` as its only property, so that violating it ends the run. */
export function restrictToProperty(scenario: Scenario, property: string): Scenario {
  const all = [...scenario.holds, ...scenario.violates]
  return {
    ...scenario,
    holds: all.filter(({ name }) => name === property),
    violates: [],
    reaches: [],
  }
}

/** If a handler threw because it addressed a node that is not in the run, returns that name. */
export function findUnknownNode({ message }: Violation): string | undefined {
  return /to name a node \(.*\), got "([^"]+)"/.exec(message)?.[1]
}
