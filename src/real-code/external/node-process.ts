// Computes the steps of one node in a child process.
//
// A program's memory cannot be copied, but it is a function of the events since its boot: its tape.
// A node's state points to the end of its tape. If the engine resumes a copy of an earlier state, or
// the process has been stopped, the tape is replayed. So checkpoints need no support from programs.
//
// That requires determinism, which is checked in three places: a replay must repeat the responses, a
// crash must recur in a fresh process, and during the 1st, 2nd, 4th, 8th… incarnation a fresh process
// (the twin) gets the same events. The twin also exposes variables that survive a boot.

import { equal } from '../../simulator/data/equal.ts'
import { getErrorMessage } from '../../simulator/kernel/errors.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import { Child } from './child.ts'
import { createCrashError, createRunError, describeExit, formatStderr, quote } from './errors.ts'
import { type ChannelFailure, lineBytesMax } from './line-channel.ts'
import { describeStep, parseResponse, ReportedError, type Response } from './protocol.ts'
import type { Exit, Launch } from './supervisor.ts'

/** An event, linked to the earlier ones of its incarnation. */
interface Request {
  readonly previous: Tape | null
  readonly step: number
  readonly eventLine: string
}

export interface Tape extends Request {
  readonly responseLine: string
}

/** A response line, or how the process ended instead. */
type Outcome = string | Exit

/** How much equal text precedes the first difference in a quoted response. */
const contextLength = 80

export class NodeProcess {
  private readonly launch: Launch
  private readonly self: NodeId
  private readonly isReusable: boolean
  private child: Child | null = null
  private twin: Child | null = null
  /** The tape that `child` and `twin` have executed. */
  private position: Tape | null = null
  private incarnations = 0

  constructor(launch: Launch, self: NodeId, isReusable: boolean) {
    this.launch = launch
    this.self = self
    this.isReusable = isReusable
  }

  /**
   * Executes an event after the given tape, which is `null` for a boot.
   * @throws Error if the program crashes, and UsageError if it breaks the protocol.
   */
  execute(
    previous: Tape | null,
    eventLine: string,
  ): { readonly tape: Tape; readonly response: Response } {
    const step = (previous?.step ?? 0) + 1
    const request = { previous, step, eventLine }
    try {
      if (previous === null || previous !== this.position || !this.child?.isRunning)
        this.rewind(previous)
      const outcome = this.exchange(this.child!, request)
      if (typeof outcome !== 'string') throw this.confirmCrash(request, outcome)
      const response = this.parse(request, outcome)
      if (this.twin?.isRunning) this.repeat(this.twin, request, outcome)
      this.position = { previous, step, eventLine, responseLine: outcome }
      return { tape: this.position, response }
    } catch (error) {
      this.stop()
      throw error
    }
  }

  stop(): void {
    this.child?.stop()
    this.twin?.stop()
  }

  private rewind(tape: Tape | null): void {
    this.twin?.stop()
    this.twin = tape === null && isPowerOfTwo(++this.incarnations) ? this.startTwin() : null
    if (!this.isReusable) this.child?.stop()
    if (!this.child?.isRunning) this.child = new Child(this.launch)
    this.replay(this.child, tape)
  }

  private startTwin(): Child {
    return new Child({ ...this.launch, showsStderr: false })
  }

  private replay(child: Child, tape: Tape | null): void {
    const steps: Tape[] = []
    for (let step = tape; step !== null; step = step.previous) steps.push(step)
    for (const step of steps.reverse()) this.repeat(child, step, step.responseLine)
  }

  private repeat(child: Child, request: Request, expected: string): void {
    const outcome = this.exchange(child, request)
    const isSame =
      outcome === expected ||
      (typeof outcome === 'string' &&
        equal(this.parse(request, outcome), this.parse(request, expected)))
    if (!isSame) throw this.createNondeterminismError(request, expected, outcome)
  }

  /** The repetition also separates the standard error of the last step from that of earlier ones. */
  private confirmCrash(request: Request, exit: Exit): Error {
    // Such as a syntax error or a missing script, which is no result to save.
    if (this.position === null)
      return this.createError(
        request,
        `but it ${describeExit(exit)} before its first response.${formatStderr(exit.stderr)}`,
      )
    this.stop()
    this.twin = this.startTwin()
    this.replay(this.twin, request.previous)
    if (request.previous !== null) this.twin.clearStderr()
    const outcome = this.exchange(this.twin, request)
    return typeof outcome === 'string'
      ? this.createNondeterminismError(request, exit, outcome)
      : createCrashError(outcome, this.launch.cwd)
  }

  private exchange(child: Child, request: Request): Outcome {
    const result = child.exchange(request.eventLine)
    if (typeof result === 'string') return result
    const exit = child.stop()!
    if (result.reason === 'closed') return exit
    throw this.createError(
      request,
      `but ${describeFailure(result, child.timeoutMs)}${formatStderr(exit.stderr)}`,
    )
  }

  private parse(request: Request, line: string): Response {
    try {
      return parseResponse(line, request.step)
    } catch (error) {
      if (error instanceof ReportedError)
        throw this.createError(request, `but it reports: ${error.message}`)
      throw this.createError(
        request,
        `but its response is invalid: ${getErrorMessage(error)}. It printed:\n  ${quote(line).replaceAll('\n', '\n  ') || '(an empty line)'}`,
      )
    }
  }

  private createError({ eventLine }: Request, problem: string): Error {
    return createRunError(
      `Expected '${this.launch.command.join(' ')}' to respond to ${describeStep(this.self, eventLine)}, ${problem}`,
    )
  }

  private createNondeterminismError(
    { eventLine }: Request,
    first: Outcome,
    second: Outcome,
  ): Error {
    return createRunError(
      `Expected '${this.launch.command.join(' ')}' to be deterministic, but after the same events, ${describeStep(this.self, eventLine)} had two outcomes:\n${formatDifference(first, second)}\nTake time and randomness from "now" and "seed", and iterate over maps in a fixed order. Reset all variables at "boot", or pass reuse: false to external().`,
    )
  }
}

const isPowerOfTwo = (count: number) => (count & (count - 1)) === 0

function describeFailure({ reason, received }: ChannelFailure, timeoutMs: number): string {
  if (reason === 'oversized')
    return `its line is longer than ${lineBytesMax >> 20} MiB. Send and write less in one step. It begins:\n  ${quote(received)}`
  const advice =
    received === ''
      ? 'Does it loop for ever, or not flush its output? If it is only slow, raise --stall.'
      : `A newline must follow:\n  ${quote(received)}`
  return `it printed no line in ${timeoutMs / 1000} s of real time. ${advice}`
}

/** Formats two outcomes, each from shortly before their first difference. */
export function formatDifference(first: Outcome, second: Outcome): string {
  let common = 0
  if (typeof first === 'string' && typeof second === 'string')
    while (common < first.length && first[common] === second[common]) common++
  const start = Math.max(0, common - contextLength)
  const format = (outcome: Outcome) =>
    typeof outcome === 'string'
      ? `${start > 0 ? '…' : ''}${quote(outcome.slice(start))}`
      : `It ${describeExit(outcome)}.${formatStderr(outcome.stderr)}`
  return `  ${format(first)}\n  ${format(second)}`
}
