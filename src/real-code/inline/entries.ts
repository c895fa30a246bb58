// Reads, compares and writes what one object holds directly, whatever its kind. Runs no getters.

import { types } from 'node:util'
import { getOwnField } from './values.ts'

/** The fields of a record, array or instance, or the items of a map or a set. */
export type Entries = Map<unknown, unknown>

const emitterFields = new Set<PropertyKey>(['_events', '_eventsCount', '_maxListeners'])

/** Listeners are not data. */
export const isEmitterField = (key: PropertyKey): boolean => emitterFields.has(key)

export function readEntries(value: object): Entries {
  if (types.isMap(value)) return new Map(Map.prototype.entries.call(value))
  if (types.isSet(value)) return new Map(Set.prototype.entries.call(value))
  if (types.isDate(value)) return new Map([['time', value.getTime()]])
  const bytes = viewBytes(value)
  if (bytes !== null) return new Map([['bytes', bytes.toString('latin1')]])
  const entries: Entries = new Map()
  for (const key of Reflect.ownKeys(value)) {
    const field = getOwnField(value, key)!
    if ('value' in field && !isEmitterField(key)) entries.set(key, field.value)
  }
  return entries
}

/** Lists the keys that were removed, assigned or added. */
export function listChangedKeys(before: Entries, after: Entries): unknown[] {
  const keys: unknown[] = []
  for (const key of before.keys()) if (!after.has(key)) keys.push(key)
  for (const [key, value] of after)
    if (!before.has(key) || !Object.is(value, before.get(key))) keys.push(key)
  return keys
}

export function writeEntry(target: object, key: unknown, value: unknown): void {
  if (types.isMap(target)) target.set(key, value)
  else if (types.isSet(target)) target.add(key)
  else if (types.isDate(target)) target.setTime(value as number)
  else if (viewBytes(target) !== null) viewBytes(target)!.write(value as string, 'latin1')
  else Reflect.set(target, key as PropertyKey, value)
}

export function deleteEntry(target: object, key: unknown): void {
  if (types.isMap(target) || types.isSet(target)) target.delete(key)
  else Reflect.deleteProperty(target, key as PropertyKey)
}

function viewBytes(value: object): Buffer | null {
  if (types.isArrayBuffer(value)) return Buffer.from(value)
  if (!ArrayBuffer.isView(value)) return null
  return Buffer.from(value.buffer, value.byteOffset, value.byteLength)
}
