// A run of a program may take seconds, and recording it adds little. Shrinking, analysis and saving
// therefore share their runs, each of which records all that any of them needs. A run of handlers
// or async code costs less than its recording, so only its first few trials are recorded.

import { listPrograms } from '../../search/fault-model/fault-templates.ts'
import { hasProcesses } from '../../search/runs/base-plan.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { selectVariant } from '../../simulator/simulation/scenario/swarm.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { recordSchedule } from '../regression/record-schedule.ts'
import type { RunSource, RunWithSchedule } from '../schedules/run-source.ts'
import { restrictToProperty } from '../trials/trial-runner.ts'

/** So many failing runs are retained, and as many that pass. */
const runsMax = 3
/** A failure with one fault needs fewer runs than this, and most of them several times. */
const recordingsMax = 10

/** Returns a cache if the scenario has real code. */
export function createRunCache(scenario: Scenario, property: string): RunCache | undefined {
  return listPrograms(scenario).length > 0 ? new RunCache(scenario, property) : undefined
}

export class RunCache implements RunSource {
  private readonly scenario: Scenario
  readonly property: string
  /** Both lists begin with the most recently used. */
  private failing: RunWithSchedule[] = []
  private faultless: RunWithSchedule[] = []
  private recordingCount = 0

  constructor(scenario: Scenario, property: string) {
    this.scenario = scenario
    this.property = property
  }

  get recordsTrials(): boolean {
    return this.recordingCount < recordingsMax || hasProcesses(this.scenario)
  }

  /**
   * Returns the run of a plan, with its trace, messages, calls and schedule. It checks only the
   * cache's property.
   */
  get(plan: Plan, eventLimit = Infinity): RunWithSchedule {
    const variant = restrictToProperty(selectVariant(this.scenario, plan), this.property)
    const scenario = { ...variant, events: Math.min(variant.events, eventLimit) }
    const cached = [...this.failing, ...this.faultless].find(({ run }) =>
      isRunOf(scenario, plan, run),
    )
    if (cached === undefined) this.recordingCount++
    const found = cached ?? recordSchedule(scenario, { plan, record: true })
    if (found.run.events < scenario.events) this.retain(found)
    return { ...found, run: { ...found.run, plan } }
  }

  /** Of the runs that pass, only those without faults are needed again. */
  private retain(used: RunWithSchedule): void {
    const { violations, plan } = used.run
    const addTo = (runs: RunWithSchedule[]) => [...new Set([used, ...runs])].slice(0, runsMax)
    if (violations.length > 0) this.failing = addTo(this.failing)
    else if (plan.faults.length === 0) this.faultless = addTo(this.faultless)
  }
}

/** The end time of a plan has no effect on a run that ends earlier. */
function isRunOf(scenario: Scenario, plan: Plan, run: Run): boolean {
  const { until = scenario.until, ...inputs } = plan
  const { until: runUntil = scenario.until, ...runInputs } = run.plan
  return (
    (until === runUntil || run.endedAt < Math.min(until, runUntil)) &&
    run.events < scenario.events &&
    equal(inputs, runInputs)
  )
}
