// A call must be sent before its method runs, but a method that is not declared `async` shows only
// afterwards that it returns a promise. So the run that first sees one is abandoned, and the test
// starts again with that knowledge. No finished run has called such a method directly, so a seed's
// run does not depend on the seeds before it.

import { UsageError } from '../../../simulator/kernel/errors.ts'
import { FirstRuns } from '../checks/first-runs.ts'
import type { RunState } from '../run/run-state.ts'
import { findChangedReply, type LoggedMessage } from './call-log.ts'
import { UncheckedRows } from './sharing/unchecked-rows.ts'
import { SurvivingState } from './surviving-state.ts'

interface RepeatableRun {
  readonly log: readonly LoggedMessage[]
  readonly repeat: () => unknown
}

/** What a method does once its signal has fired. `reason` is that of the signal. */
export type AbortReaction =
  | { readonly kind: 'ignores' | 'resolves' | 'reads another field' }
  | { readonly kind: 'rejects'; readonly error: unknown; readonly reason: unknown }

/** What a test's runs have shown about its fakes' methods, classes and surviving state. */
export class FakeDiscoveries {
  /** The refusal that abandoned a run, until the restart. A search may have ignored it. */
  restartCause: UsageError | null = null
  readonly firstRuns = new FirstRuns()
  readonly survivingState = new SurvivingState()
  readonly uncheckedRows = new UncheckedRows()
  /** The run that started last; `null` if the test allows its data to differ between runs. */
  latestRun: RepeatableRun | null = null
  /** The first run that was abandoned, until the restart. */
  abandonedRun: RepeatableRun | null = null
  abortReactions = new Map<string, AbortReaction>()
  /** For each name of a call, the fired signal with which its next use is probed. */
  requestedProbes = new Map<string, AbortSignal>()
  private names = new Set<string>()

  has(name: string): boolean {
    return this.names.has(name)
  }

  /** Returns a function that forgets all that is found from now on. */
  save(): () => void {
    const { restartCause, abandonedRun } = this
    const names = new Set(this.names)
    const abortReactions = new Map(this.abortReactions)
    const requestedProbes = new Map(this.requestedProbes)
    return () => {
      this.requestedProbes = requestedProbes
      this.abortReactions = abortReactions
      this.restartCause = restartCause
      this.abandonedRun = abandonedRun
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
    this.abandonedRun ??= this.latestRun
    return run.refuse(this.requestRestart(name))
  }

  /** From now on, the results of the test's runs do not count. */
  requestRestart(discovery: string): UsageError {
    this.restartCause = new UsageError(`The test starts again, having discovered: ${discovery}.`)
    return this.restartCause
  }
}

/** Runs a test, and starts it again whenever a discovery abandons a run. */
export function* restartOnDiscovery<Pause, Result>(
  runTest: (discoveries: FakeDiscoveries) => Generator<Pause, Result, void>,
): Generator<Pause | undefined, Result, void> {
  const discoveries = new FakeDiscoveries()
  for (;;) {
    const forgetDiscoveries = discoveries.save()
    try {
      const result = yield* runTest(discoveries)
      if (discoveries.restartCause === null) return result
    } catch (error) {
      if (discoveries.restartCause === null) throw error
    }
    repeatAbandonedRun(discoveries, forgetDiscoveries)
    discoveries.restartCause = discoveries.abandonedRun = null
    yield
  }
}

/** @throws UsageError if the runs so far have left state behind that changes them. */
function repeatAbandonedRun(discoveries: FakeDiscoveries, forgetDiscoveries: () => void): void {
  const { abandonedRun } = discoveries
  const restoreDiscoveries = discoveries.save()
  forgetDiscoveries()
  try {
    discoveries.firstRuns.check({ hasFailed: false })
    abandonedRun?.repeat()
  } catch (error) {
    if (error !== discoveries.restartCause) throw error
  }
  restoreDiscoveries()
  const reply = abandonedRun && findChangedReply(abandonedRun.log, discoveries.latestRun!.log)
  if (reply !== null) discoveries.survivingState.noteChangedReply(reply)
}
