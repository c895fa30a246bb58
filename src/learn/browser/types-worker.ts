import { expose } from 'comlink'
import { runScript } from './run-script.ts'
import { TypedFile } from './typed-file.ts'

declare global {
  /** Set by the compiler's script. */
  var ts: typeof import('typescript-6')
}

let file: TypedFile | undefined

const types = {
  open(compiler: string, files: Readonly<Record<string, string>>): void {
    runScript(`${compiler}\nglobalThis.ts = ts`)
    file = new TypedFile(globalThis.ts, files)
  },
  problems: (text: string) => file!.getDiagnostics(text),
  offers: (text: string, at: number) => file!.getCompletions(text, at),
  about: (text: string, at: number, name: string) => file!.describeCompletion(text, at, name),
  quickInfo: (text: string, at: number) => file!.quickInfo(text, at),
}

export type TypeService = typeof types
expose(types)
