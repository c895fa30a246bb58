// Converts between the values that the nodes of a `simulated()` test exchange and the engine's
// messages, which are objects with a `type`.

import { clone } from '../simulator/data/clone.ts'
import { describeUnreadable, findUnsupported } from '../simulator/data/validate.ts'
import { UsageError } from '../simulator/kernel/errors.ts'
import type { AnyMessage } from '../simulator/node/context.ts'

/** The field of an envelope, which carries a value that has no `type` of its own. */
const contentsKey = '$'

/**
 * Copies a value, so that nodes share no memory through it.
 * @param where Names the value in the error.
 * @throws UsageError if a part of it cannot be copied.
 */
export function copyData<Value>(value: Value, where: string): Value {
  const found = findUnsupported(value, (part, kind) =>
    typeof part === 'function' ? 'a function' : describeUnreadable(part, kind),
  )
  if (found === null) return clone(value)
  throw new UsageError(
    `Expected ${where} to be data that can be copied, got ${found.description}${found.path === '' ? '' : ` at ${found.path}`}.`,
  )
}

/** Copies a value into a message. One without a `type` gets an envelope of type `envelopeType`. */
export function toMessage(value: unknown, envelopeType: 'message' | 'reply'): AnyMessage {
  const copy = copyData(value, `a ${envelopeType}`)
  const { type } = Object(copy) as { readonly type?: unknown }
  const isMessage = typeof type === 'string' && type !== '' && !(contentsKey in (copy as object))
  return (isMessage ? copy : { type: envelopeType, [contentsKey]: copy }) as AnyMessage
}

/** Returns the value in a message, without copying it. */
export function getContents(message: AnyMessage): unknown {
  return contentsKey in message ? message[contentsKey] : message
}
