import { serialize } from '../../data/serialize.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import { TraceHash } from '../../kernel/trace-hash.ts'
import type { Plan } from '../../simulation/plan.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import { simulate } from '../../simulation/simulate.ts'
import type { Run, SimulationOptions } from '../../simulation/simulation.ts'
import type { Violation } from '../../simulation/violation.ts'

/** In events. */
const costOfRun = 1_000

/** Runs plan after plan, and tells whether the property still fails: always the same one. */
export class Trials {
  /** How many plans were run. */
  count = 0
  /** What they have cost, in events, of which each run takes some to begin. */
  cost = 0
  readonly property: string
  private readonly scenario: Scenario
  /** When the property fails in each plan that was tried, µs; `null` where it holds. */
  private readonly known = new Map<string, Micros | null>()
  /** The most events of a run: a plan may turn a short failure into endless work. */
  private events = Number.POSITIVE_INFINITY

  private readonly vitals: Pick<SimulationOptions, 'vitals'>
  private readonly isBounded: boolean

  /** @param isBounded whether a run may have only some times as many events as the latest that failed */
  constructor(scenario: Scenario, property: string, vitals?: Int32Array, isBounded = true) {
    this.isBounded = isBounded
    this.vitals = vitals ? { vitals } : {}
    this.property = property
    this.scenario = judgedByOne(scenario, property)
  }

  fails(plan: Plan): boolean {
    return this.failsAt(plan) !== null
  }

  /** When the property fails, µs; `null` when it holds. */
  failsAt(plan: Plan): Micros | null {
    const hash = new TraceHash()
    hash.addText(serialize(plan))
    const key = hash.digest()
    const known = this.known.get(key)
    if (known !== undefined) return known
    const run = this.run(plan)
    const at = run?.violations.find(({ property }) => property === this.property)?.at ?? null
    this.known.set(key, at)
    // A failure that comes much later than the best so far is no simpler.
    if (run !== null && this.isBounded) this.events = 4 * run.events + 1_000
    return at
  }

  /** The run of a plan, if the property fails in it. */
  run(plan: Plan, options: SimulationOptions = {}): Run | null {
    this.count++
    this.cost += costOfRun
    try {
      const bounded = { ...this.scenario, events: Math.min(this.scenario.events, this.events) }
      const run = simulate(bounded, { ...this.vitals, ...options, plan })
      this.cost += run.events
      return run.violations.some(
        (violation) => violation.property === this.property && !this.isOfPlan(violation),
      )
        ? run
        : null
    } catch (error) {
      // A plan that makes no sense (a condition that reads a node which is gone, …) is no smaller failure.
      if (error instanceof UsageError || error instanceof TypeError) return null
      throw error
    }
  }

  /** Whether a handler threw only as the plan leaves out whom it writes to: no smaller form of the mistake that it makes. */
  private isOfPlan({ message }: Violation): boolean {
    const [, name] = /to name a node \(.*\), got "([^"]+)"/.exec(message) ?? []
    return name !== undefined && name in this.scenario.nodes
  }
}

/** The scenario with no other property than the one, which ends a run. */
export function judgedByOne(scenario: Scenario, property: string): Scenario {
  const all = [...scenario.holds, ...scenario.violates]
  return { ...scenario, holds: all.filter(({ name }) => name === property), violates: [], reaches: [] }
}
