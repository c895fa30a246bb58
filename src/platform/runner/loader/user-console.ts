import { Console } from 'node:console'
import { hookConsole } from '../../../simulator/simulation/determinism-guard.ts'
import { setPrinter } from '../../../simulator/simulation/simulated-console.ts'
import { isDebugging } from '../../processes/debugging.ts'

let isRedirected = false

/**
 * Redirects this thread's global console to standard error, so that logging in user code cannot
 * corrupt command output such as `--json`. Only the first call has an effect, because user code may
 * have replaced methods since. What simulated code prints is discarded, unless a command collects it.
 */
export function redirectUserConsole(): void {
  if (isRedirected) return
  isRedirected = true
  hookConsole(Object.assign(globalThis.console, new Console(process.stderr)))
  if (!isDebugging()) setPrinter(() => {})
}
