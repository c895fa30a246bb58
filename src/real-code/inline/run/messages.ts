// Converts between the values that the nodes of a `simulated()` test exchange and the engine's
// messages, which are objects with a `type`.

import { cloneNamed } from '../../../simulator/data/clone.ts'
import { describeUnreadable, findUnsupported } from '../../../simulator/data/validate.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { AnyMessage } from '../../../simulator/node/context.ts'
import { contentsKey } from '../../../simulator/node/envelope.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'

/**
 * Copies a value, so that nodes share no memory through it.
 * @param where Names the value in the error.
 * @throws UsageError if a part of it cannot be copied.
 */
export function copyData<Value>(value: Value, where: string): Value {
  const found = findUnsupported(value, (part, kind) =>
    typeof part === 'function' ? 'a function' : describeUnreadable(part, kind),
  )
  if (found === null) return cloneNamed(value, where)
  throw new UsageError(
    `Expected ${where} to be data that can be copied, got ${found.description}${found.path === '' ? '' : ` at ${found.path}`}.`,
  )
}

/** The option `messageType`. */
export type MessageNamer = (message: unknown) => unknown

/**
 * Copies a value into a message. It gets an envelope if `nameType` names its type, or else, of type
 * `envelopeType`, if it has no `type`.
 */
export function toMessage(
  value: unknown,
  envelopeType: 'message' | 'reply',
  nameType: MessageNamer | undefined,
): AnyMessage {
  const copy = copyData(value, `a ${envelopeType}`)
  const named = nameType && getNamedType(copy, nameType)
  if (named !== undefined) return { type: named, [contentsKey]: copy } as AnyMessage
  const { type } = Object(copy) as { readonly type?: unknown }
  const isMessage = typeof type === 'string' && type !== '' && !(contentsKey in (copy as object))
  return (isMessage ? copy : { type: envelopeType, [contentsKey]: copy }) as AnyMessage
}

/** @throws UsageError if `nameType` throws, or returns neither a name nor `undefined`. */
export function getNamedType(value: unknown, nameType: MessageNamer): string | undefined {
  let outcome: string
  try {
    const type = nameType(value) ?? undefined
    if (type === undefined || (typeof type === 'string' && type !== '')) return type
    outcome = `returned ${shortJson(type)}`
  } catch (error) {
    outcome = `threw ${error}`
  }
  throw new UsageError(
    `Expected the option messageType to return a name or undefined for every message and reply, but for ${shortJson(value)} it ${outcome}.`,
  )
}
