import { expose, proxy } from 'comlink'
import { runScript } from './run-script.ts'
import { TypedFile } from './typed-file.ts'

declare global {
  /** Set by the compiler's script. */
  var ts: typeof import('typescript-6')
}

/** Loads the compiler, and returns the answer's file for remote calls. */
function openFile(compiler: string, files: Readonly<Record<string, string>>) {
  runScript(`${compiler}\nglobalThis.ts = ts`)
  return proxy(new TypedFile(globalThis.ts, files))
}

export type OpenFile = typeof openFile
expose(openFile)
