import { spawn } from 'node:child_process'
import type { BuiltCommand } from './built-command.ts'

export interface TerminalSession {
  readonly code: number | null
  /** The raw output written to the terminal. */
  readonly screen: string
}

export interface TerminalOptions {
  readonly columns?: number
  readonly rows?: number
  readonly env?: Readonly<Record<string, string>>
  /** Called with the whole screen after each write. `type` sends keys to the command. */
  readonly onScreen?: (screen: string, type: (keys: string) => void) => void
}

/** Returns the environment of an interactive session, without CI and colour overrides. */
function terminalEnvironment(): NodeJS.ProcessEnv {
  const {
    CI: _,
    NO_COLOR: __,
    FORCE_COLOR: ___,
    NODE_DISABLE_COLORS: ____,
    ...inherited
  } = process.env
  return { ...inherited, TERM: 'xterm', SHELL: '/bin/sh' }
}

/** The control character for Ctrl-C. */
export const ctrlC = '\x03'

/** Runs the command in a pseudo-terminal created by script(1). */
export function inTerminal(
  { main, folder }: BuiltCommand,
  args: readonly string[],
  { columns = 100, rows = 0, env = {}, onScreen }: TerminalOptions = {},
): Promise<TerminalSession> {
  const words = [process.execPath, main, ...args].map(
    (word) => `'${word.replaceAll("'", "'\\''")}'`,
  )
  const line = `stty cols ${columns} rows ${rows}; exec ${words.join(' ')}`
  const script =
    process.platform === 'darwin'
      ? ['-q', '/dev/null', 'sh', '-c', line]
      : ['-qefc', line, '/dev/null']
  const child = spawn('script', script, { cwd: folder, env: { ...terminalEnvironment(), ...env } })
  let screen = ''
  child.stdout.setEncoding('utf8').on('data', (text: string) => {
    screen += text
    onScreen?.(screen, (keys) => child.stdin.write(keys))
  })
  child.stdin.on('error', () => undefined)
  return new Promise((done, reject) => {
    child.on('error', reject)
    child.on('close', (code) => done({ code, screen }))
  })
}
