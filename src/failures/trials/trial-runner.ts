import { runOverheads } from '../../search/runs/run-costs.ts'
import { getOrCreate } from '../../simulator/data/collections.ts'
import { serialize } from '../../simulator/data/serialize.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { TraceHash } from '../../simulator/kernel/trace-hash.ts'
import { identifyFailure } from '../../simulator/simulation/properties/failure-identity.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Run, SimulationOptions } from '../../simulator/simulation/simulation.ts'
import type { RunSource } from '../schedules/run-source.ts'

/** Runs candidate plans (faults, operations and delays), and reports whether a failure recurs. */
export class TrialRunner {
  /** How many plans were run. */
  count = 0
  /** Total cost in events, including each run's overhead. */
  cost = 0
  readonly property: string
  /**
   * The property, with a thrown error's type and source location; `null` if any violation of it
   * counts.
   */
  private readonly identity: string | null
  private readonly scenario: Scenario
  /** By plan hash; `null` if the property holds. */
  private readonly violations = new Map<string, Violation | null>()
  /** Limits each run, because a candidate may turn a short failure into a livelock. */
  private eventLimit: number

  private readonly hasFixedLimit: boolean
  private cache: RunSource | undefined

  /**
   * @param failure The violation to reproduce, or a property's name for any violation of it.
   * @param eventLimit The most events in one run. By default, a multiple of the event count of the
   *   last failing run.
   */
  constructor(scenario: Scenario, failure: Violation | string, eventLimit?: number) {
    this.eventLimit = eventLimit ?? Infinity
    this.hasFixedLimit = eventLimit !== undefined
    this.property = typeof failure === 'string' ? failure : failure.property
    this.identity = typeof failure === 'string' ? null : identifyFailure(failure)
    this.scenario = restrictToProperty(scenario, this.property)
  }

  /** Takes its runs from a cache for the same scenario and property, if there is one. */
  useCache(cache: RunSource | undefined): this {
    this.cache = cache
    return this
  }

  fails(plan: Plan): boolean {
    return this.failsAt(plan) !== null
  }

  /** Returns the time of the violation in µs, or `null` if the property holds. */
  failsAt(plan: Plan): Micros | null {
    return this.findViolation(plan)?.at ?? null
  }

  findViolation(plan: Plan): Violation | null {
    const hash = new TraceHash()
    hash.addText(serialize(plan))
    return getOrCreate(this.violations, hash.digest(), () => {
      const run = this.run(plan)
      // A failure that comes much later than the best so far is no simpler.
      if (run !== null && !this.hasFixedLimit) this.eventLimit = computeEventLimit(run)
      return run?.violations.find(({ property }) => property === this.property) ?? null
    })
  }

  /** The run of a plan, if the failure occurs in it. */
  run(plan: Plan, options: SimulationOptions = {}): Run | null {
    const run = this.simulate(plan, options)
    return run?.violations.some((violation) => this.isSameFailure(violation)) ? run : null
  }

  /** Whether a handler in the plan's run sends to a node that the plan has removed. */
  namesRemovedNode(plan: Plan): boolean {
    return this.simulate(plan, {})?.violations.some((each) => this.isOfRemovedNode(each)) === true
  }

  /** The run of a plan, whatever its result; `null` if the plan is invalid. */
  simulate(plan: Plan, options: SimulationOptions): Run | null {
    this.count++
    this.cost += runOverheads.trial
    return attemptTrial(() => {
      const bounded = { ...this.scenario, events: Math.min(this.scenario.events, this.eventLimit) }
      const isWorthRecording = options.record || this.cache?.recordsTrials
      // With another policy for timers, the plan does not determine the run.
      const cache = isWorthRecording && options.timers === undefined ? this.cache : undefined
      const run = cache?.get(plan, this.eventLimit).run ?? simulate(bounded, { ...options, plan })
      this.cost += run.events
      return run
    })
  }

  /**
   * Records the run of a plan that is known to fail. The event limit is lifted, because it may come
   * from a much shorter candidate that failed too but was rejected.
   */
  record(plan: Plan): Run {
    this.eventLimit = Infinity
    return this.run(plan, { record: true })!
  }

  private isSameFailure(violation: Violation): boolean {
    // Sending to a node that the plan removed is not the original bug, even from the same line.
    if (this.isOfRemovedNode(violation)) return false
    return this.identity === null
      ? violation.property === this.property
      : identifyFailure(violation) === this.identity
  }

  private isOfRemovedNode({ unknownNode }: Violation): boolean {
    return unknownNode !== undefined && unknownNode in this.scenario.nodes
  }
}

/** The most events in a variation of a failing run. */
export function computeEventLimit({ events }: Run): number {
  return 4 * events + 1_000
}

/**
 * Runs a candidate, and returns `null` if it is invalid: a predicate or a condition may throw on a plan
 * that no seed generates, such as one without a node that it reads.
 */
export function attemptTrial<Result>(execute: () => Result): Result | null {
  try {
    return execute()
  } catch (error) {
    if (error instanceof UsageError) return null
    throw error
  }
}

/** The error for a failure that does not recur when its plan is run again. */
export function createRecurrenceError(property: string): UsageError {
  return new UsageError(
    `Expected a plan that violates '${property}', but the property holds in its run. Unless the code or lightcone has changed since, a variable outlives a run, such as a module's counter or a saved ctx. Keep all data in the node's state, and use only the ctx that each handler is given.`,
  )
}

/** Returns the scenario with `property` as its only property, so that violating it ends the run. */
export function restrictToProperty(scenario: Scenario, property: string): Scenario {
  // `holds` lists the required properties, `violates` expected failures, `reaches` coverage goals.
  const all = [...scenario.holds, ...scenario.violates]
  return {
    ...scenario,
    holds: all.filter(({ name }) => name === property),
    violates: [],
    reaches: [],
  }
}

/**
 * Logs trial results in order. The shrinker is deterministic, so restarting it against this log
 * fast-forwards to where it was interrupted without rerunning any trial.
 */
export class TrialLog {
  private readonly results: unknown[] = []
  private next = 0

  get hasCachedResult(): boolean {
    return this.next < this.results.length
  }

  rewind(): void {
    this.next = 0
  }

  /** Returns the next logged result, or computes and logs it. */
  replayOrCompute<Result>(compute: () => Result): Result {
    if (!this.hasCachedResult) this.results.push(compute())
    return this.results[this.next++] as Result
  }
}
