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

/** Returns the path of TypeScript's one CommonJS module. */
export function findTypeScript(): string {
  return isSource
    ? libraryRequire.resolve('typescript-6')
    : fileURLToPath(new URL(`../${typeScriptFile}`, import.meta.url))
}

function load(): TypeScript {
  const path = findTypeScript()
  const code = `(function (module, require, __filename, __dirname) {${readFileSync(path, 'utf8')}\n})`
  const codeCacheName = getCodeCacheName()
  const script = new Script(code, { filename: path, cachedData: readCacheFile(codeCacheName) })
  const module = { exports: {} }
  script.runInThisContext()(module, libraryRequire, path, dirname(path))
  // A cache created after the first use would include more functions. But reading it gives the hot
  // ones baseline code, and after a report's breakpoints their first call crashes.
  if (script.cachedDataRejected !== false) writeCacheFile(codeCacheName, script.createCachedData())
  return module.exports as TypeScript
}

/** V8 rejects a cache that was created under other flags, and inline tests set one. */
function getCodeCacheName(): string {
  // An `import` would evaluate all of the module's lazy exports.
  const { cachedDataVersionTag } = libraryRequire('node:v8') as typeof import('node:v8')
  return `typescript-${cachedDataVersionTag()}-${process.arch}.bin`
}
