import { equal } from '../../data/equal.ts'
import { type Fields, isObject } from '../../data/kind.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { History, Operation } from '../history.ts'
import {
  independentField,
  isLockFunction,
  isPair,
  isQuery,
  isTransaction,
  needsArgument,
  outputField,
  standardFields,
} from './conventions.ts'
import { expandDrains, type ParsedInput } from './drains.ts'
import {
  areOrdersCompatible,
  findSortError,
  findTimeReversal,
  parseTimestamp,
  rankByTime,
  type TimedEvent,
} from './event-times.ts'
import { createLineError, quoteValue } from './form.ts'

type CompletionType = 'ok' | 'fail' | 'info'

/** Thrown when a history's timestamps contradict its line order. Carries both interpretations. */
export class AmbiguousOrderError extends UsageError {
  readonly byFile: History<ParsedInput, unknown>
  /** `null` if the events cannot be sorted by time. */
  readonly byTime: History<ParsedInput, unknown> | null

  constructor(
    reversal: string,
    byFile: AmbiguousOrderError['byFile'],
    byTime: AmbiguousOrderError['byTime'],
  ) {
    super(
      `${reversal} Set the option \`order\` (--order) to time if all clients share a clock, or to file if the lines are in the true order.`,
    )
    this.byFile = byFile
    this.byTime = byTime
  }
}

/**
 * For a history whose equal times allow several orders, creates one that is valid if any of those is;
 * see `rankByTime`.
 */
export const relaxedHistories = new WeakMap<object, () => History<ParsedInput, unknown>>()

/** The fields taken from an invocation event. `f` is the function name, such as `read`. */
interface Invocation {
  readonly f: string
  readonly key: string | number | undefined
  readonly argument: unknown
  readonly owner: string | undefined
  readonly line: number
  readonly invokedAt: number | undefined
}

/**
 * An operation under construction. `invoked` and `returned` are positions in the order of events;
 * `invokedAt` and `returnedAt` are times in µs.
 */
interface OperationDraft extends Invocation {
  readonly process: string
  readonly invoked: number
  type: CompletionType
  value: unknown
  /** The result, if the completion has it in a field other than `value`. */
  output: unknown
  returnLine: number
  returned: number | null
  returnedAt: number | undefined
}

/**
 * Pairs each `invoke` event of a Jepsen history with the next `ok`, `fail` or `info` of the same
 * process. A process that continues after an `info` is treated as a new process, as in Jepsen.
 *
 * An operation's output is its completion value, or `null` if that only repeats the argument, as it
 * does for updates in Jepsen. For reads and dequeues the completion value is always the output,
 * even in completed histories (Knossos's `history/complete`), which copy it into the invocation.
 * For a transaction (`txn`) the output is the whole list.
 */
export class OperationPairing {
  /**
   * Whether values are `[key, value]` pairs (`independent`) or plain values; `undefined` to detect
   * it.
   */
  private keys: 'independent' | 'single' | undefined
  private readonly order: 'file' | 'time' | undefined
  /** Indexed by position in the history. */
  private readonly events: TimedEvent[] = []
  private readonly drafts: OperationDraft[] = []
  private readonly inFlight = new Map<string, OperationDraft>()
  /** Per process name: 1 plus the number of its `info` completions so far. */
  private readonly incarnations = new Map<string, number>()
  private lastIndex = -1

  constructor(keys: 'independent' | 'single' | undefined, order?: 'file' | 'time') {
    this.keys = keys
    this.order = order
  }

  /**
   * Adds the next event.
   * @throws UsageError with the line number.
   */
  add(event: unknown, line: number): void {
    if (!isObject(event) || Array.isArray(event)) {
      throw createLineError(
        line,
        `expected an operation, such as {"process": 0, "type": "invoke", "f": "read", "value": null}, got ${quoteValue(event)}.`,
      )
    }
    const fields = event as Fields
    const { type, process, index } = fields
    if (!isScalar(process ?? null))
      throw createLineError(
        line,
        `expected \`process\` to be a number or a name, got ${quoteValue(process)}.`,
      )
    const name = String(process ?? 'nil').replace(/^:/, '')
    if (name === 'nemesis') return
    if (typeof index === 'number' && this.order !== 'time') {
      if (index <= this.lastIndex) {
        throw createLineError(
          line,
          `expected operations in order, got index ${index} after index ${this.lastIndex}.`,
        )
      }
      this.lastIndex = index
    }
    const kind = typeof type === 'string' ? type.replace(/^:/, '') : type
    switch (kind) {
      case 'invoke':
        this.invoke(name, fields, line)
        return
      case 'ok':
      case 'fail':
      case 'info':
        this.complete(name, kind, fields, line)
        return
      default:
        throw createLineError(
          line,
          `expected \`type\` to be invoke, ok, fail or info, got ${quoteValue(type)}.`,
        )
    }
  }

  private invoke(name: string, fields: Fields, line: number): void {
    const pending = this.inFlight.get(name)
    if (pending !== undefined) {
      throw createLineError(
        line,
        `expected process ${name} to return from its operation of line ${pending.line} first, got another invocation.`,
      )
    }
    const { key, value, owner, time } = fields
    const f = parseFunction(fields.f, value, line)
    if (value === undefined && needsArgument(f))
      throw createMissingValueError(`the argument of ${f}`, fields, line)
    if (fields[independentField] === true) this.keys ??= 'independent'
    const incarnation = this.incarnations.get(name) ?? 1
    const process = incarnation === 1 ? name : `${name}#${incarnation}`
    const draft: OperationDraft = {
      f,
      key: parseKey(key, line),
      argument: value ?? null,
      owner: isLockFunction(f) && isScalar(owner) && owner !== null ? String(owner) : undefined,
      line,
      invokedAt: toMicroseconds(time),
      process,
      invoked: this.events.length,
      type: 'info',
      value: null,
      output: undefined,
      returnLine: line,
      returned: null,
      returnedAt: undefined,
    }
    this.events.push({ isInvocation: true, process, line, time: parseTimestamp(time) })
    this.inFlight.set(name, draft)
    this.drafts.push(draft)
  }

  private complete(name: string, type: CompletionType, fields: Fields, line: number): void {
    const { f, key, value = null, time, [outputField]: output } = fields
    const draft = this.inFlight.get(name)
    if (draft === undefined) {
      throw createLineError(
        line,
        `expected an invocation of process ${name} before its \`${type}\`.`,
      )
    }
    this.inFlight.delete(name)
    if (typeof f === 'string' && f.replace(/^:/, '') !== draft.f) {
      throw createLineError(
        line,
        `expected process ${name} to return from ${draft.f}, invoked on line ${draft.line}, got ${f}.`,
      )
    }
    if (key !== undefined && key !== null && key !== draft.key) {
      throw createLineError(
        line,
        `expected process ${name} to return from the key ${quoteValue(draft.key)} of line ${draft.line}, got ${quoteValue(key)}.`,
      )
    }
    if (type === 'ok' && fields.value === undefined && isQuery(draft.f))
      throw createMissingValueError(`the result of ${draft.f}`, fields, line)
    if (type === 'ok' && draft.f === 'txn' && !matchesRequest(value, draft.argument)) {
      throw createLineError(
        line,
        `expected the transaction of line ${draft.line}, ${quoteValue(draft.argument)}, with what it read filled in, got ${quoteValue(value)}.`,
      )
    }
    // A refused compare-and-set is exported as `fail`, but its result still constrains the history.
    draft.type = type === 'fail' && output !== undefined ? 'ok' : type
    if (type === 'info') {
      this.incarnations.set(name, (this.incarnations.get(name) ?? 1) + 1)
      return
    }
    draft.value = value
    draft.returnLine = line
    draft.output = output
    draft.returned = this.events.length
    draft.returnedAt = toMicroseconds(time)
    this.events.push({
      isInvocation: false,
      process: draft.process,
      line,
      time: parseTimestamp(time),
    })
  }

  /**
   * Returns the history. Operations without a completion are indeterminate.
   * @throws UsageError with the line number; `AmbiguousOrderError` if time goes backwards and no
   *   order was given.
   */
  finish(): History<ParsedInput, unknown> {
    const events = this.events
    // An `index` field fixes the order, so harmless time reversals are tolerated.
    const isOrdered =
      this.order !== undefined || (this.lastIndex >= 0 && areOrdersCompatible(events))
    const reversal = isOrdered ? null : findTimeReversal(events)
    if (this.order !== 'time' && reversal === null) return this.assemble(this.drafts)
    const sortError = findSortError(events)
    const byTime = sortError === null ? this.assembleByTime() : null
    if (reversal !== null)
      throw new AmbiguousOrderError(reversal, this.assemble(this.drafts), byTime)
    if (byTime === null) throw sortError
    return byTime
  }

  private assembleByTime(): History<ParsedInput, unknown> {
    const { ranks, relaxedRanks } = rankByTime(this.events)
    const history = this.assemble(reorder(this.drafts, ranks))
    if (relaxedRanks !== null)
      relaxedHistories.set(history, () => this.assemble(reorder(this.drafts, relaxedRanks)))
    return history
  }

  private assemble(drafts: readonly OperationDraft[]): History<ParsedInput, unknown> {
    const independent =
      this.keys === 'independent' || (this.keys === undefined && hasIndependentKeys(drafts))
    const operations = drafts.map((draft) => toOperation(draft, independent))
    return drafts.some(({ f }) => f === 'drain') ? expandDrains(operations, drafts) : operations
  }
}

/** Replaces each position by its rank, and sorts the operations by invocation. */
function reorder(drafts: readonly OperationDraft[], ranks: readonly number[]): OperationDraft[] {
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

function createMissingValueError(subject: string, fields: Fields, line: number): UsageError {
  const others = Object.keys(fields).filter((field) => !standardFields.includes(field))
  const advice =
    others.length > 0
      ? `If it is in ${others.map((field) => `\`${field}\``).join(' or ')}, rename that field`
      : 'If it is null, write null (nil in EDN and in logs)'
  return createLineError(line, `expected ${subject} in \`value\`, got no such field. ${advice}.`)
}

function parseFunction(f: unknown, value: unknown, line: number): string {
  if (typeof f === 'string' && f !== '') return f.replace(/^:/, '')
  // Elle's histories omit `f`.
  if (f === undefined && isTransaction(value)) return 'txn'
  throw createLineError(
    line,
    `expected \`f\` to name a function, such as read, got ${quoteValue(f)}.`,
  )
}

function parseKey(key: unknown, line: number): string | number | undefined {
  if (key === undefined || key === null) return undefined
  if (typeof key === 'string' || typeof key === 'number') return key
  throw createLineError(line, `expected \`key\` to be a name or a number, got ${quoteValue(key)}.`)
}

function hasIndependentKeys(drafts: readonly OperationDraft[]): boolean {
  if (!drafts.every(({ key, argument }) => key === undefined && isPair(argument))) return false
  // A plain transaction's first item is a micro-operation, never a key. The micro-operations may be
  // logged only on completion.
  const hasKeyedList = (pair: unknown) => isPair(pair) && Array.isArray(pair[1])
  if (drafts.some(({ f, argument, value }) => f === 'txn' && [argument, value].some(hasKeyedList)))
    return true
  const takesNoArgument = ({ f }: OperationDraft) => isQuery(f) || isLockFunction(f)
  if (
    drafts.some(
      (draft) => takesNoArgument(draft) && isPair(draft.argument) && draft.argument[1] === null,
    )
  )
    return true
  const reads = drafts.filter(({ f }) => f === 'read' || f === 'get')
  // The reads were invoked with their results, as in a completed history, which is ambiguous.
  const [read] = reads
  if (read === undefined) return false
  throw createLineError(
    read.line,
    `cannot tell whether ${quoteValue(read.argument)} is a value or [key, value], as all values here are pairs; say which with \`keys\`: single or independent.`,
  )
}

/** Whether the returned micro-operations equal the requested ones, with read results filled in. */
function matchesRequest(returned: unknown, requested: unknown): boolean {
  // Some recorders log the micro-operations only on completion.
  if (requested === null) return true
  // With independent keys, the micro-operations are the second item of `[key, value]`.
  if (isPair(returned) && isPair(requested))
    return returned[0] === requested[0] && matchesRequest(returned[1], requested[1])
  if (!Array.isArray(returned) || !Array.isArray(requested)) return equal(returned, requested)
  return (
    returned.length === requested.length &&
    returned.every((microOperation: unknown, i) => {
      const requestedMicroOperation: unknown = requested[i]
      if (!Array.isArray(microOperation) || !Array.isArray(requestedMicroOperation))
        return equal(microOperation, requestedMicroOperation)
      const [f, key, value] = microOperation
      if (f === 'poll') return requestedMicroOperation[0] === f
      // A completed send has the value `[offset, value]`.
      if (
        f === 'send' &&
        Array.isArray(value) &&
        value.length === 2 &&
        equal(value[1], requestedMicroOperation[2])
      )
        return equal(key, requestedMicroOperation[1])
      const isRead = /^r(ead)?$/.test(String(f))
      return (
        f === requestedMicroOperation[0] &&
        equal(key, requestedMicroOperation[1]) &&
        (isRead || equal(value, requestedMicroOperation[2]))
      )
    })
  )
}

function toOperation(draft: OperationDraft, independent: boolean): Operation<ParsedInput, unknown> {
  const { process, f, owner, type, output, invoked, returned, invokedAt, returnedAt } = draft
  let { key, argument, value } = draft
  if (independent) {
    if (!isPair(argument))
      throw createLineError(
        draft.line,
        `expected the value to be [key, value], got ${quoteValue(argument)}.`,
      )
    key = argument[0]
    if (type === 'ok' && (!isPair(value) || value[0] !== key)) {
      throw createLineError(
        draft.returnLine,
        `expected the value to be [key, value] with the key ${quoteValue(key)} of line ${draft.line}, got ${quoteValue(value)}.`,
      )
    }
    argument = argument[1]
    value = type === 'ok' ? (value as readonly unknown[])[1] : null
  }
  if (type === 'ok' && f === 'contains' && typeof (output ?? value) !== 'boolean')
    throw createLineError(
      draft.returnLine,
      `expected the result of contains in \`value\`, true or false, got ${quoteValue(value)}.`,
    )
  // Some recorders fill in the argument only in the completion, as Knossos allows.
  const isScalarValue = typeof value === 'number' || typeof value === 'string'
  if (type === 'ok' && argument === null && needsArgument(f) && isScalarValue) argument = value
  return {
    process,
    input: {
      f,
      ...(key !== undefined && { key }),
      value: argument,
      ...(owner !== undefined && { owner }),
    },
    outcome: type === 'ok' ? 'ok' : type === 'fail' ? 'failed' : 'indeterminate',
    ...(type === 'ok' && {
      output: output ?? (isQuery(f) || f === 'contains' || !equal(value, argument) ? value : null),
    }),
    invoked,
    returned,
    ...(invokedAt !== undefined && { invokedAt }),
    ...(returnedAt !== undefined && { returnedAt }),
  }
}

function isScalar(value: unknown): boolean {
  return value === null || typeof value === 'string' || typeof value === 'number'
}
