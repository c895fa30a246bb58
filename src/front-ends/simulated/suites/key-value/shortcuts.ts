// Steps that let a shrunk run end sooner. Removing steps is not enough: a request does not wait for
// its reply, so later steps would stay only to pass the time, and without any `get`, the closing
// check makes the wrong read, after writes of its own.

import type { KeyChoice, Role, Step } from './steps.ts'

/** The wait ends with the last reply, and a wrong one ends the run, so its limit can be generous. */
const awaitReplies: Step = { type: 'await-replies', lasts: 20 }

const readers: readonly Role[] = ['second', 'first', 'leader']
const keys: readonly KeyChoice[] = ['acknowledged', 'shared']

/** Lists the steps up to each `get` or `cas`, and all of them with a further `get`. */
export function listShortcuts(steps: readonly Step[]): Step[][] {
  const prefixes = steps.flatMap(({ type }, index) =>
    type === 'get' || type === 'cas' ? [steps.slice(0, index + 1)] : [],
  )
  const withReads = keys.flatMap((key) =>
    readers.map((role): Step[] => [...steps, { type: 'get', to: [role], key }]),
  )
  return [...prefixes, ...withReads].map((shorter) => [...shorter, awaitReplies])
}
