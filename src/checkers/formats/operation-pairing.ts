import { equal } from '../../data/equal.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { History, Operation } from '../history.ts'
import {
  independentField,
  isLockFunction,
  isQuery,
  needsArgument,
  outputField,
  standardFields,
} from './conventions.ts'
import { expandDrains, type ReadOperation } from './drains.ts'
import {
  areOrdersCompatible,
  findTimeReversal,
  findUnsortable,
  parseTimestamp,
  rankByTime,
  type TimedEvent,
} from './event-times.ts'
import { badLine, quoted } from './form.ts'

type Returned = 'ok' | 'fail' | 'info'

type Fields = Readonly<Record<string, unknown>>

/** The timestamps of a history contradict the order of its lines. It has both readings. */
export class AmbiguousOrder extends UsageError {
  readonly byFile: History<ReadOperation, unknown>
  /** `null` if the events cannot be sorted by time. */
  readonly byTime: History<ReadOperation, unknown> | null

  constructor(reversal: string, byFile: AmbiguousOrder['byFile'], byTime: AmbiguousOrder['byTime']) {
    super(
      `${reversal} Set the option \`order\` (--order) to time if all clients share a clock, or to file if the lines are in the true order.`,
    )
    this.byFile = byFile
    this.byTime = byTime
  }
}

/** What an invocation says. */
interface Given {
  readonly f: string
  readonly key: string | number | undefined
  readonly argument: unknown
  readonly owner: string | undefined
  readonly line: number
  readonly invokedAt: number | undefined
}

/** One operation while it is put together. */
interface Draft extends Given {
  readonly process: string
  readonly invoked: number
  type: Returned
  value: unknown
  /** The output, if the completion states it apart from its value. */
  output: unknown
  returnLine: number
  returned: number | null
  returnedAt: number | undefined
}

/**
 * Pairs the events of a Jepsen history: `invoke` with the `ok`, `fail` or `info` of the same process. A process
 * that goes on after an `info`, or is invoked again by another tool, is a new one (Jepsen numbers it anew).
 *
 * The output of an operation is the value it returned, or `null` where that only repeats what it was given, as
 * it does in Jepsen for all that changes something. What a read or a dequeue returns is always its answer, although
 * histories that were completed (Knossos' `history/complete`) have it in the invocation, too; of a transaction (`txn`) it
 * is the whole list.
 */
export class OperationPairing {
  #keys: 'independent' | 'single' | undefined
  readonly #order: 'file' | 'time' | undefined
  /** By position. */
  readonly #events: TimedEvent[] = []
  readonly #drafts: Draft[] = []
  readonly #underWay = new Map<string, Draft>()
  readonly #lives = new Map<string, number>()
  #index = -1

  constructor(keys: 'independent' | 'single' | undefined, order?: 'file' | 'time') {
    this.#keys = keys
    this.#order = order
  }

  /** Takes the next event. @throws UsageError naming the line. */
  add(event: unknown, line: number): void {
    if (typeof event !== 'object' || event === null || Array.isArray(event)) {
      throw badLine(
        line,
        `expected an operation, such as {"process": 0, "type": "invoke", "f": "read", "value": null}, got ${quoted(event)}.`,
      )
    }
    const fields = event as Fields
    const { type, process, index } = fields
    if (!isScalar(process ?? null))
      throw badLine(line, `expected \`process\` to be a number or a name, got ${quoted(process)}.`)
    const name = String(process ?? 'nil').replace(/^:/, '')
    if (name === 'nemesis') return
    if (typeof index === 'number' && this.#order !== 'time') {
      if (index <= this.#index) {
        throw badLine(line, `expected operations in order, got index ${index} after index ${this.#index}.`)
      }
      this.#index = index
    }
    const kind = typeof type === 'string' ? type.replace(/^:/, '') : type
    switch (kind) {
      case 'invoke':
        this.#invoke(name, fields, line)
        return
      case 'ok':
      case 'fail':
      case 'info':
        this.#return(name, kind, fields, line)
        return
      default:
        throw badLine(line, `expected \`type\` to be invoke, ok, fail or info, got ${quoted(type)}.`)
    }
  }

  #invoke(name: string, fields: Fields, line: number): void {
    const before = this.#underWay.get(name)
    if (before !== undefined) {
      throw badLine(
        line,
        `expected process ${name} to return from its operation of line ${before.line} first, got another invocation.`,
      )
    }
    const { key, value, owner, time } = fields
    const f = functionOf(fields.f, value, line)
    if (value === undefined && needsArgument(f)) throw missingValue(`the argument of ${f}`, fields, line)
    if (fields[independentField] === true) this.#keys ??= 'independent'
    const life = this.#lives.get(name) ?? 1
    const process = life === 1 ? name : `${name}#${life}`
    const draft: Draft = {
      f,
      key: keyOf(key, line),
      argument: value ?? null,
      owner: isLockFunction(f) && isScalar(owner) && owner !== null ? String(owner) : undefined,
      line,
      invokedAt: toMicroseconds(time),
      process,
      invoked: this.#events.length,
      type: 'info',
      value: null,
      output: undefined,
      returnLine: line,
      returned: null,
      returnedAt: undefined,
    }
    this.#events.push({ isInvocation: true, process, line, time: parseTimestamp(time) })
    this.#underWay.set(name, draft)
    this.#drafts.push(draft)
  }

  #return(name: string, type: Returned, fields: Fields, line: number): void {
    const { f, key, value = null, time, [outputField]: output } = fields
    const draft = this.#underWay.get(name)
    if (draft === undefined) {
      throw badLine(line, `expected an invocation of process ${name} before its \`${type}\`.`)
    }
    this.#underWay.delete(name)
    if (typeof f === 'string' && f.replace(/^:/, '') !== draft.f) {
      throw badLine(
        line,
        `expected process ${name} to return from ${draft.f}, invoked on line ${draft.line}, got ${f}.`,
      )
    }
    if (key !== undefined && key !== null && key !== draft.key) {
      throw badLine(
        line,
        `expected process ${name} to return from the key ${quoted(draft.key)} of line ${draft.line}, got ${quoted(key)}.`,
      )
    }
    if (type === 'ok' && fields.value === undefined && isQuery(draft.f))
      throw missingValue(`the result of ${draft.f}`, fields, line)
    if (type === 'ok' && draft.f === 'txn' && !answers(value, draft.argument)) {
      throw badLine(
        line,
        `expected the transaction of line ${draft.line}, ${quoted(draft.argument)}, with what it read filled in, got ${quoted(value)}.`,
      )
    }
    // A refused compare-and-set is exported as a failure, but it is an observation like any other.
    draft.type = type === 'fail' && output !== undefined ? 'ok' : type
    if (type === 'info') {
      this.#lives.set(name, (this.#lives.get(name) ?? 1) + 1)
      return
    }
    draft.value = value
    draft.returnLine = line
    draft.output = output
    draft.returned = this.#events.length
    draft.returnedAt = toMicroseconds(time)
    this.#events.push({ isInvocation: false, process: draft.process, line, time: parseTimestamp(time) })
  }

  /**
   * The operations of all events. Those without a completion are indeterminate.
   * @throws UsageError naming the line; an `AmbiguousOrder` if time goes backwards and no order was given.
   */
  finish(): History<ReadOperation, unknown> {
    const events = this.#events
    // An `index` states the order, which small reversals of time do not call into question.
    const isOrdered = this.#order !== undefined || (this.#index >= 0 && areOrdersCompatible(events))
    const reversal = isOrdered ? null : findTimeReversal(events)
    if (this.#order !== 'time' && reversal === null) return this.#assemble(this.#drafts)
    const unsortable = findUnsortable(events)
    const byTime = unsortable === null ? this.#assemble(reorder(this.#drafts, rankByTime(events))) : null
    if (reversal !== null) throw new AmbiguousOrder(reversal, this.#assemble(this.#drafts), byTime)
    if (byTime === null) throw unsortable
    return byTime
  }

  #assemble(drafts: readonly Draft[]): History<ReadOperation, unknown> {
    const independent = this.#keys === 'independent' || (this.#keys === undefined && looksIndependent(drafts))
    const operations = drafts.map((draft) => operationOf(draft, independent))
    return drafts.some(({ f }) => f === 'drain') ? expandDrains(operations, drafts) : operations
  }
}

/** The operations with each position replaced by its rank, in the order of their invocations. */
function reorder(drafts: readonly Draft[], ranks: readonly number[]): Draft[] {
  return drafts
    .map((draft) => ({
      ...draft,
      invoked: ranks[draft.invoked]!,
      returned: draft.returned === null ? null : ranks[draft.returned]!,
    }))
    .sort((a, b) => a.invoked - b.invoked)
}

/** Jepsen's times are in nanoseconds. */
function toMicroseconds(time: unknown): number | undefined {
  return typeof time === 'number' ? Math.trunc(time / 1000) : undefined
}

function missingValue(what: string, fields: Fields, line: number): UsageError {
  const others = Object.keys(fields).filter((field) => !standardFields.includes(field))
  const advice =
    others.length > 0
      ? `If it is in ${others.map((field) => `\`${field}\``).join(' or ')}, rename that field`
      : 'If it is null, write null (nil in EDN and in logs)'
  return badLine(line, `expected ${what} in \`value\`, got no such field. ${advice}.`)
}

function functionOf(f: unknown, value: unknown, line: number): string {
  if (typeof f === 'string' && f !== '') return f.replace(/^:/, '')
  // Elle's own histories leave it out.
  const isTransaction =
    Array.isArray(value) && value.every((micro) => Array.isArray(micro) && typeof micro[0] === 'string')
  if (f === undefined && isTransaction) return 'txn'
  throw badLine(line, `expected \`f\` to name a function, such as read, got ${quoted(f)}.`)
}

function keyOf(key: unknown, line: number): string | number | undefined {
  if (key === undefined || key === null) return undefined
  if (typeof key === 'string' || typeof key === 'number') return key
  throw badLine(line, `expected \`key\` to be a name or a number, got ${quoted(key)}.`)
}

function looksIndependent(drafts: readonly Draft[]): boolean {
  if (!drafts.every(({ key, argument }) => key === undefined && isPair(argument))) return false
  const takesNoArgument = ({ f }: Draft) => isQuery(f) || isLockFunction(f)
  if (drafts.some((draft) => takesNoArgument(draft) && isPair(draft.argument) && draft.argument[1] === null))
    return true
  const reads = drafts.filter(({ f }) => f === 'read' || f === 'get')
  // A read that was invoked with its answer: a completed history.
  const [read] = reads
  if (read === undefined) return false
  throw badLine(
    read.line,
    `expected to see what ${quoted(read.argument)} is, a value or a key with its value, as all values here are pairs; say which with \`keys\`: single or independent.`,
  )
}

/** Whether a list of micro-operations is the one that was asked for, its reads filled in. */
function answers(returned: unknown, asked: unknown): boolean {
  // Some recorders write down what was done only once it was.
  if (asked === null) return true
  if (!Array.isArray(returned) || !Array.isArray(asked)) return equal(returned, asked)
  return (
    returned.length === asked.length &&
    returned.every((micro: unknown, i) => {
      const given: unknown = asked[i]
      if (!Array.isArray(micro) || !Array.isArray(given)) return equal(micro, given)
      const [f, key, value] = micro
      if (f === 'poll') return given[0] === f
      // What it was sent to is told with it.
      if (f === 'send' && Array.isArray(value) && value.length === 2 && equal(value[1], given[2]))
        return equal(key, given[1])
      const isRead = /^r(ead)?$/.test(String(f))
      return f === given[0] && equal(key, given[1]) && (isRead || equal(value, given[2]))
    })
  )
}

function isPair(value: unknown): value is readonly [string | number, unknown] {
  return (
    Array.isArray(value) &&
    value.length === 2 &&
    (typeof value[0] === 'string' || typeof value[0] === 'number')
  )
}

function operationOf(draft: Draft, independent: boolean): Operation<ReadOperation, unknown> {
  const { process, f, owner, type, output, invoked, returned, invokedAt, returnedAt } = draft
  let { key, argument, value } = draft
  if (independent) {
    if (!isPair(argument))
      throw badLine(draft.line, `expected the value to be [key, value], got ${quoted(argument)}.`)
    key = argument[0]
    if (type === 'ok' && (!isPair(value) || value[0] !== key)) {
      throw badLine(
        draft.returnLine,
        `expected the value to be [key, value] with the key ${quoted(key)} of line ${draft.line}, got ${quoted(value)}.`,
      )
    }
    argument = argument[1]
    value = type === 'ok' ? (value as readonly unknown[])[1] : null
  }
  if (type === 'ok' && f === 'contains' && typeof (output ?? value) !== 'boolean')
    throw badLine(
      draft.returnLine,
      `expected the result of contains in \`value\`, true or false, got ${quoted(value)}.`,
    )
  // Some recorders fill in the argument only in the completion, as Knossos allows.
  const isScalarValue = typeof value === 'number' || typeof value === 'string'
  if (type === 'ok' && argument === null && needsArgument(f) && isScalarValue) argument = value
  return {
    process,
    input: { f, ...(key !== undefined && { key }), value: argument, ...(owner !== undefined && { owner }) },
    outcome: type === 'ok' ? 'ok' : type === 'fail' ? 'failed' : 'indeterminate',
    ...(type === 'ok' && { output: output ?? (isQuery(f) || !equal(value, argument) ? value : null) }),
    invoked,
    returned,
    ...(invokedAt !== undefined && { invokedAt }),
    ...(returnedAt !== undefined && { returnedAt }),
  }
}

function isScalar(value: unknown): boolean {
  return value === null || typeof value === 'string' || typeof value === 'number'
}
