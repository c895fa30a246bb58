// A steered plan carries a note on what it needs, so that its saved file and its token are not shrunk
// again, and are explained in the same way.

import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { listScriptEntries } from '../plans/script.ts'
import {
  failsWithout,
  findNecessaryEntries,
  listFaultEntries,
  listNames,
  listTimingEntries,
  type Necessity,
} from '../trials/necessity.ts'
import type { TrialRunner } from '../trials/trial-runner.ts'

/** Separates what a bug needs from what steering has added to its plan. */
export interface Steering {
  /** The entries of the plan that the bug needs, such as `fault#1` and `pin#3`. */
  readonly necessary: ReadonlySet<string>
  /** How many messages are lost or held back only to shorten the run. */
  readonly shorteningLosses: number
  /** Whether every fault and loss was tested, and the necessary ones suffice. */
  readonly isComplete: boolean
}

export function toSteering({ necessary, unnecessary, isComplete }: Necessity): Steering {
  const shorteningLosses = unnecessary.filter((name) => name.startsWith('pin')).length
  return { necessary, shorteningLosses, isComplete }
}

/**
 * Says what a plan needs, from its note if a replay confirms that. The `harmless` entries
 * are no faults: they set the timing within its range, or shorten the run.
 */
export function classifyEntries(
  scenario: Scenario,
  plan: Plan,
  note: Steering | undefined,
  trials: TrialRunner,
  stop: () => boolean,
): Steering & { readonly isStopped: boolean; readonly harmless: ReadonlySet<string> } {
  const harmless = new Set(listTimingEntries(scenario, plan))
  if (note === undefined) {
    const necessity = findNecessaryEntries(scenario, plan, false, trials, stop)
    return { ...necessity, shorteningLosses: 0, harmless }
  }
  // The note may be older than an edit that leaves this run as it is, but not those with fewer faults.
  const isConfirmed =
    plan.steering?.isTested &&
    (!note.isComplete || failsWithOnly(scenario, plan, note.necessary, trials))
  const tested = isConfirmed ? note : undefined
  const retested = tested?.isComplete
    ? undefined
    : findNecessaryEntries(scenario, plan, true, trials, stop)
  const isStopped = retested?.isStopped === true
  const steering =
    retested === undefined || (tested && isStopped && retested.necessary.size < note.necessary.size)
      ? note
      : toSteering(retested)
  for (const name of listNames(plan, 'pin'))
    if (steering.isComplete && !steering.necessary.has(name)) harmless.add(name)
  return { ...steering, isStopped, harmless }
}

/** Whether a plan still fails without all its other faults. */
function failsWithOnly(
  scenario: Scenario,
  plan: Plan,
  kept: ReadonlySet<string>,
  trials: TrialRunner,
): boolean {
  const without = listFaultEntries(scenario, plan).filter((name) => !kept.has(name))
  return failsWithout(scenario, plan, without, trials)
}

/** Tests the delays within their ranges, which the note of a steered plan does not cover. */
export function findNeededTiming(
  scenario: Scenario,
  plan: Plan,
  trials: TrialRunner,
  stop: () => boolean,
): string[] {
  // The failing run sets the event limit of the others.
  return listTimingEntries(scenario, plan).filter(
    (name) => !stop() && trials.fails(plan) && !failsWithout(scenario, plan, [name], trials),
  )
}

export function addSteeringNote(run: Run, { necessary, ...rest }: Steering): Plan {
  const digest = computeDigest(run)
  return {
    ...run.plan,
    steering: { digest, necessary: [...necessary], ...rest, isMinimal: true, isTested: true },
  }
}

/** Returns `undefined` if the plan has no note, or if the plan or its run has changed since. */
export function readSteeringNote(run: Run): Steering | undefined {
  const note = run.plan.steering
  if (note === undefined || note.digest !== computeDigest(run)) return undefined
  return {
    necessary: new Set(note.necessary),
    shorteningLosses: note.shorteningLosses,
    isComplete: note.isComplete,
  }
}

/** The note refers to entries by their numbers, which an entry without any effect shifts too. */
function computeDigest({ plan, hash }: Run): string {
  return [hash, ...Object.values(listScriptEntries(plan)).map(({ length }) => length)].join(' ')
}
