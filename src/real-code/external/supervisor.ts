// The process that starts and ends the programs of one thread, and collects their standard error.
// It is also their cleaner: when its lifeline closes, as it does even if lightcone is killed, it kills
// their process groups and exits. The steps of a program do not pass through it.

import type { splitLines } from '../../platform/processes/split-lines.ts'
import type { PipePaths } from './line-channel.ts'

export interface Launch {
  readonly command: readonly string[]
  readonly cwd: string
  readonly env: Readonly<Record<string, string | undefined>>
  readonly showsStderr: boolean
}

export type SupervisorRequest = { readonly id: number } & (
  | { readonly type: 'start'; readonly launch: Launch; readonly pipes: PipePaths }
  | { readonly type: 'clearStderr' }
  | { readonly type: 'stop' }
)

export interface Exit {
  /** The exit code, or the name of a signal. */
  readonly status: number | string
  /** The end of the standard error. */
  readonly stderr: string
}

export interface SupervisorResponse {
  /** The code of the error that prevented a start. */
  readonly error?: string | undefined
  readonly exit?: Exit
}

interface Child {
  stderr: string
  readonly kill: () => void
  readonly exited: Promise<Exit['status']>
}

/** Runs from its source text, so it must not refer to any value outside itself. */
export async function supervise(
  folder: string,
  tickMs: number,
  split: typeof splitLines,
): Promise<void> {
  const { spawn } = process.getBuiltinModule('node:child_process')
  const { once } = process.getBuiltinModule('node:events')
  const fs = process.getBuiltinModule('node:fs')
  const { Socket } = process.getBuiltinModule('node:net')
  const timers = process.getBuiltinModule('node:timers/promises')
  const lifelineFd = 3
  const stderrLengthMax = 64_000
  const children = new Map<number, Child>()

  async function start(id: number, launch: Launch, pipes: PipePaths): Promise<void> {
    // If lightcone has ended meanwhile, opening one end of a pipe would block for ever, or fail.
    const placeholders = Object.values(pipes).map((path) => fs.openSync(path, 'r+'))
    try {
      await spawnChild(id, launch, pipes)
    } finally {
      for (const placeholder of placeholders) fs.closeSync(placeholder)
    }
  }

  async function spawnChild(id: number, launch: Launch, pipes: PipePaths): Promise<void> {
    const { command, cwd, env, showsStderr } = launch
    const ends = [fs.openSync(pipes.input, 'r'), fs.openSync(pipes.output, 'w')]
    const spawned = spawn(command[0]!, command.slice(1), {
      cwd,
      env,
      stdio: [...ends, 'pipe'],
      detached: true,
    })
    for (const end of ends) fs.closeSync(end)
    await once(spawned, 'spawn')
    let isRunning = true
    const killGroup = () => {
      try {
        if (isRunning) process.kill(-spawned.pid!, 'SIGKILL')
      } catch {
        // The group is already empty.
      }
    }
    const stopTicks = startTicks(pipes.output)
    const exited = once(spawned, 'exit').then(([code, signal]) => {
      killGroup()
      isRunning = false
      stopTicks()
      return signal ?? code
    })
    const child: Child = { stderr: '', kill: killGroup, exited }
    children.set(id, child)
    spawned.stderr!.setEncoding('utf8').on('data', (text) => {
      child.stderr = `${child.stderr}${text}`.slice(-stderrLengthMax)
      if (showsStderr) process.stderr.write(text)
    })
  }

  function startTicks(path: string): () => void {
    const pipe = fs.openSync(path, fs.constants.O_WRONLY | fs.constants.O_NONBLOCK)
    const timer = setInterval(() => {
      try {
        fs.writeSync(pipe, '\0')
      } catch {
        // The pipe is full or closed, so no reader is blocked on it.
      }
    }, tickMs)
    return () => {
      clearInterval(timer)
      fs.closeSync(pipe)
    }
  }

  /** Between two immediates, the event loop reads all that has been written so far. */
  async function drainStderr(): Promise<void> {
    await timers.setImmediate()
    await timers.setImmediate()
  }

  async function handle(request: SupervisorRequest): Promise<SupervisorResponse> {
    const child = children.get(request.id)!
    switch (request.type) {
      case 'start':
        return start(request.id, request.launch, request.pipes).then(
          () => ({}),
          (error: NodeJS.ErrnoException) => ({ error: error.code }),
        )
      case 'clearStderr':
        await drainStderr()
        child.stderr = ''
        return {}
      case 'stop': {
        child.kill()
        const status = await child.exited
        await drainStderr()
        children.delete(request.id)
        return { exit: { status, stderr: child.stderr } }
      }
    }
  }

  process.on('exit', () => {
    for (const child of children.values()) child.kill()
    fs.rmSync(folder, { recursive: true, force: true })
  })
  for (const signal of ['SIGHUP', 'SIGINT', 'SIGTERM']) process.on(signal, () => process.exit())
  process.stdout.on('error', () => process.exit())
  new Socket({ fd: lifelineFd }).on('close', () => process.exit()).resume()
  for await (const line of split(process.stdin.setEncoding('utf8')))
    process.stdout.write(`${JSON.stringify(await handle(JSON.parse(line)))}\n`)
  process.exit()
}
