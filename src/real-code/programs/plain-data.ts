// Converts what a simulated program passes to `lightcone/probe` to the data that properties see.

import { fromKeys, mapValues } from '../../simulator/data/collections.ts'
import { builtInName, classify, type Fields, isObject } from '../../simulator/data/kind.ts'
import { deserialize, serialize } from '../../simulator/data/serialize.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { isThenable } from '../../simulator/node/step.ts'
import { currentProcess } from './emulated-process.ts'

const isCode = (value: unknown) => typeof value === 'function' || isThenable(value)

/** Whether `value` has the type of `initial`, and `other` does not. */
function isOnlyMatch(value: unknown, other: unknown, initial: unknown): boolean {
  const type = builtInName(initial)
  return builtInName(value) === type && builtInName(other) !== type
}

/**
 * Returns the fields of the argument of `expose`. Its `toJSON` supplies those that it lacks, and
 * those that have the declared type only there, such as an array in place of a `Set`.
 */
export function readExposedFields(value: Fields, declared: Fields): Fields {
  const json = (value as { toJSON?(): Fields }).toJSON?.()
  if (!isObject(json) || Array.isArray(json)) return { ...readDeclaredFields(value, declared) }
  const result = { ...json, ...value }
  for (const [name, initial] of Object.entries(declared)) {
    if (!(name in value)) continue
    const field = value[name]
    const usesJson = name in json && (isCode(field) || isOnlyMatch(json[name], field, initial))
    result[name] = usesJson ? json[name] : field
  }
  return readDeclaredFields(result, declared)
}

/**
 * Reads the fields of `declared` that a copy would lose: getters, and those that `toJSON` omits or
 * converts to another type.
 * @throws UsageError for a promise or a function in place of declared data.
 */
function readDeclaredFields(value: Fields, declared: Fields, ancestors: Fields[] = []): Fields {
  if (!isObject(value) || builtInName(declared) !== 'Object' || ancestors.includes(declared))
    return value
  if (typeof value.toJSON === 'function' && ancestors.length > 0) {
    if (declared.toJSON) return value
    const json = (value as { toJSON(): Fields }).toJSON()
    const names = Object.keys(declared).filter((name) => name in value)
    if (builtInName(json) !== 'Object' || json.toJSON) {
      // The converted data cannot hold the declared fields too, so their loss gets a warning.
      currentProcess().host.spec.definition.exposure!.lostField ??= names.find(
        (name) => !Object.is(value[name], Object(json)[name]),
      )
      return value
    }
    const lost = names.filter(
      (name) => !(name in json) || isOnlyMatch(value[name], json[name], declared[name]),
    )
    const fields = { ...json, ...fromKeys(lost, (name) => value[name]) }
    for (const name in declared)
      if (declared[name] == null && isCode(fields[name])) delete fields[name]
    return readDeclaredFields(fields, declared, ancestors)
  }
  let result = value
  for (const name of Object.keys(declared)) {
    if (!(name in value)) continue
    const field = value[name]
    const isOwn = Object.prototype.propertyIsEnumerable.call(value, name)
    // An instance may keep a callback or a pending promise beside its data.
    const isOptional =
      isOwn && ancestors.length > 0 && declared[name] == null && classify(value) !== 'record'
    if (isCode(field) && !isCode(declared[name]) && !isOptional)
      throw new UsageError(
        `Expected expose() to get data for '${name}', got a promise or a function; await or call it.`,
      )
    if (isOwn && !isObject(field)) continue
    const read = readDeclaredFields(field as Fields, declared[name] as Fields, [
      ...ancestors,
      declared,
    ])
    if (!Object.is(read, field) || !isOwn) result = { ...result, [name]: read }
  }
  return result
}

/**
 * Values with a `toJSON` method are converted by it, except dates and Buffers in a field whose
 * initial value has one.
 */
export function createFieldSerializer(initial: unknown): (value: unknown) => string {
  const lacks = (type: string) => !`${serialize(initial)}`.includes(`"$lightcone":"${type}"`)
  const prefersToJson = { date: lacks('Date'), binary: lacks('Uint8Array') }
  return (value) => serialize(value, { prefersToJson, getContents })
}

/** Copies the option `state`, converted like the values that replace its fields. */
export function copyInitialState(state: object = {}): Fields {
  const fields = (state as { toJSON?(): Fields }).toJSON?.() ?? (state as Fields)
  return mapValues(fields, (value) =>
    isObject(value) ? deserialize(createFieldSerializer(value)(value)) : value,
  )
}

/** Copies an operation's input or result. Values with a `toJSON` method are converted by it. */
export function toPlainData(value: unknown, read = getContents): unknown {
  if (value instanceof Error) return value.message
  return typeof value === 'object'
    ? deserialize(
        serialize(value, { prefersToJson: { date: true, binary: true }, getContents: read }),
      )
    : value
}

/** Like `getContents`, but refuses an object that would become `{}`, and so equal any other. */
export function getComparableContents(value: object): object {
  const contents = getContents(value)
  // These are rarely the data of an operation: `fetch(…).then(operation.complete)` ends a write.
  if (
    !/^(Response|AbortSignal)$/.test(builtInName(value)) &&
    classify(contents) === 'opaque' &&
    Object.keys(contents).length === 0
  )
    currentProcess().abortUnsupported(
      `an instance of ${value.constructor?.name} with hidden contents in an operation`,
      'await it, record its data, or give its class a toJSON method',
    )
  return contents
}

/** Reads what an object does not keep in enumerable fields, such as the entries of `Headers`. */
function getContents(value: object): object {
  if (value instanceof Error) return { ...value, name: value.name, message: value.message }
  const type = builtInName(value)
  if (type === 'RegExp') return { pattern: `${value}` }
  // Reading an iterator would use it up.
  if (type.includes('Iterator'))
    currentProcess().abortUnsupported(
      'an iterator in lightcone/probe',
      'copy it, as in [...map.keys()]',
    )
  return /^(Headers|URLSearchParams|FormData)$/.test(type) ? [...(value as unknown[])] : value
}
