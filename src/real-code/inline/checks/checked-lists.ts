// Notices a list outside the body that only `expect` reads. It changes no event, so the runs stay
// equal, but the entries of one run hide the losses of the next. When a run is repeated, the same
// check then gets the same list with more entries. A list that the body clears has no more.

import { types } from 'node:util'
import type { Diagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { definePerRun, type RunState } from '../run/run-state.ts'

/** The arrays, sets and maps that one run has given to `expect`. */
export class CheckedLists {
  /** The size of each at its first check. Weak, because an invariant may check a new list in every event. */
  private readonly sizes = new WeakMap<object, number>()
  /** Those that an earlier run has checked too. */
  private readonly reused: object[] = []

  add(list: object, size: number): void {
    if (this.sizes.has(list)) return
    this.sizes.set(list, size)
    if (checkedBefore.has(list)) this.reused.push(list)
    else checkedBefore.add(list)
  }

  /** @param first Those of the run that this one has repeated. */
  hasGrownSince(first: CheckedLists): boolean {
    return this.reused.some((list) => this.sizes.get(list)! > (first.sizes.get(list) ?? Infinity))
  }
}

export const grownList: Diagnostic = {
  code: 'surviving-state',
  subject: 'expect/list',
  message:
    'expect() was given a list that still has the entries of earlier runs, so a lost entry can go unnoticed. Create or clear the list inside the test body, because hooks such as beforeEach do not run between runs.',
}

const checkedBefore = new WeakSet<object>()

export const getCheckedLists = definePerRun(() => new CheckedLists())

interface MatcherCall {
  readonly value: unknown
  readonly matcher: string
  readonly isNegated: boolean
}

/** Call it before each matcher. */
export function noteCheckedValue(run: RunState, { value, matcher, isNegated }: MatcherCall): void {
  // More entries cannot make a check for an absence pass, as that for a secret in a log.
  if (isNegated && matcher.startsWith('toContain')) return
  if (types.isProxy(value)) return
  if (Array.isArray(value)) getCheckedLists(run).add(value, value.length)
  else if (types.isSet(value) || types.isMap(value)) getCheckedLists(run).add(value, value.size)
}
