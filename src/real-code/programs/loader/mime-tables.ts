// The package mime-types, which Express and many others load, builds its lookup tables from mime-db
// in every process. That is the largest part of a start of Express. So the tables of one process
// are recorded, and later processes get copies. No object is shared between processes.
//
// The tables must be a function of file contents alone. That holds if the package's files are known
// releases, the process has just evaluated all of them, and it has patched nothing that they use.
// In every other case the package builds its own tables.

import { isPatched } from '../realm/patches.ts'
import type { Compiled } from './compiler.ts'

const mimeDbIndex = '2ccebf3d525708c915c6a86ffbb68e50'

/** For the hash of each known `index.js`, those of the scripts that it loads. */
const releases = new Map([
  // 2.1.35
  ['8cfccaac306beb650d60c7f069ae0f4b', [mimeDbIndex]],
  // 3.0.1
  ['44e13e03c652f4c594b88942a76c5ab8', [mimeDbIndex, '9ebd0265d5b72d7c5ff591bb3b16d013']],
  // 3.0.2
  ['7de0cc894fd1d45cc9e4d0b5ad76d00a', [mimeDbIndex, '4f5d57657dc1180bd282485edf8bc95e']],
])

const usedBuiltins = [Object, Object.prototype, Array.prototype, String.prototype, RegExp.prototype]

type Database = Readonly<Record<string, { readonly extensions: string[] }>>
type Require = (specifier: string) => unknown

interface Tables {
  readonly extensions: Record<string, string[]>
  readonly types: Record<string, string>
  readonly _extensionConflicts?: string[][]
}

interface RecordedTables {
  readonly typesWithExtensions: readonly string[]
  readonly types: readonly (readonly [extension: string, type: string])[]
  readonly conflicts: readonly (readonly string[])[]
}

/** One evaluation of the package's `index.js`, in a process without hooks on `require`. */
interface Evaluation {
  readonly file: Compiled
  readonly exports: unknown
  readonly require: Require
  /** Returns the files that the process evaluates during `work`. */
  listEvaluatedFiles(work: () => void): readonly Compiled[]
  run(require: Require): void
}

/** By the hashes of `index.js` and `db.json`. */
const recordings = new Map<string, RecordedTables>()

export const isKnownMimeTypes = ({ textHash }: Compiled): boolean => releases.has(textHash)

export function evaluateMimeTypes(evaluation: Evaluation): void {
  const { file, require } = evaluation
  const tables = evaluation.exports as Tables
  // These calls of `require` are the file's first statements.
  const imports = new Map<string, unknown>()
  const evaluated = evaluation.listEvaluatedFiles(() => {
    for (const [specifier] of file.dependencies) imports.set(specifier, require(specifier))
  })
  const database = imports.get('mime-db') as Database
  const key = identifyInputs(file, evaluated)
  const recorded = key === null ? undefined : recordings.get(key)
  // The package builds its tables from the own keys, but its lookups also find inherited ones.
  if (recorded) imports.set('mime-db', Object.create(database))
  evaluation.run((specifier) => imports.get(specifier))
  if (recorded) fillTables(tables, recorded, database)
  else if (key !== null) recordings.set(key, recordTables(tables))
}

/** Returns `null` if the process may have influenced the tables. */
function identifyInputs(file: Compiled, evaluated: readonly Compiled[]): string | null {
  if (usedBuiltins.some(isPatched)) return null
  const [index, data, ...others] = evaluated
  const scripts = [index, ...others].map((script) => script?.textHash)
  const isKnown = data?.jsonLiteral && scripts.join() === releases.get(file.textHash)!.join()
  return isKnown ? `${file.textHash} ${data.textHash}` : null
}

function recordTables({ extensions, types, _extensionConflicts = [] }: Tables): RecordedTables {
  return {
    typesWithExtensions: Object.keys(extensions),
    types: Object.entries(types),
    conflicts: _extensionConflicts.map((conflict) => [...conflict]),
  }
}

function fillTables(tables: Tables, recorded: RecordedTables, database: Database): void {
  for (const type of recorded.typesWithExtensions)
    tables.extensions[type] = database[type]!.extensions
  for (const [extension, type] of recorded.types) tables.types[extension] = type
  for (const conflict of recorded.conflicts) tables._extensionConflicts!.push([...conflict])
}
