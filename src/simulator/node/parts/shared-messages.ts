import type { AnyMessage } from '../context.ts'

type Recognizer = (message: AnyMessage) => boolean

const recognizers = new WeakMap<object, Recognizer>()

/**
 * Lets several parts (protocols nested in one node) handle one message type, such as the responses
 * to a producer and a consumer. Each of them gets every message that it recognizes, and must ignore
 * those that answer another part's request. Other messages of the type are routed as if these parts
 * did not handle it.
 */
export function shareAmongParts<Handler extends object>(
  handler: Handler,
  recognizes: Recognizer,
): Handler {
  recognizers.set(handler, recognizes)
  return handler
}

/** Returns the test for the messages of a shared handler, or `undefined` for any other handler. */
export const getRecognizer = (handler: unknown): Recognizer | undefined =>
  recognizers.get(handler as object)
