import { measureJson } from '../data/json-size.ts'
import type { Bytes } from '../kernel/bytes.ts'
import { UsageError } from '../kernel/errors.ts'
import type { AnyMessage, MessageOfType } from './context.ts'
import type { NodeSpec } from './definition.ts'

/** Wire sizes in bytes by message type: a number, or a function of the message. */
export type Sizes<Message extends AnyMessage> = {
  readonly [T in Message['type']]?: Bytes | ((message: MessageOfType<Message, T>) => Bytes)
}

/** Returns a message's declared wire size, or else the length of its JSON. */
export function getMessageSize({ kind, definition }: NodeSpec, message: AnyMessage): Bytes {
  const declared = definition.sizes.get(message.type)
  if (declared === undefined) return measureJson(message)
  const size = typeof declared === 'function' ? declared(message) : declared
  if (!(size >= 0 && size < Infinity))
    throw new UsageError(
      `Expected sizes.${message.type} of the node '${kind}' to be a number of bytes, or a function that returns one, got ${String(size)}.`,
    )
  return size
}
