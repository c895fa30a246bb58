// Gives real SQLite connections the clock and the random source of the node that uses them. A
// connection gets the functions of programs when a node first runs a statement on it. They cannot be
// removed, so outside nodes they read the machine.

import { randomBytes } from 'node:crypto'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { InternalError } from '../../../simulator/kernel/errors.ts'
import type { EngineConnection, NativeObject } from '../../shared/sqlite/engine.ts'
import { PureCallFinder, type PureCalls } from '../../shared/sqlite/pure-calls.ts'
import { parseStatement, splitScript } from '../../shared/sqlite/statements.ts'
import {
  defineVirtualFunctions,
  type FunctionEngine,
  type SqlEnvironment,
} from '../../shared/sqlite/virtual-functions.ts'
import { findCurrentNode } from '../node/incarnation.ts'
import { runOutsideNodes } from '../run/ownership.ts'
import { drawBytes } from './randomness.ts'

const environment: SqlEnvironment = {
  now: () => Date.now(),
  randomBytes(size) {
    const node = findCurrentNode()
    return node === null ? randomBytes(size) : drawBytes(node, size, `${node.name}/sqlite`)
  },
  // As the node's `Date` does.
  usesHostZone: () => true,
}

/**
 * Those of the running statement. The functions must not refer to their connection, which the
 * addon would then never release.
 */
let pureCalls: PureCalls | undefined
const findPureCall: PureCalls = (name) => pureCalls?.(name)

let isInternal = false

/** Keeps our own statements from the guards, and from `VirtualTime` itself. */
function runInternally<Result>(work: () => Result): Result {
  const wasInternal = isInternal
  isInternal = true
  try {
    return runOutsideNodes(work)
  } finally {
    isInternal = wasInternal
  }
}

function createEngine(open: () => EngineConnection): FunctionEngine {
  let connection: EngineConnection | undefined
  const compile = (sql: string) => runInternally(() => (connection ??= open()).prepare(sql))
  return {
    reference: {
      prepare(sql) {
        const call = compile(sql)
        return (...args) => runInternally(() => call(...args))
      },
    },
    // Only the library can create an error of its class.
    createError(_, message) {
      try {
        compile('not a statement')
      } catch (error) {
        return Object.assign(error as Error, { message })
      }
      throw new InternalError('SQLite has compiled an invalid statement.')
    },
  }
}

/** Serves the connections of one library. */
export class VirtualTime {
  private readonly adapt: (database: NativeObject) => EngineConnection
  private readonly engine: FunctionEngine
  /** Has the connections on which the functions are defined. */
  private readonly finders = new WeakMap<object, PureCallFinder>()
  /** The names of the functions that the user has defined, which stay. */
  private readonly ownFunctions = new WeakMap<object, Set<string>>()

  constructor(adapt: VirtualTime['adapt'], openInMemory: () => NativeObject) {
    this.adapt = adapt
    this.engine = createEngine(() => adapt(openInMemory()))
  }

  noteFunction(database: object, name: string): void {
    getOrCreate(this.ownFunctions, database, () => new Set()).add(name.toLowerCase())
  }

  /** A connection that is opened again has no functions. */
  noteClose(database: object): void {
    this.finders.delete(database)
    this.ownFunctions.delete(database)
  }

  /** @param run Executes the statement. */
  runStatement(database: object, sql: string, run: () => unknown): unknown {
    const finder = this.findFinder(database)
    if (!finder?.isNeeded(sql)) return run()
    const outer = pureCalls
    pureCalls = runInternally(() => finder.find(parseStatement(sql)))
    try {
      return run()
    } finally {
      pureCalls = outer
    }
  }

  /** @param run Executes the script, or a part of it. */
  runScript(database: object, script: string, run: (sql: string) => unknown): unknown {
    if (!this.findFinder(database)?.isNeeded(script)) return run(script)
    let result: unknown
    for (const sql of splitScript(script)) result = this.runStatement(database, sql, () => run(sql))
    return result
  }

  private findFinder(database: object): PureCallFinder | undefined {
    if (isInternal) return undefined
    if (findCurrentNode() === null) return this.finders.get(database)
    return getOrCreate(this.finders, database, () => runInternally(() => this.install(database)))
  }

  private install(database: object): PureCallFinder {
    const connection = this.adapt(database as NativeObject)
    const ownNames = new Set(this.ownFunctions.get(database))
    const defineFunction: EngineConnection['defineFunction'] = (name, ...rest) => {
      if (!ownNames.has(name)) connection.defineFunction(name, ...rest)
    }
    defineVirtualFunctions({ defineFunction }, this.engine, environment, findPureCall)
    return new PureCallFinder(connection, { hasDateFunction: false, changeCount: 0 })
  }
}
