// The server's side of a round of `lightcone ui`. `round.ts` has the side of its process.

import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import type { Readable } from 'node:stream'
import { splitLines } from '../../../../platform/processes/split-lines.ts'
import { exitCodes } from '../../exit-codes.ts'
import { InputWatcher } from './input-watcher.ts'
import type { RoundRequest, RoundResult } from './round.ts'

/** An error is the end of standard error, in characters. */
const errorLengthMax = 4_000

/**
 * One `run` in a process of its own, so that nothing remains of the previous version of the code,
 * and a save can end any loop. It loads lightcone at once, and the scenario when it is started.
 */
export class RoundProcess {
  readonly inputs = new InputWatcher()
  private readonly child: ChildProcess
  private readonly exited: Promise<unknown>
  private onResult: (result: RoundResult) => void = () => {}

  constructor(args: readonly string[]) {
    this.child = fork(process.argv[1]!, ['ui', '--round', ...args], {
      stdio: ['ignore', 'inherit', 'pipe', 'pipe', 'ipc'],
    })
    this.exited = once(this.child, 'exit')
    this.watchInputs(this.child.stdio[3] as Readable)
    let stderr = ''
    this.child.stderr!.setEncoding('utf8').on('data', (text: string) => {
      process.stderr.write(text)
      stderr = (stderr + text).slice(-errorLengthMax)
    })
    let reportedCode: number | undefined
    this.child.on('message', (result: RoundResult) => {
      reportedCode = result.code
      this.onResult(result)
    })
    // The user's code may end the process, or throw in a real timer after the verdict.
    this.child.on('close', (code, signal) => {
      const isInterrupted = code === exitCodes.interrupted || signal === 'SIGINT'
      if (code === reportedCode || isInterrupted) return
      const error = stderr.trim() || `Its process ended with ${signal ?? `code ${code}`}.`
      this.onResult({ code: exitCodes.usage, error })
    })
  }

  /** Whether it can still be started. */
  get isAlive(): boolean {
    return this.child.connected
  }

  start(request: RoundRequest, onResult: (result: RoundResult) => void): void {
    this.onResult = onResult
    // If the process has ended, `close` says why.
    this.child.send(request, () => {})
  }

  async end(): Promise<void> {
    this.onResult = () => {}
    this.child.kill('SIGKILL')
    await this.exited
  }

  private async watchInputs(reports: Readable): Promise<void> {
    for await (const line of splitLines(reports.setEncoding('utf8')))
      this.inputs.add(JSON.parse(line))
  }
}
