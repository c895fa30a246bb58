// What is observed in every run of a test, including the guided runs and those that repeat another.

import type { TestRun } from '../../../real-code/inline/body/test-run.ts'
import {
  BrokenTasks,
  listTaskOutcomes,
  type TaskOutcomes,
} from '../../../real-code/inline/checks/broken-tasks.ts'
import { mergeFlag } from '../../../real-code/inline/checks/fake-usage.ts'
import { describeHiddenFailure } from '../../../real-code/inline/checks/hidden-failures.ts'
import { definePerRun } from '../../../real-code/inline/run/run-state.ts'
import { findHostUsage, type HostUsage } from '../../../real-code/shared/sockets/host-usage.ts'
import { type DelayUse, IdleFaults, listDelayUses } from './idle-faults.ts'
import { UnknownHosts } from './unknown-hosts.ts'

interface SuiteNotes {
  /** The kinds of fault and request that the run has had. */
  tried: readonly string[]
  /** Lists the faults so far in the suite's own words, for a report. */
  describeFaults?: () => string[]
}

export const getSuiteNotes = definePerRun<SuiteNotes>(() => ({ tried: [] }))

export interface RunObservations {
  readonly delays: readonly DelayUse[]
  readonly hiddenFailure: string | undefined
  readonly fakesWithCalls: ReadonlyMap<string, boolean>
  readonly loadedModules: ReadonlyMap<string, boolean>
  readonly hasCommands: boolean
  readonly hasRunCommand: boolean
  readonly tried: readonly string[]
  readonly hosts: HostUsage | undefined
  readonly tasks: TaskOutcomes
}

export function observeRun(run: TestRun): RunObservations {
  const { state } = run
  const hasPassed = state.isFinished && !state.failure
  return {
    fakesWithCalls: run.fakes.usage.hasCalls,
    loadedModules: run.fakes.usage.loadedModules,
    hasCommands: run.commands.length > 0,
    hasRunCommand: run.commands.some(({ hasRan }) => hasRan),
    delays: listDelayUses(run),
    tried: getSuiteNotes(state).tried,
    hosts: findHostUsage(state.environment),
    tasks: listTaskOutcomes(state),
    hiddenFailure: hasPassed ? describeHiddenFailure(state) : undefined,
  }
}

export class TestObservations {
  readonly idleFaults = new IdleFaults()
  readonly unknownHosts = new UnknownHosts()
  readonly brokenTasks = new BrokenTasks()
  /** Describes the first assertion that failed in a run, without failing it. */
  hiddenFailure: string | undefined
  /** For each fake that was used, whether it got a call in some run. */
  readonly fakesWithCalls = new Map<string, boolean>()
  /** For each module that a fake replaces, whether some run has loaded it. */
  readonly loadedModules = new Map<string, boolean>()
  /** Whether `fc.commands` has generated a command for some run. */
  hasCommands = false
  /** Whether some run has executed such a command. */
  hasRunCommand = false
  /** See `SuiteNotes`. */
  readonly tried = new Set<string>()

  add(run: RunObservations): void {
    const { delays, hiddenFailure, fakesWithCalls, loadedModules } = run
    this.hasCommands ||= run.hasCommands
    this.hasRunCommand ||= run.hasRunCommand
    for (const [name, hasCalls] of fakesWithCalls) mergeFlag(this.fakesWithCalls, name, hasCalls)
    for (const [name, isLoaded] of loadedModules) mergeFlag(this.loadedModules, name, isLoaded)
    for (const delay of delays) this.idleFaults.add(delay)
    for (const kind of run.tried) this.tried.add(kind)
    if (run.hosts) this.unknownHosts.add(run.hosts)
    this.brokenTasks.add(run.tasks)
    this.hiddenFailure ??= hiddenFailure
  }
}
