// A steered plan carries a note on what it needs, so that its saved file and its token are not shrunk
// again, and are explained in the same way.

import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import { listScriptEntries } from '../explain/script.ts'
import type { Necessity } from '../replay/necessity.ts'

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

/** @param isMinimal Whether shrinking had finished before steering began. */
export function addSteeringNote(
  run: Run,
  { necessary, ...rest }: Steering,
  isMinimal: boolean,
): Plan {
  const digest = computeDigest(run)
  return {
    ...run.plan,
    steering: { digest, necessary: [...necessary], ...rest, isMinimal, isTested: true },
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
