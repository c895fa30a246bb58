// A call must be sent before its method runs, but a method that is not declared `async` shows only
// afterwards that it returns a promise. So the run that first sees one is abandoned, and the test
// starts again with that knowledge. No finished run has called such a method directly, so a seed's
// run does not depend on the seeds before it.

import { UsageError } from '../../simulator/kernel/errors.ts'
import type { RunState } from '../run/run-state.ts'

/** What a test's runs have shown about the asynchronous methods of its fakes, and their classes. */
export class AsyncMembers {
  /** The refusal that abandoned a run, until the restart. A search may have ignored it. */
  restartCause: UsageError | null = null
  private names = new Set<string>()

  has(name: string): boolean {
    return this.names.has(name)
  }

  /** Returns a function that forgets all that is found from now on. */
  save(): () => void {
    const { restartCause } = this
    const names = new Set(this.names)
    return () => {
      this.restartCause = restartCause
      this.names = names
    }
  }

  /** Records a fact that changes no run. */
  add(name: string): void {
    this.names.add(name)
  }

  /** Returns the error that abandons the run. */
  addAndRestart(name: string, run: RunState): UsageError {
    this.names.add(name)
    this.restartCause = new UsageError(`The test starts again, having discovered: ${name}.`)
    return run.refuse(this.restartCause)
  }
}

/** Runs a test, and starts it again whenever it finds a further asynchronous member. */
export function* discoverAsyncMembers<Pause, Result>(
  runTest: (members: AsyncMembers) => Generator<Pause, Result, void>,
): Generator<Pause | undefined, Result, void> {
  const members = new AsyncMembers()
  for (;;) {
    try {
      const result = yield* runTest(members)
      if (members.restartCause === null) return result
    } catch (error) {
      if (members.restartCause === null) throw error
    }
    members.restartCause = null
    yield
  }
}
