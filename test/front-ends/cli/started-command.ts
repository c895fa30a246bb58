import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { join } from 'node:path'
import { expect } from 'vitest'
import type { BuiltCommand } from './built-command.ts'
import type { CommandResult } from './kept-process.ts'

/** A command that runs in the background during a test. */
export class BackgroundCommand {
  readonly ended: Promise<CommandResult>
  out = ''
  err = ''
  private readonly process: ChildProcessWithoutNullStreams

  constructor({ main, folder, installation }: BuiltCommand, line: string, from = '.') {
    this.process = spawn(process.execPath, [main, ...line.split(' ')], {
      cwd: join(folder, from),
      env: { ...process.env, ...installation },
    })
    for (const name of ['out', 'err'] as const)
      this.process[`std${name}`].setEncoding('utf8').on('data', (text: string) => {
        this[name] += text
      })
    this.ended = new Promise((done) =>
      this.process.on('close', (code) => done({ code, out: this.out, err: this.err })),
    )
  }

  async waitForStderr(expected: string): Promise<void> {
    await expect.poll(() => this.err).toContain(expected)
  }

  signal(signal: NodeJS.Signals): this {
    this.process.kill(signal)
    return this
  }
}
