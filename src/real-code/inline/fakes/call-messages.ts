// The messages of a fake's calls. They only describe arguments and results, for reports and hashes;
// the values themselves, which may hold functions, do not pass through the engine.

import { types } from 'node:util'
import { detailedMessages } from '../../../failures/explain/timeline/byte-text.ts'
import { clone } from '../../../simulator/data/clone.ts'
import { RepeatFinder, type Walk } from '../../../simulator/data/graph.ts'
import {
  classify,
  className,
  type Fields,
  isObject,
  isTemporal,
  listChildren,
  setField,
} from '../../../simulator/data/kind.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import { contentsKey, type MethodCall, thrownType } from '../../../simulator/node/envelope.ts'
import { abbreviateWithRawKeys } from '../../../simulator/trace/abbreviate.ts'
import { maskIds, nameSql, normalizeSql } from '../../../simulator/trace/calls/names.ts'
import { thrownValues } from '../checks/asserted-failures.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { describeHiddenContents } from '../report/object-snapshot.ts'
import { getCurrentOwner } from '../run/ownership.ts'
import { hasBehaviour, isReference, readField } from '../values.ts'

/** How a caller has reached an object or a method, starting at the fake. */
export interface MemberPath {
  /** The properties on the way, each once. Plans store them, in the names of calls. */
  readonly keys: readonly string[]
  /** The code since the latest reply, such as `collection("users").findOne`. */
  readonly code: string
  /** In a run that is being explained: `code` with the contents of its placeholders. */
  readonly detailedCode?: string
  /** The words among the arguments in that code, such as the name of a table. */
  readonly variant: string
}

export const rootPath: MemberPath = { keys: [], code: '', variant: '' }

const argumentLength = 60
const depthMax = 8

export function appendKey(path: MemberPath, key: string | symbol): MemberPath {
  if (typeof key === 'symbol') return path
  const name = /^[A-Za-z_$][\w$]*$/.test(key) ? key : '*'
  return {
    ...path,
    keys: [...path.keys.filter((earlier) => earlier !== name), name],
    code: path.code === '' ? key : `${path.code}.${key}`,
    ...(path.detailedCode && { detailedCode: `${path.detailedCode}.${key}` }),
  }
}

/** Returns the path of a synchronous method's result. */
export function appendArguments(path: MemberPath, args: readonly unknown[]): MemberPath {
  const format = (describe: (value: unknown) => unknown) =>
    args.map((value) => abbreviateWithRawKeys(describe(value), argumentLength)).join(', ')
  return {
    ...path,
    code: `${path.code}(${format(describeValue)})`,
    ...(isExplaining() && {
      detailedCode: `${path.detailedCode ?? path.code}(${format(describeInDetail)})`,
    }),
    variant: typeof args[0] === 'string' ? `${path.variant} ${maskIds(args[0])}` : path.variant,
  }
}

/** A fake that is itself a function has no keys. */
export const nameMethod = ({ keys }: MemberPath): string => keys.join('.') || 'call'

/** @param args `null` for a query that is awaited, rather than called. */
export function createRequest(path: MemberPath, args: readonly unknown[] | null): MethodCall {
  const [first] = args ?? []
  const sql = findSql(path, first)
  const operation = sql !== '' ? nameSql(sql) : isCommand(first) ? className(first) : ''
  const request = {
    type: `${nameMethod(path)} ${operation}`.trimEnd(),
    $method: path.code || nameMethod(path),
    args: args?.map((value) => describeValue(value)) ?? null,
    variant: `${path.variant} ${sql}`.trim(),
  }
  if (isExplaining())
    detailedMessages.set(request, {
      ...request,
      $method: path.detailedCode ?? request.$method,
      args: args?.map(describeInDetail) ?? null,
    })
  return request
}

export function createReply(value: unknown, isThrown: boolean): AnyMessage {
  const type = isThrown ? thrownType : 'reply'
  const reply = { type, [contentsKey]: describeValue(value) }
  if (isThrown) thrownValues.set(reply, value)
  if (isExplaining()) detailedMessages.set(reply, { type, [contentsKey]: describeInDetail(value) })
  return reply
}

const isExplaining = () => (getCurrentOwner() as Incarnation | null)?.describer !== undefined

const describeInDetail = (value: unknown) => describeValue(value, true)

/** Returns the normalized statement of `query` or `execute`; otherwise `''`. */
function findSql({ keys }: MemberPath, argument: unknown): string {
  if (keys.at(-1) !== 'query' && keys.at(-1) !== 'execute') return ''
  const text: unknown = Object(argument).sql ?? Object(argument).text ?? argument
  const sql = typeof text === 'string' ? normalizeSql(text.replaceAll('`', '')) : ''
  const verbs = /^(?:select|with|insert|update|delete|replace|merge|begin|start|commit|rollback)\b/
  return verbs.test(sql) ? sql : ''
}

/** The AWS SDK has one method, `send`, and a class for each operation. */
export function isCommand(value: unknown): value is { readonly input?: unknown } {
  return isObject(value) && className(value).endsWith('Command')
}

/** Like `describeValue`, it runs no getter and does not look inside placeholders. */
const describingWalk: Walk = {
  depthMax,
  listParts(object) {
    if (isCommand(object)) return [object.input]
    if (hasPlaceholder(object)) return []
    return ['record', 'instance'].includes(classify(object))
      ? Object.keys(object).map((name) => readField(object, name))
      : listChildren(object)
  },
}

function hasPlaceholder(value: object): boolean {
  const kind = classify(value)
  return kind === 'opaque' || (kind !== 'record' && kind !== 'array' && hasBehaviour(value))
}

/** Returns plain data, with placeholders such as `<Cursor>`. */
function describeValue(value: unknown, isDetailed = false): unknown {
  const repeats = new RepeatFinder(value, describingWalk)
  const description = describePart(value, [], repeats, isDetailed)
  if (!repeats.isDense) return description
  // The description has thousands of repeats from before that was known.
  repeats.restart()
  return describePart(value, [], repeats, isDetailed)
}

function describePart(
  value: unknown,
  ancestors: readonly object[],
  repeats: RepeatFinder,
  isDetailed: boolean,
): unknown {
  if (isDetailed && typeof value === 'symbol') return `<${String(value)}>`
  if (typeof value === 'function' || typeof value === 'symbol') return `<${typeof value}>`
  if (!isReference(value)) return value
  if (ancestors.includes(value) || ancestors.length > depthMax || repeats.isRepeat(value))
    return '…'
  const path = [...ancestors, value]
  const describe = (child: unknown) => describePart(child, path, repeats, isDetailed)
  if (types.isNativeError(value))
    return `${value.name === 'Error' ? className(value) : value.name}: ${value.message}`
  if (types.isRegExp(value) || value instanceof URL || isTemporal(value)) return String(value)
  if (isCommand(value)) return { [className(value)]: describe(value.input ?? { ...value }) }
  const kind = classify(value)
  if (kind === 'array') return Array.from(value as unknown[], describe)
  if (isDetailed && kind === 'opaque' && !hasBehaviour(value)) return describeHiddenContents(value)
  if (hasPlaceholder(value)) return `<${className(value)}>`
  if (kind === 'binary' || kind === 'date') return clone(value)
  if (types.isSet(value)) return new Set([...value].map(describe))
  if (types.isMap(value))
    return new Map([...value].map(([key, item]) => [describe(key), describe(item)]))
  const fields: Fields = {}
  for (const name of Object.keys(value)) {
    const field = Object.getOwnPropertyDescriptor(value, name)!
    if ('value' in field) setField(fields, name, describe(field.value))
  }
  return fields
}
