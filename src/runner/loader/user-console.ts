import { Console } from 'node:console'

/**
 * Redirects this thread's global console to standard error, so that logging in user code cannot
 * corrupt command output such as `--json`.
 */
export function redirectUserConsole(): void {
  Object.assign(globalThis.console, new Console(process.stderr))
}
