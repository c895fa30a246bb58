import { Console } from 'node:console'

/**
 * Sends to standard error what handlers and scenarios print, in this thread: it is no part of what a command prints, and
 * `--json` stays JSON.
 */
export function giveUsersTheirOwn(): void {
  Object.assign(globalThis.console, new Console(process.stderr))
}
