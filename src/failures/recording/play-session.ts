// A cluster that runs without end, and that a user acts on. The only state that matters is a plan,
// a list of edits and a time: every action and every rewind reruns the edited plan from the start,
// so what is shown is always the run of an ordinary plan. Edits after the current time are kept,
// and applied again as the clock passes them, until the user acts differently.

import type { States } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { Property } from '../../simulator/properties/property.ts'
import {
  noCrash,
  type PropertyReport,
} from '../../simulator/simulation/properties/property-checker.ts'
import type { Violation } from '../../simulator/simulation/properties/violation.ts'
import { type Plan, planFormat } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import { Simulation } from '../../simulator/simulation/simulation.ts'
import { LiveRun } from './live-run.ts'
import { type Action, applyEdit, createEdits, type Edit } from './plan-edits.ts'

/** What a script waits for: a condition on the nodes' states. */
type Goal = (states: never) => boolean

/** An action, a goal, or a wait in µs. */
export type ScriptItem = Action | Goal | Micros

/** About 32 years. */
const endless: Micros = 1e15
/** A history check reruns the plan. Beyond this many events, it waits for the run to grow by 5%. */
const promptCheckEventsMax = 20_000

function listExercised(reports: readonly PropertyReport[]): string[] {
  return reports.flatMap(({ name, exercised, isOverBudget }) =>
    exercised > 0 && !isOverBudget ? name : [],
  )
}

export class PlaySession {
  edits: readonly Edit[]
  /** The latest time that the current edits have been run to. */
  horizon: Micros = 0
  /** What remains of the script that `advance` plays. */
  script: readonly ScriptItem[] = []
  private appliedEdits = 0
  private historyViolations: readonly Violation[] = []
  private exercisedByHistory: readonly string[] = []
  private lastCheck = { returns: 0, events: 0 }
  /** The properties that are checked. Liveness cannot be decided on a run without end. */
  readonly properties: Property[]
  /** The scenario with all safety properties as expected failures, so that none ends the run. */
  readonly scenario: Scenario
  private readonly base: Plan
  run: LiveRun

  constructor(declared: Scenario, plan: Plan, edits: readonly Edit[] = []) {
    this.edits = edits
    const variant = selectVariant(declared, plan)
    this.properties = [...variant.holds, ...variant.violates].filter(
      ({ type, name }) => type !== 'eventually' && type !== 'distribution' && name !== noCrash.name,
    )
    this.scenario = {
      ...variant,
      holds: [],
      violates: [...this.properties, noCrash],
      reaches: [],
    }
    this.base = { ...plan, interactive: true, until: endless }
    this.run = this.rerun([], 0)
  }

  get now(): Micros {
    return this.run.simulation.now
  }

  /** The first violation of each property so far, in order. */
  get violations(): Violation[] {
    return [...this.run.simulation.violations, ...this.historyViolations].sort(
      (a, b) => a.at - b.at,
    )
  }

  /** The names of the properties that have been evaluated where they could have failed. */
  listExercised(): string[] {
    const { components, events } = this.run.simulation
    const reports = components.checker.report(events).filter(({ type }) => type !== 'history')
    return [...listExercised(reports), ...this.exercisedByHistory]
  }

  /** The requests of the actions up to now, in order. */
  listRequests(): NonNullable<Edit['request']>[] {
    return this.edits.slice(0, this.appliedEdits).flatMap(({ request }) => request ?? [])
  }

  /** The plan that reproduces the run up to a time. */
  getPlan(until = this.now): Plan {
    return { ...this.edits.filter(({ at }) => at < until).reduce(applyEdit, this.base), until }
  }

  /** The plan up to now, as it is saved in a file. */
  exportPlan(): Plan {
    return { format: planFormat, ...this.getPlan() }
  }

  /**
   * Acts now, and discards the edits that were rewound.
   * @throws UsageError if the action is not possible. The session is then unchanged.
   */
  perform(action: Action): void {
    const past = this.edits.slice(0, this.appliedEdits)
    const added = createEdits(action, this.run, (edit) => this.rerun([...past, edit], this.now))
    const all = [...past, ...added]
    this.run = this.rerun(all, this.now)
    this.edits = all
    this.appliedEdits = this.edits.length
    this.horizon = this.now
    this.runTo(this.now + 1)
  }

  /**
   * Jumps to an earlier or later time, without stopping at violations. The script waits for the time
   * at which it was interrupted, because its earlier actions are edits, which happen again.
   */
  seek(time: Micros): void {
    const [next, ...rest] = this.script
    if (typeof next === 'number') this.script = [Math.max(0, next + this.now - time), ...rest]
    else if (next !== undefined && time < this.now) this.script = [this.now - time, ...this.script]
    const past = this.edits.filter(({ at }) => at < time)
    this.run = this.rerun(past, time)
    this.appliedEdits = past.length
    this.horizon = Math.max(this.horizon, time)
    this.historyViolations = this.historyViolations.filter(({ at }) => at <= time)
    this.exercisedByHistory = []
    this.lastCheck = { returns: 0, events: 0 }
    this.checkHistory()
  }

  /** Runs to `time`. Returns false if it stops earlier: at a violation, or the end of the script. */
  advance(time: Micros): boolean {
    const known = this.violations.length
    const hadScript = this.script.length > 0
    for (;;) {
      if (this.violations.length > known) return false
      const [item, ...rest] = this.script
      if (item === undefined && hadScript) return false
      if (typeof item === 'number') {
        if (this.now >= time) return true
        const end = this.now + item
        this.runTo(Math.min(time, end))
        this.script = this.now < end ? [end - this.now, ...rest] : rest
      } else if (typeof item === 'object') {
        this.script = rest
        this.perform(item)
      } else if ((item as (states: States) => boolean)?.(this.run.simulation.states))
        this.script = rest
      else if (this.now >= time) return true
      else this.runTo(item ? Math.min(time, this.getNextTime()) : time)
    }
  }

  /** Runs to the next instant at which an event is handled, if there is one. */
  step(): void {
    const { events } = this.run.simulation
    while (this.run.simulation.events === events && this.getNextTime() < endless)
      this.advance(this.getNextTime())
  }

  /** Rewinds to the instant of the previous event. */
  stepBack(): void {
    const probe = new Simulation(this.scenario, { plan: this.getPlan(), messages: 'trusted' })
    let previous = 0
    while (probe.step() && probe.now < this.now) previous = probe.now
    this.seek(previous)
  }

  private getNextTime(): Micros {
    const nextEdit = this.edits[this.appliedEdits]?.at ?? endless
    return Math.max(this.now + 1, Math.min(this.run.nextTime, nextEdit + 1))
  }

  /** Runs to `time`, the next rewound edit or the next violation, whichever is first. */
  private runTo(time: Micros): void {
    const due = this.edits.filter(({ at }) => at <= this.now)
    if (due.length > this.appliedEdits) this.run = this.rerun(due, this.now)
    this.appliedEdits = due.length
    const known = this.run.simulation.violations.length
    this.run.runUntil(Math.min(time, this.edits[due.length]?.at ?? time))
    const violation = this.run.simulation.violations[known]
    if (violation && violation.at < this.now) this.run = this.rerun(due, violation.at)
    this.horizon = Math.max(this.horizon, this.now)
    this.checkHistory()
  }

  /** History properties are evaluated when a run ends, so this ends a copy after each response. */
  private checkHistory(): void {
    const { history, events } = this.run.simulation
    const returns = history.filter(({ returned }) => returned !== null).length
    const isDue = events <= promptCheckEventsMax || events > this.lastCheck.events * 1.05
    if (returns === this.lastCheck.returns || !isDue) return
    this.lastCheck = { returns, events }
    const known = this.violations.map(({ property }) => property)
    const open = this.properties.filter(
      ({ type, name }) => type === 'history' && !known.includes(name),
    )
    if (open.length === 0) return
    const checked = { ...this.scenario, violates: [...open, noCrash] }
    const { violations, properties } = simulate(checked, {
      plan: this.getPlan(),
      messages: 'trusted',
    })
    this.exercisedByHistory = listExercised(properties)
    this.historyViolations = [
      ...this.historyViolations,
      ...violations.filter(({ property }) => !known.includes(property)),
    ]
  }

  private rerun(edits: readonly Edit[], time: Micros): LiveRun {
    const run = new LiveRun(this.scenario, edits.reduce(applyEdit, this.base))
    run.runUntil(time)
    return run
  }
}
