// The errors and default timeouts of undici, the client behind Node.js's `fetch`.

import { createStacklessError } from '../system-error.ts'

export const CONNECT_TIMEOUT_MS = 10_000
/** The longest silence before or within a response. */
export const RESPONSE_TIMEOUT_MS = 300_000

/** The name and default message of each error, by its code without `UND_ERR_`. */
const UNDICI_ERRORS = {
  SOCKET: ['SocketError', 'other side closed'],
  CONNECT_TIMEOUT: ['ConnectTimeoutError', 'Connect Timeout Error'],
  HEADERS_TIMEOUT: ['HeadersTimeoutError', 'Headers Timeout Error'],
  BODY_TIMEOUT: ['BodyTimeoutError', 'Body Timeout Error'],
  HEADERS_OVERFLOW: ['HeadersOverflowError', 'Headers Overflow Error'],
  INVALID_ARG: ['InvalidArgumentError', 'Invalid Argument Error'],
  NOT_SUPPORTED: ['NotSupportedError', 'expect header not supported'],
  REQ_CONTENT_LENGTH_MISMATCH: [
    'RequestContentLengthMismatchError',
    'Request body length does not match content-length header',
  ],
  RES_CONTENT_LENGTH_MISMATCH: [
    'ResponseContentLengthMismatchError',
    'Response body length does not match content-length header',
  ],
} as const

export function createUndiciError(code: keyof typeof UNDICI_ERRORS, message?: string): Error {
  const [name, defaultMessage] = UNDICI_ERRORS[code]
  return Object.assign(createStacklessError(`UND_ERR_${code}`, message ?? defaultMessage), { name })
}
