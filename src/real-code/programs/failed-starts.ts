// Notices a supervised program that can never start. `restartAfter` hides each of its crashes, so a
// test whose other nodes tolerate its absence would pass without ever having run it.

import { listGeneratedTokens } from '../../platform/credentials/generated-tokens.ts'
import { cutMiddle } from '../../simulator/data/format.ts'
import { emitDiagnostic } from '../../simulator/kernel/diagnostics.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import { describeSecret, isCredential } from '../../simulator/trace/credentials.ts'
import { getOutput } from './builtins/standard-streams.ts'
import type { EmulatedProcess } from './emulated-process.ts'
import { getVariables } from './variables.ts'

/** A single failure may be that of a service whose database is still starting. */
const failureCountMin = 2
const errorLengthMax = 400
/** A shorter value also occurs by chance. */
const credentialLengthMin = 4

/** The starts of one node's program in one run. */
export class StartHistory {
  private startedAt: Micros = 0
  private failureCount = 0
  private hasEndedWell = false
  /** The shortest time from a start to its failure, in µs. */
  private lifetimeMin = Infinity
  private lastError = ''
  private isRunning = false

  noteStart(now: Micros): void {
    this.startedAt = now
    this.isRunning = true
  }

  /** @param error `null` if the process has succeeded, or was asked to stop. */
  noteExit(now: Micros, error: string | null): void {
    this.isRunning = false
    this.hasEndedWell ||= error === null
    if (error === null) return
    this.failureCount++
    this.lifetimeMin = Math.min(this.lifetimeMin, now - this.startedAt)
    this.lastError = error
  }

  /**
   * Call it at the end of a run without faults. A process that is still running counts as working,
   * unless it shows no sign of that, and is younger than each earlier one was when it failed.
   * @param isServing Whether it listens, or has received data.
   */
  warnIfNeverStarted({ id, environment }: NodeInstance, isServing: boolean): void {
    const isYoung = environment.now - this.startedAt < this.lifetimeMin
    const isWorking = this.isRunning && (isServing || !isYoung)
    if (isWorking || this.hasEndedWell || this.failureCount < failureCountMin) return
    const starts = this.isRunning
      ? `each of its first ${this.failureCount} starts in a run without faults, which ended soon after the next`
      : `each of its ${this.failureCount} starts in a run without faults`
    emitDiagnostic({
      code: 'failing-program',
      case: 'failed-starts',
      subject: id,
      message: `the program of '${id}' failed after ${starts}, so the pass may say nothing about it. Its last failure: ${this.lastError}. To see that in full, remove restartAfter.`,
    })
  }
}

/** Describes in one line how a process has failed. */
export function describeFailure(proc: EmulatedProcess): string {
  const exitReason = proc.exitReason!
  if (exitReason.by === 'signal') return `it killed itself with ${exitReason.signal}`
  if (exitReason.by === 'error') return quoteOutput(String(exitReason.error), proc)
  const output = quoteOutput(getOutput(proc).lastErrorLine, proc)
  const code = exitReason.by === 'exit' ? exitReason.code : 1
  return `it exited with ${code}${output && ` after writing "${output}"`}`
}

/** A pass repeats no run from which the credential filter could learn the program's `env`. */
function quoteOutput(output: string, { launch, host }: EmulatedProcess): string {
  let text = output
  for (const variables of getVariables(launch, host.id)) {
    const named = Object.entries(variables).filter(([name]) => isCredential(['settings', name]))
    for (const value of [...named.map(([, each]) => each), ...listGeneratedTokens(variables)])
      if (value && value.length >= credentialLengthMin)
        text = text.replaceAll(value, () => describeSecret(value))
  }
  return cutMiddle(text.replace(/\s+/g, ' ').trim(), errorLengthMax).replace(/\.$/, '')
}
