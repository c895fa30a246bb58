// A program's connection to SQLite. All SQL passes through `compile` before the engine sees it, and
// every execution through `execute`, which saves its commit to the simulated disk.

import type { LocalTransfer } from '../../../simulator/simulation/calls/local-calls.ts'
import {
  callNative,
  type Engine,
  type EngineConnection,
  type NativeObject,
} from '../../shared/sqlite/engine.ts'
import { PureCallFinder, type PureCalls } from '../../shared/sqlite/pure-calls.ts'
import {
  findRefusal,
  isCommit,
  isQuery,
  isWrite,
  nameStatement,
  parseStatement,
  type Statement,
  splitScript,
  TRANSACTION_VERBS,
} from '../../shared/sqlite/statements.ts'
import { defineVirtualFunctions } from '../../shared/sqlite/virtual-functions.ts'
import { now } from '../builtins/clocks.ts'
import { randomBytes } from '../crypto/random.ts'
import {
  formatSqlCall,
  formatSqlResult,
  formatSqlWrites,
  isEmptySqlResult,
} from '../describe/sql-text.ts'
import { currentProcess, perProcess } from '../emulated-process.ts'
import { startBlockingCall } from '../files/file-call.ts'
import { findTimeZone } from '../realm/time-zone.ts'
import { type DatabaseFile, openDatabaseFile } from './database-file.ts'
import { getOpenConnections, noteUse } from './open-connections.ts'
import { rewritePragmas, VirtualPragmas } from './virtual-pragmas.ts'

interface ConnectionOptions {
  /** A path on the simulated disk; `null` for a temporary database or one in memory. */
  readonly path: string | null
  readonly mustExist: boolean
  /** In ms. */
  readonly busyTimeout: number
  open(realPath: string): EngineConnection & { readonly native: NativeObject }
}

export interface CompiledStatement extends Statement {
  /** The SQL to give to the engine. */
  readonly realSql: string
}

const FAULT_ERRORS = { full: 'SQLITE_FULL', 'fsync-fails': 'SQLITE_IOERR_FSYNC' } as const

export function refuseExtension(): never {
  return currentProcess().abortUnsupported(
    'an extension of SQLite',
    'it could reach real files, so define its functions in JavaScript',
  )
}

function usesHostZone(): false {
  const zone = findTimeZone()
  if (zone === null) return false
  return currentProcess().abortUnsupported(
    `SQLite's local time in the zone ${zone.timeZone}`,
    "convert the time in JavaScript, or give the program the variable TZ: 'UTC'",
  )
}

/** Covers all databases of a process, because one connection can change the schema of another. */
const getSchemaState = perProcess(() => ({ hasDateFunction: false, changeCount: 0 }))

let isInternal = false

/** Whether the running statement is ours, which a program's logger or authorizer must not see. */
export const isInternalStatement = (): boolean => isInternal

function runInternally<Result>(body: () => Result): Result {
  isInternal = true
  try {
    return body()
  } finally {
    isInternal = false
  }
}

export class Connection {
  readonly native: NativeObject
  readonly file: DatabaseFile | null
  isOpen = true
  private readonly owner = currentProcess()
  private readonly engine: Engine
  private readonly real: EngineConnection
  private readonly pragmas: VirtualPragmas
  /** Unfinished iterators hold locks, which the garbage collector must not release. */
  private readonly iterators = new Map<NativeObject, Statement>()
  /** The absolute path by which it was opened. */
  private readonly path: string
  private readonly pureCallFinder: PureCallFinder
  /** Those of the running statement. */
  private pureCalls: PureCalls | undefined
  private hasSetLockingMode = false
  /** The first statement of the open transaction that could write. */
  private firstWrite: Statement | null = null
  /** The texts of all of them, in a run that is being explained. */
  private describedWrites: string[] = []

  constructor(engine: Engine, { path, mustExist, busyTimeout, open }: ConnectionOptions) {
    noteUse(this.owner)
    this.engine = engine
    const opened = path === null ? null : openDatabaseFile(engine, path, mustExist)
    this.file = opened?.file ?? null
    this.path = opened?.path ?? ''
    try {
      const real = open(this.file?.scratch.path ?? ':memory:')
      this.real = real
      this.native = real.native
    } catch (error) {
      this.file?.release()
      throw error
    }
    getOpenConnections().add(this)
    defineVirtualFunctions(this.real, engine, { now, randomBytes, usesHostZone }, (name) =>
      this.pureCalls?.(name),
    )
    this.real.defineFunction('load_extension', refuseExtension, { isVariadic: true })
    this.pragmas = new VirtualPragmas(engine, this.file, busyTimeout)
    runInternally(() => this.pragmas.install(this.real))
    this.pureCallFinder = runInternally(() => new PureCallFinder(this.real, getSchemaState()))
  }

  /** Ends the run if the SQL could reach a real file. */
  compile(sql: string): CompiledStatement {
    noteUse(currentProcess())
    const statement = parseStatement(sql)
    const realSql = rewritePragmas(statement)
    const refusal = findRefusal(realSql === sql ? statement : parseStatement(realSql))
    if (refusal !== null) this.owner.abortUnsupported(...refusal)
    return { ...statement, realSql }
  }

  /** Runs the statements one by one, because each may be a commit. */
  executeScript(script: string): void {
    for (const sql of splitScript(script)) {
      const statement = this.compile(sql)
      this.execute(statement, [], () => callNative(this.native, 'exec', statement.realSql))
    }
  }

  /** @param run calls the engine */
  execute<Result>(statement: Statement, parameters: readonly unknown[], run: () => Result): Result {
    const { describer } = this.owner
    if (describer === null) return this.step(statement, run)
    const text = formatSqlCall(statement.sql, parameters)
    if (this.isOpen && !this.real.isInTransaction()) this.describedWrites = []
    const result = describer.files.trackStatement(
      { text, path: this.file?.path, writes: formatSqlWrites(this.describedWrites) },
      () => this.step(statement, run),
      (result) => ({
        text: formatSqlResult(statement.verb, result),
        idleSql: isEmptySqlResult(result, isWrite(statement)) ? statement.sql : undefined,
      }),
    )
    if (isWrite(statement)) this.describedWrites.push(text)
    return result
  }

  /** Wraps the engine's iterator. A statement with RETURNING commits when that ends. */
  iterate(statement: Statement, parameters: readonly unknown[], start: () => NativeObject): object {
    const iterator = this.execute(statement, parameters, start)
    this.iterators.set(iterator, statement)
    const iteratorPrototype = Object.getPrototypeOf(Object.getPrototypeOf([].values()))
    return Object.assign(Object.create(iteratorPrototype), {
      next: () => this.advance(statement, iterator, 'next'),
      return: () => this.advance(statement, iterator, 'return'),
    })
  }

  /**
   * Ends unfinished iterators before the engine finalizes their statements, which may commit.
   * @param only the one statement that it finalizes; without it, queries are left to the engine
   */
  endIterators(only?: Statement): void {
    for (const [iterator, statement] of this.iterators)
      if (this.isOpen && (only ? statement === only : !isQuery(statement)))
        this.advance(statement, iterator, 'return')
  }

  /** Drops the iterators whose statements the engine has finalized. */
  forgetIterators(): void {
    this.iterators.clear()
  }

  close(): void {
    noteUse(currentProcess())
    this.real.close()
    if (!this.isOpen) return
    if (this.file?.connectionCount === 1) this.file.checkpoint(this.syncLevel)
    else this.file?.discardJournal()
    this.release()
  }

  /** Closes the connection of a process that has ended, without a change to the simulated disk. */
  discard(): void {
    try {
      for (const iterator of this.iterators.keys()) callNative(iterator, 'return')
      this.real.close()
    } catch {
      // A timeout has terminated the program inside a statement, so the engine is still busy.
    }
    this.release()
  }

  private advance(statement: Statement, iterator: NativeObject, method: string): unknown {
    const result = this.step(statement, () => callNative(iterator, method))
    if (result.done) this.iterators.delete(iterator)
    return result
  }

  private release(): void {
    this.isOpen = false
    this.file?.release()
    getOpenConnections(this.owner).delete(this)
  }

  private get syncLevel(): number {
    return this.pragmas.get('synchronous')
  }

  private query(sql: string): unknown {
    return runInternally(() => this.real.prepare(sql)())
  }

  private step<Result>(statement: Statement, run: () => Result): Result {
    noteUse(currentProcess())
    if (!this.isOpen) return run()
    const { file, real, owner } = this
    const { pragma } = statement
    if (pragma !== null) this.pragmas.apply(pragma, real.isInTransaction())
    this.pureCalls = runInternally(() => this.pureCallFinder.find(statement))
    if (file === null) return run()
    file.refuseIfStale()
    const canWrite = !isQuery(statement)
    const canCommit = canWrite || real.isInTransaction()
    this.hasSetLockingMode ||= pragma?.name === 'locking_mode'
    const call = canWrite ? this.startCommitCall(statement) : undefined
    try {
      const fault = canWrite ? file.findFault(this.syncLevel, call?.diskError) : null
      const runOnFile = canWrite ? () => file.runAsOpenedAt(this.path, run) : run
      const result = fault ? this.runOnFaultyDisk(statement, fault, runOnFile) : runOnFile()
      if (isWrite(statement)) this.firstWrite ??= statement
      if (pragma?.name === 'wal_checkpoint') file.checkpoint(this.syncLevel)
      return result
    } catch (error) {
      // The lock's holder is in this process, so it cannot release the lock during the wait.
      if (this.engine.hasCode(error, 'SQLITE_BUSY'))
        owner.block(1_000 * this.pragmas.get('busy_timeout'))
      throw error
    } finally {
      // A statement that fails can still commit, as with INSERT OR FAIL.
      if (canCommit && !owner.hasExited && !real.isInTransaction())
        this.saveCommit(file, this.firstWrite ?? statement, call)
    }
  }

  /** Reports a statement that is about to commit a write as a call, which a disk error can fail. */
  private startCommitCall(statement: Statement): LocalTransfer | undefined {
    const commitsItself = isWrite(statement) && !this.real.isInTransaction()
    const write = isCommit(statement) ? this.firstWrite : commitsItself ? statement : null
    if (write === null) return undefined
    return startBlockingCall(this.owner, `sqlite ${nameStatement(write)}`, this.path)
  }

  private saveCommit(file: DatabaseFile, statement: Statement, call?: LocalTransfer): void {
    this.firstWrite = null
    file.saveCommit(
      nameStatement(statement),
      {
        syncLevel: this.syncLevel,
        isExclusive: this.hasSetLockingMode,
        readPragma: (name) => this.query(`pragma ${name}`),
      },
      call,
    )
  }

  /** Fails a statement that would commit a write, before the engine can commit it. */
  private runOnFaultyDisk<Result>(
    statement: Statement,
    fault: keyof typeof FAULT_ERRORS,
    run: () => Result,
  ): Result {
    const { verb, pragma } = statement
    const fail = () => {
      this.owner.host.environment.recordDiskFault(fault)
      return this.engine.createError(FAULT_ERRORS[fault])
    }
    if (isCommit(statement) && this.firstWrite !== null) {
      this.query('rollback')
      throw fail()
    }
    const commitsItself = !this.real.isInTransaction() && !TRANSACTION_VERBS.test(verb)
    if (!commitsItself || pragma?.name === 'query_only' || this.query('pragma query_only'))
      return run()
    // Lets the engine decide whether the statement writes.
    this.query('pragma query_only = on')
    try {
      return run()
    } catch (error) {
      throw this.engine.hasCode(error, 'SQLITE_READONLY') ? fail() : error
    } finally {
      this.query('pragma query_only = off')
    }
  }
}
