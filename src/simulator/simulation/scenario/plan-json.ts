// A plan is JSON, except for the user's own data in it, which its run must get back exactly.

import { describeUnserializable, type SerializeOptions } from '../../data/serialize.ts'
import type { Plan } from './plan.ts'

/** The options of `serialize` for a value that contains plans. */
export const withExactPlans: SerializeOptions = {
  isExactField: (owner, name) =>
    (name === 'operations' || name === 'initial') && 'seed' in owner && 'conditions' in owner,
}

/** Returns a clause that says why no file or token can hold a plan; `null` if they can. */
export function describeUnstorablePlan({ operations }: Plan): string | null {
  const part = describeUnserializable(operations)
  return part && `its operations contain ${part}, which a file or token cannot hold`
}
