import { isObject } from '../data/kind.ts'
import type { AnyMessage } from './context.ts'

/** The field of an envelope, the message in which an async node sends a value under another type. */
export const contentsKey = '$'

/**
 * Returns a message as a user's callback sees it. An envelope then inherits the fields of its
 * contents, so that they can be read while it is printed and compared as before.
 */
export function exposeContents<Message extends AnyMessage>(message: Message): Message {
  const contents = Object(message)[contentsKey]
  return isObject(contents) ? { __proto__: contents, ...message } : message
}
