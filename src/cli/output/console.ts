import { Console } from 'node:console'

/** What a command prints. The console that users' files have writes elsewhere, see {@link giveUsersTheirOwn}. */
export const console = new Console(process.stdout, process.stderr)
