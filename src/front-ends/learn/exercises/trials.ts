import { forbidViolations, runCampaign } from '../../../search/campaign/campaign.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { Random } from '../../../simulator/kernel/random.ts'
import type { Plan, Seed } from '../../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import { answerOutput } from './answer-output.ts'
import type { Grading } from './exercise.ts'

/** Aggregate results of running a scenario with many seeds. */
export interface TrialResults {
  readonly runs: number
  /** The failing run that is easiest to read: its inputs (`plan`) and violated property. */
  readonly failing: { readonly plan: Plan; readonly property: string } | null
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
  { salt, effort, part }: Grading,
): TrialResults {
  const limited: Scenario = {
    ...forbidViolations(scenario),
    events: Math.min(scenario.events, events),
    unboundedOutages: true,
  }
  const exercisedNames = new Set<string>()
  const { batch, failures } = runCampaign(limited, {
    seeds: Array.from({ length: seeds }, (_, index) => deriveSeed(index + 1, salt)),
    // Further failures only serve to find a short one to explain. A lab's runs are too long for that.
    failuresMax: effort === 0 || part !== undefined ? 1 : maxFailures,
    // Such an exercise has always been graded on its seeds alone, and grades must not change.
    firstGuidedRun: guided && scenario.violates.length === 0 ? 1 : null,
    effort: 'light',
    // Correct answers share log entries and ballots, and grading has a time limit.
    checksOnlySample: true,
    execute(options) {
      answerOutput.beginRun()
      const run = simulate(limited, options)
      if (run.violations.length === 0 && run.events >= limited.events)
        throw new UsageError(
          `Expected a run to end, but it needs more than ${limited.events} events: does a node answer each message with another one, for ever?`,
        )
      // A run in which a checker gave up is no evidence, for or against the answer.
      if (run.verdict !== 'undecided')
        for (const { name, exercised } of run.properties)
          if (exercised > 0) exercisedNames.add(name)
      return run
    },
  })
  const candidates = failures[0]?.runs ?? []
  const shortest =
    candidates.find(({ states }) => areDistinctive(Object.keys(states))) ?? candidates[0]
  const required = [...scenario.holds, ...scenario.reaches].map(({ name }) => name)
  return {
    runs: batch.seeds,
    failing: shortest ? { plan: shortest.plan, property: failures[0]!.violation.property } : null,
    failures: batch.failed,
    missed: required.filter((name) => !exercisedNames.has(name)),
  }
}

/** Tests also use names that are easily confused, such as `n`, `n1` and `N10`. */
function areDistinctive(names: readonly string[]): boolean {
  return names.every((name) => /^\D{2,}$/.test(name))
}

/** A seed reveals neither the salt nor the other seeds. */
function deriveSeed(runNumber: number, salt: string | null): Seed {
  return salt === null ? runNumber : new Random(`${salt}/${runNumber}`).int(1, 0xffff_ffff_ffff)
}
