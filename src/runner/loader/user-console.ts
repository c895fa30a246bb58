import { Console } from 'node:console'

let isRedirected = false

/**
 * Redirects this thread's global console to standard error, so that logging in user code cannot
 * corrupt command output such as `--json`. Only the first call has an effect, because user code may
 * have replaced methods since.
 */
export function redirectUserConsole(): void {
  if (isRedirected) return
  isRedirected = true
  Object.assign(globalThis.console, new Console(process.stderr))
}
