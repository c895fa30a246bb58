import { GuidedRunScheduler } from '../../explore/guided/guided-run-budget.ts'
import type { Property } from '../../simulator/checkers/property.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Plan, Seed } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../simulator/simulation/simulate.ts'
import type { Grading } from './exercise.ts'

/** Aggregate results of running a scenario with many seeds. */
export interface TrialResults {
  readonly runs: number
  /** The shortest failing run: its inputs (`plan`), violated property and number of events. */
  readonly failing: {
    readonly plan: Plan
    readonly property: string
    readonly events: number
  } | null
  readonly failures: number
  /**
   * The names of safety properties that were never exercised and coverage goals that were never
   * reached.
   */
  readonly missed: readonly string[]
}

interface TrialOptions {
  readonly seeds: number
  /** Whether guided runs follow the seeds. */
  readonly guided?: boolean
  /** Upper limit on events per run: a student's code may send messages forever. */
  readonly events?: number
}

const defaultEventLimit = 100_000
/** Stop after this many failures; one of them is usually short enough to show. */
const maxFailures = 10

/**
 * Runs a scenario with many seeds and, if none fails, with guided runs, in which a search
 * watches the nodes and chooses the faults.
 */
export function runTrials(
  scenario: Scenario,
  { seeds, guided = true, events = defaultEventLimit }: TrialOptions,
  { salt, effort }: Grading,
): TrialResults {
  const limited: Scenario = { ...scenario, events: Math.min(scenario.events, events) }
  // Further failures only serve to find a short one to explain.
  const failureLimit = effort === 0 ? 1 : maxFailures
  const exercisedNames = new Set<string>()
  const guidedRuns = new GuidedRunScheduler(limited, 'light')
  let [runs, failures] = [0, 0]
  let failing: TrialResults['failing'] = null
  while (runs < seeds && failures < failureLimit) {
    runs++
    const run = simulate(limited, { seed: deriveSeed(runs, salt) })
    guidedRuns.recordRun(run)
    // A run in which a checker gave up is no evidence, for or against the answer.
    if (run.verdict !== 'undecided')
      for (const { name, exercised } of run.properties) if (exercised > 0) exercisedNames.add(name)
    const [violation] = run.violations
    if (violation !== undefined) {
      failures++
      if (failing === null || run.events < failing.events)
        failing = { plan: run.plan, property: violation.property, events: run.events }
    } else if (run.events >= limited.events)
      throw new UsageError(
        `Expected a run to end, but it needs more than ${limited.events} events: does a node answer each message with another one, for ever?`,
      )
  }
  if (failing === null && guided) {
    const guidedFailure = guidedRuns.runWithinBudget()
    if (guidedFailure !== null) {
      failures++
      failing = {
        plan: guidedFailure.plan,
        property: guidedFailure.violations[0]!.property,
        events: guidedFailure.events,
      }
    }
  }
  // `holds` lists the properties that must hold, and `reaches` the coverage goals.
  const required = [...scenario.holds, ...scenario.reaches].map(({ name }: Property) => name)
  return { runs, failing, failures, missed: required.filter((name) => !exercisedNames.has(name)) }
}

function deriveSeed(runNumber: number, salt: string | null): Seed {
  return salt === null ? runNumber : `${salt}/${runNumber}`
}
