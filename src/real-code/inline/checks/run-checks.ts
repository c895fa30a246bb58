import { definePerRun } from '../run/run-state.ts'

/** What a run has checked, for the test's diagnostics. It can be sent to another process. */
export class RunChecks {
  /** Whether it has used `sim.until` or `sim.always`. */
  hasConditions = false
  /** Whether it ended while work that the body did not await was still running. */
  hasDroppedWork = false
  /** The async nodes whose `handle.value` was read, and those whose function returned one. */
  readonly readValues = new Set<string>()
  readonly definedValues = new Set<string>()
  /** For each `sim.knownFailure` by name, whether it has failed. */
  readonly knownFailures = new Map<string, boolean>()
}

export const getRunChecks = definePerRun(() => new RunChecks())
