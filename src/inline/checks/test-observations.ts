// What is observed in every run of a test, including the guided runs and those that repeat another.

import { noteFakeUse } from '../fakes/fake-usage.ts'
import type { TestRun } from '../run/test-run.ts'
import { describeHiddenFailure } from './hidden-failures.ts'
import { type DelayUse, IdleFaults, listDelayUses } from './idle-faults.ts'

export interface RunObservations {
  readonly delays: readonly DelayUse[]
  readonly hiddenFailure: string | undefined
  readonly fakesWithCalls: ReadonlyMap<string, boolean>
}

export function observeRun(run: TestRun): RunObservations {
  const { state } = run
  const hasPassed = state.isFinished && !state.failure
  return {
    fakesWithCalls: run.fakes.usage.hasCalls,
    delays: listDelayUses(run),
    hiddenFailure: hasPassed ? describeHiddenFailure(state) : undefined,
  }
}

export class TestObservations {
  readonly idleFaults = new IdleFaults()
  /** Describes the first assertion that failed in a run, without failing it. */
  hiddenFailure: string | undefined
  /** For each fake that was used, whether it got a call in some run. */
  readonly fakesWithCalls = new Map<string, boolean>()

  add({ delays, hiddenFailure, fakesWithCalls }: RunObservations): void {
    for (const [name, hasCalls] of fakesWithCalls) noteFakeUse(this.fakesWithCalls, name, hasCalls)
    for (const delay of delays) this.idleFaults.add(delay)
    this.hiddenFailure ??= hiddenFailure
  }
}
