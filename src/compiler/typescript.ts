// TypeScript 6 is the last version with a JavaScript API. The build puts a minified copy into the
// package: as a dependency it would be seven times as large, and its `tsc` could replace the
// user's.
import { readFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { fileURLToPath } from 'node:url'
import { Script } from 'node:vm'
import type ts from 'typescript-6'
import { isSource, readCacheFile, writeCacheFile } from './cache.ts'
import { libraryRequire } from './files.ts'

export type TypeScript = typeof ts

/** Where the build puts the copy, relative to `dist`. */
const typeScriptFile = 'typescript/typescript-6.0.3.cjs'

const codeCacheName = `typescript-${process.versions.v8}-${process.arch}.bin`

let cachedInstance: TypeScript | undefined

/** Calls `use` with TypeScript, which is loaded on first use. */
export function withTypeScript<Result>(use: (ts: TypeScript) => Result): Result {
  const ts = cachedInstance ?? load()
  // TypeScript has global state. If this call is terminated, the next one loads a new instance.
  cachedInstance = undefined
  try {
    return use(ts)
  } finally {
    cachedInstance = ts
  }
}

function load(): TypeScript {
  const path = isSource
    ? libraryRequire.resolve('typescript-6')
    : fileURLToPath(new URL(`../${typeScriptFile}`, import.meta.url))
  const code = `(function (module, require, __filename, __dirname) {${readFileSync(path, 'utf8')}\n})`
  const script = new Script(code, { filename: path, cachedData: readCacheFile(codeCacheName) })
  const module = { exports: {} }
  script.runInThisContext()(module, libraryRequire, path, dirname(path))
  // A later cache would have more functions. But since Node.js 24, V8 compiles the hot ones when it
  // reads the cache, and a report's breakpoints then make those that have not run yet crash.
  if (script.cachedDataRejected !== false) writeCacheFile(codeCacheName, script.createCachedData())
  return module.exports as TypeScript
}
