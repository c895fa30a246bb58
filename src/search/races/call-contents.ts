// Guesses from its contents which data a call touches. A wrong guess can make the race runs try a
// change late or never, but cannot fail correct code.

import { isMethodCall } from '../../simulator/node/envelope.ts'
import type { Call, CallPart } from '../../simulator/trace/calls/call.ts'
import { maskIds } from '../../simulator/trace/calls/names.ts'
import { readRedisValue } from '../../simulator/trace/calls/redis-reader.ts'
import { isRead } from '../systematic/call-sites.ts'

/** Of a larger message, only the start is read. */
const fieldsMax = 64
const textLengthMax = 2_000
const keysMax = 8

const readVerbPattern =
  /(?:^|[. ])(?:[hm]?get|find|list|read|select|count|has|exists|head|load|fetch|scan|peek)/i
/** As in `getAndSet` and `findOrCreate`. */
const secondVerbPattern = /[a-z](?:And|Or)[A-Z]|^get(?:set|del)\b/
const tablePattern = /\b(?:from|into|update) ([\w.*]+)$/
const keyFieldPattern = /^(?:_?id|key)$/i
/** A prefix or a pattern, as in `list('jobs/')`. */
const rangePattern = /(?:^|[/:*-])$/
/** Dates, long ids and timestamps differ between runs that do the same. */
const volatilePattern = /^date: .*|\d\d:\d\d:[\d.]+|[\da-f-]{16,}|\d{9,}/gim

interface Field {
  readonly name: string
  readonly text: string
}

/** Unlike `isRead`, it also trusts the names of methods, because no fault is left out for them. */
export function isProbablyRead(call: Call): boolean {
  if (call.protocol === 'message')
    return readVerbPattern.test(call.name) && !secondVerbPattern.test(call.name)
  if (call.protocol === 'http2' && !call.name.includes(' '))
    return isProbablyRead({ ...call, protocol: 'message', name: call.name.split('/').at(-1)! })
  // A write that has found no row may find one in another order.
  return isRead({ ...call, outcome: null })
}

/**
 * Returns the key or table of a call, followed by other values that may be keys. A call without any
 * may touch all data of its callee.
 */
export function listKeys(call: Call): string[] {
  const keys = listCandidateKeys(call)
  return rangePattern.test(keys[0] ?? '') ? [] : [...new Set(keys)].slice(0, keysMax)
}

function listCandidateKeys({ protocol, name, subject, request }: Call): string[] {
  if (protocol === 'local') return [subject ?? name]
  const { message, bytes } = request
  const table = tablePattern.exec(name)?.[1]
  if (table !== undefined) return [table]
  if (protocol === 'http') {
    const [, path = ''] = bytes.split(/[ ?]/, 2)
    return path.split('/').filter((segment) => maskIds(segment) !== segment)
  }
  if (protocol === 'redis') {
    const command = readRedisValue(bytes)
    const isKeyFirst = !/^(?:EVAL|FCALL|XREAD|SCAN)/.test(name)
    return isKeyFirst && typeof command === 'object' ? command.words.slice(1) : []
  }
  if (protocol !== 'message') return []
  const args = isMethodCall(message) ? (message.args ?? []) : [message]
  const [first] = args
  if (typeof first === 'string' || typeof first === 'number')
    return [`${first}`, ...args.filter((value) => typeof value === 'string')]
  const fields = listFields(first)
  const key = fields.find((field) => keyFieldPattern.test(field.name))
  return key === undefined ? [] : [key, ...fields].map(({ text }) => text)
}

/** Returns what the keys of one kind have in common: `user17` is `user`, and `job:a3f` is `job:*`. */
export function generalizeKey(key: string): string {
  return maskIds(key.slice(0, textLengthMax).replace(/\d+\b/g, ''))
}

/** Returns a text that is equal for requests or replies that say the same. */
export function summarizeContents({ bytes, message }: CallPart): string {
  const contents =
    bytes ||
    listFields(message)
      .map(({ text }) => text)
      .join()
  return contents.slice(0, textLengthMax).replace(volatilePattern, '*')
}

/** Lists the primitive values, breadth first. */
function listFields(root: unknown): Field[] {
  const fields: Field[] = []
  const entries: [unknown, unknown][] = [['', root]]
  for (const [name, value] of entries) {
    if (typeof value !== 'object' || value === null) {
      fields.push({ name: typeof name === 'string' ? name : '', text: String(value) })
      continue
    }
    const isCollection =
      Array.isArray(value) ||
      value instanceof Map ||
      value instanceof Set ||
      (ArrayBuffer.isView(value) && 'entries' in value)
    for (const entry of isCollection ? (value as unknown[]).entries() : Object.entries(value)) {
      if (entries.length === fieldsMax) break
      entries.push(entry)
    }
  }
  return fields
}
