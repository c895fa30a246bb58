// SQLite rejects a date function that reads the clock or the time zone in an index, a CHECK
// constraint or a generated column (`sqlite3NotPureFunc`). A virtual function is not told where it
// is called from, so this module reads that from the statement's bytecode, in which such a call has
// the opcode `PureFunc`.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { type EngineConnection, type SqlRow, sqliteErrors } from './engine.ts'
import type { Statement } from './statements.ts'

/** Flags of the operand P5, from `sqliteInt.h`. */
const CONTEXT_FLAGS = { check: 0x4, generatedColumn: 0x8 }

const DATE_CALL = /\b(date|time|datetime|julianday|unixepoch|strftime|timediff)\W*\(/i

/** The arguments that make a date function read the clock or the time zone. */
const AMBIENT_LITERAL = /^(now|localtime|utc)$/i

/** Returns SQLite's error message if a function must not read the clock or the time zone. */
export type PureCalls = (name: string) => string | undefined

const SCHEMA_VERBS = /^(create|alter|drop)$/

/** Shared by the connections that can change each other's schemas. */
export interface SchemaState {
  hasDateFunction: boolean
  changeCount: number
}

/** Finds the pure calls of one connection's statements. It executes SQL on that connection. */
export class PureCallFinder {
  private readonly connection: EngineConnection
  private readonly schema: SchemaState
  /** By SQL, as of the schema change with the given number. */
  private cache = { changeCount: 0, calls: new Map<string, PureCalls>() }

  constructor(connection: EngineConnection, schema: SchemaState) {
    this.connection = connection
    this.schema = schema
    schema.hasDateFunction ||= DATE_CALL.test(readSchema(connection))
  }

  /** Whether the schema, or the schema after this SQL, may call a date function. */
  isNeeded(sql: string): boolean {
    return this.schema.hasDateFunction || DATE_CALL.test(sql)
  }

  /** Takes each statement that is about to run. */
  find(statement: Statement): PureCalls | undefined {
    const { sql, verb, pragma } = statement
    const { schema } = this
    const changesSchema = SCHEMA_VERBS.test(verb)
    schema.hasDateFunction ||= changesSchema && DATE_CALL.test(sql)
    // A pragma would take effect even under EXPLAIN.
    if (!schema.hasDateFunction || pragma !== null) return undefined
    if (this.cache.changeCount !== schema.changeCount)
      this.cache = { changeCount: schema.changeCount, calls: new Map() }
    // A rollback can undo a change of the schema.
    if (changesSchema || verb === 'rollback') schema.changeCount++
    return getOrCreate(this.cache.calls, sql, () => findPureCalls(this.connection, statement))
  }
}

function readSchema(connection: EngineConnection): string {
  try {
    return String(connection.prepare('select group_concat(sql) from sqlite_schema')())
  } catch {
    // The file is locked or corrupt, which the user's code learns from its first statement.
    return ''
  }
}

function findPureCalls(connection: EngineConnection, statement: Statement): PureCalls {
  // It checks the existing rows in a nested statement, which EXPLAIN omits and whose message is lost.
  if (statement.verb === 'alter') return () => sqliteErrors.SQLITE_ERROR.message
  const instructions = explain(connection, statement)
  const ordinaryNames = instructions.filter(({ opcode }) => opcode === 'Function').map(readName)
  const calls = new Map<string, string>()
  for (const program of splitPrograms(instructions))
    for (const call of program) {
      const name = readName(call)
      if (call.opcode !== 'PureFunc' || calls.has(name)) continue
      // In `insert into t values (date('now'))`, an index on `date(at)` gets only the result.
      if (ordinaryNames.includes(name) && !hasAmbientArguments(call, program)) continue
      calls.set(name, `non-deterministic use of ${name}() in ${describeContext(Number(call.p5))}`)
    }
  return (name) => calls.get(name)
}

function explain(connection: EngineConnection, { sql, tokens }: Statement): SqlRow[] {
  // A driver may refuse to run a statement whose parameters are not bound.
  const withoutParameters = tokens.reduceRight((rest, { text, start }) => {
    if (!/^[?$@:]/.test(text)) return rest
    return `${sql.slice(0, start)} null ${rest.slice(start + text.length).replace(/^\d+/, '')}`
  }, sql)
  try {
    return connection.listRows(`explain ${withoutParameters}`)
  } catch {
    // The program gets the error from the statement itself.
    return []
  }
}

/** Each trigger has a program of its own, with its own registers. */
function splitPrograms(instructions: readonly SqlRow[]): SqlRow[][] {
  const programs: SqlRow[][] = []
  for (const instruction of instructions)
    if (Number(instruction.addr) === 0) programs.push([instruction])
    else programs.at(-1)!.push(instruction)
  return programs
}

/** P4 of a call has the form `date(-1)`. */
function readName({ p4 }: SqlRow): string {
  return String(p4).replace(/\(.*/, '')
}

/** P2 is the register of the first argument, or 0 for none. P1 has a bit for each constant one. */
function hasAmbientArguments(call: SqlRow, program: readonly SqlRow[]): boolean {
  const first = Number(call.p2)
  const constantBits = [...Number(call.p1).toString(2)].reverse()
  const loadsAmbientLiteral = ({ opcode, p2, p4 }: SqlRow) =>
    opcode === 'String8' &&
    constantBits[Number(p2) - first] === '1' &&
    AMBIENT_LITERAL.test(String(p4))
  return first === 0 || program.some(loadsAmbientLiteral)
}

function describeContext(flags: number): string {
  if (flags & CONTEXT_FLAGS.check) return 'a CHECK constraint'
  return flags & CONTEXT_FLAGS.generatedColumn ? 'a generated column' : 'an index'
}
