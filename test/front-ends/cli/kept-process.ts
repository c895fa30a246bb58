import { type ChildProcess, fork } from 'node:child_process'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { fileURLToPath } from 'node:url'

export interface CommandResult {
  readonly code: number | null
  readonly out: string
  readonly err: string
}

export interface RunOptions {
  /** The content of standard input. */
  readonly input?: string
  /** The working directory, relative to the command's folder. */
  readonly from?: string
  /** Additional environment variables. */
  readonly env?: Readonly<Record<string, string>>
}

interface ChildHandle {
  readonly child: ChildProcess
  /** Resolves if a command terminates the whole process. */
  readonly closed: Promise<number | null>
}

/** A child process that runs command lines sequentially. It exits with its parent. */
export class ReusableProcess {
  private readonly main: string
  private handle: ChildHandle | undefined
  /** Resolves when all earlier commands have finished. */
  private last: Promise<unknown> = Promise.resolve()

  constructor(main: string) {
    this.main = main
  }

  /** @param home the folder with all of the user's files */
  run(home: string, args: readonly string[], options: RunOptions): Promise<CommandResult> {
    const ended = this.last.then(() => this.runNow(home, args, options))
    this.last = ended
    return ended
  }

  private async runNow(
    home: string,
    args: readonly string[],
    { input = '', from = '.', env = {} }: RunOptions,
  ): Promise<CommandResult> {
    this.handle ??= this.spawnChild()
    const { child, closed } = this.handle
    const [out, err] = [new OutputCapture(child.stdout!), new OutputCapture(child.stderr!)]
    child.send({ args, input, home, folder: join(home, from), env })
    const ended = Promise.all([out.end, err.end])
    const code = await Promise.race([closed, ended.then(([exitCode]) => exitCode)])
    return { code, out: out.text, err: err.text }
  }

  private spawnChild(): ChildHandle {
    const child = fork(fileURLToPath(new URL('kept-command.mjs', import.meta.url)), [this.main], {
      execArgv: [],
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    })
    const closed = new Promise<number | null>((done) => {
      child.once('close', (code) => {
        // The next command gets another process.
        this.handle = undefined
        done(code)
      })
    })
    // The child must not keep the test process alive.
    child.unref()
    child.channel!.unref()
    for (const stream of [child.stdout, child.stderr]) (stream as Socket).unref()
    return { child, closed }
  }
}

/** Collects one command's output up to its end marker: the exit code between two NUL characters. */
class OutputCapture {
  text = ''
  readonly end: Promise<number>

  constructor(stream: Readable) {
    this.end = new Promise((done) => {
      stream
        .setEncoding('utf8')
        .removeAllListeners('data')
        .on('data', (chunk: string) => {
          this.text += chunk
          // A timer of an earlier command may still write, also just after the marker.
          const mark = /\0(\d+)\0/.exec(this.text)
          if (mark === null) return
          this.text = this.text.slice(0, mark.index)
          done(Number(mark[1]))
        })
    })
  }
}
