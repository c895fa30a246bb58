// vitest and Jest check `expect.assertions` and `expect.hasAssertions` once, against the assertions
// of all runs. So a call in a run is taken out of the runner's state, and checked when that run
// ends. For `expect.assertions` outside the body, the runner sees the count of a single run.

import type { RunState } from '../../../real-code/inline/run/run-state.ts'
import { createRejection } from '../../../real-code/inline/stack-frames.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type ExpectState, listExpectStatesInRun } from './vitest-state.ts'

/** The runner creates these for each call, so they show whether a run has made one. */
const getCountError = (state: Expectations) =>
  state.expectedAssertionsNumberError ?? state.expectedAssertionsNumberErrorGen

function readExpectations(state: Partial<ExpectState>) {
  return {
    expectedAssertionsNumber: state.expectedAssertionsNumber ?? null,
    expectedAssertionsNumberError: state.expectedAssertionsNumberError ?? null,
    expectedAssertionsNumberErrorGen: state.expectedAssertionsNumberErrorGen ?? null,
    isExpectingAssertions: state.isExpectingAssertions ?? false,
    isExpectingAssertionsError: state.isExpectingAssertionsError ?? null,
  }
}

type Expectations = ReturnType<typeof readExpectations>

interface Start {
  readonly count: number
  readonly outer: Expectations
}

/** For each call of `simulated` and each `expect`, the count of the run that the runner sees. */
const reportedCounts = new WeakMap<object, Map<ExpectState, number>>()

/** Counts the assertions of one run. */
export class AssertionCount {
  private readonly run: RunState
  private readonly test: object
  private readonly starts = new Map<ExpectState, Start>()

  /** @param test Is the same object in all runs of one call of `simulated`. */
  constructor(run: RunState, test: object) {
    this.run = run
    this.test = test
    for (const state of listExpectStatesInRun())
      this.starts.set(state, { count: state.assertionCalls, outer: readExpectations(state) })
    run.cleanups.push(() => this.restore())
  }

  /** Call it when the test's work has ended. Returns false if it has failed or refused the run. */
  check(): boolean {
    // The result of such a run does not count.
    if (this.run.purpose === 'probe' || this.run.refusal !== null) return true
    return listExpectStatesInRun().every((state) => this.checkState(state))
  }

  private checkState(state: ExpectState): boolean {
    const start = this.getStart(state)
    const { outer } = start
    const count = state.assertionCalls - start.count
    const own = readExpectations(state)
    Object.assign(state, outer)
    const expected = own.expectedAssertionsNumber
    if (getCountError(own) !== getCountError(outer) && count !== expected)
      return this.fail(
        `expected ${expected} assertions in this run, but got ${count}`,
        own.expectedAssertionsNumberError,
      )
    if (own.isExpectingAssertionsError !== outer.isExpectingAssertionsError && count === 0)
      return this.fail(
        'expected at least one assertion in this run, but got none',
        own.isExpectingAssertionsError,
      )
    return outer.expectedAssertionsNumber === null || this.report(state, start, count)
  }

  private report(state: ExpectState, start: Start, count: number): boolean {
    const counts = getOrCreate(reportedCounts, this.test, () => new Map<ExpectState, number>())
    const reported = getOrCreate(counts, state, () => {
      this.starts.set(state, { ...start, count: state.assertionCalls })
      return count
    })
    if (count === reported) return true
    this.run.refuse(
      new UsageError(
        `expect.assertions was called outside the test body, but one run made ${reported} assertions and another ${count}. Call it inside the body, where a run with the wrong count fails and is explained.`,
      ),
    )
    return false
  }

  private fail(message: string, origin: Error | null): false {
    this.run.fail(createRejection('AssertionError', message, origin))
    return false
  }

  private restore(): void {
    for (const state of listExpectStatesInRun()) {
      const { count, outer } = this.getStart(state)
      Object.assign(state, outer)
      if (outer.expectedAssertionsNumber !== null) state.assertionCalls = count
    }
  }

  /** vitest creates the `expect` of a test's context at its first use, which may be in this run. */
  private getStart(state: ExpectState): Start {
    return this.starts.get(state) ?? { count: 0, outer: readExpectations({}) }
  }
}
