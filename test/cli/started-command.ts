import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { BuiltCommand } from './built-command.ts'
import type { Ended } from './kept-process.ts'

/** A command that goes on while the test does. */
export class StartedCommand {
  readonly ended: Promise<Ended>
  out = ''
  err = ''
  private readonly process: ChildProcessWithoutNullStreams

  constructor({ main, folder }: BuiltCommand, line: string, from = '.') {
    this.process = spawn(process.execPath, [main, ...line.split(' ')], { cwd: join(folder, from) })
    for (const name of ['out', 'err'] as const)
      this.process[`std${name}`].setEncoding('utf8').on('data', (text: string) => {
        this[name] += text
      })
    this.ended = new Promise((done) =>
      this.process.on('close', (code) => done({ code, out: this.out, err: this.err })),
    )
  }

  async says(words: string): Promise<void> {
    await expect.poll(() => this.err).toContain(words)
  }

  signal(signal: NodeJS.Signals): this {
    this.process.kill(signal)
    return this
  }
}
