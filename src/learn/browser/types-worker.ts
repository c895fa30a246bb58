import { expose } from 'comlink'
import { runScript } from './run-script.ts'
import { TypedFile } from './typed-file.ts'

declare global {
  /** Set by the compiler's script. */
  var ts: typeof import('typescript-6')
}

let file: TypedFile | undefined

/**
 * The worker's RPC interface: `problems` returns diagnostics, `offers` returns completions, and
 * `about` documents one completion.
 */
const types = {
  open(compiler: string, files: Readonly<Record<string, string>>): void {
    runScript(`${compiler}\nglobalThis.ts = ts`)
    file = new TypedFile(globalThis.ts, files)
  },
  problems: (text: string) => file!.getDiagnostics(text),
  offers: (text: string, offset: number) => file!.getCompletions(text, offset),
  about: (text: string, offset: number, name: string) =>
    file!.describeCompletion(text, offset, name),
  quickInfo: (text: string, offset: number) => file!.quickInfo(text, offset),
}

export type TypeService = typeof types
expose(types)
