import { Console } from 'node:console'

/**
 * The console for command output. User code gets a different one; see {@link redirectUserConsole}.
 */
export const console = new Console(process.stdout, process.stderr)
