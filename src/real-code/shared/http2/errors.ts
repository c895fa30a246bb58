import { createCodedError } from '../system-error.ts'

/** By the end of Node's code. gRPC and Connect pass these messages on to their callers. */
const messages = {
  ERROR: '',
  GOAWAY_SESSION: 'New streams cannot be created after receiving a GOAWAY',
  HEADER_SINGLE_VALUE: 'Header field ',
  HEADERS_SENT: 'Response has already been initiated.',
  INFO_STATUS_NOT_ALLOWED: 'Informational status codes cannot be used',
  INVALID_CONNECTION_HEADERS: 'HTTP/1 Connection specific headers are forbidden: ',
  INVALID_HEADER_VALUE: 'Invalid value ',
  INVALID_PSEUDOHEADER: '',
  INVALID_SESSION: 'The session has been destroyed',
  INVALID_STREAM: 'The stream has been destroyed',
  PING_CANCEL: 'HTTP2 ping cancelled',
  PING_LENGTH: 'HTTP2 ping payload must be 8 bytes',
  PSEUDOHEADER_NOT_ALLOWED: 'Cannot set HTTP/2 pseudo-headers',
  SESSION_ERROR: 'Session closed with error code ',
  STATUS_INVALID: 'Invalid status code: ',
  STREAM_CANCEL: 'The pending stream has been canceled',
  STREAM_ERROR: 'Stream closed with error code NGHTTP2_',
  TRAILERS_ALREADY_SENT: 'Trailing headers have already been sent',
  TRAILERS_NOT_READY:
    'Trailing headers cannot be sent until after the wantTrailers event is emitted',
  UNSUPPORTED_PROTOCOL: 'Unsupported protocol: ',
}

const classes: Partial<Record<keyof typeof messages, ErrorConstructor>> = {
  HEADER_SINGLE_VALUE: TypeError,
  INFO_STATUS_NOT_ALLOWED: RangeError,
  INVALID_CONNECTION_HEADERS: TypeError,
  INVALID_HEADER_VALUE: TypeError,
  INVALID_PSEUDOHEADER: TypeError,
  PING_LENGTH: RangeError,
  PSEUDOHEADER_NOT_ALLOWED: TypeError,
  STATUS_INVALID: RangeError,
}

/** @param detail Continues the message. */
export function createHttp2Error(code: keyof typeof messages, detail: string | number = ''): Error {
  return createCodedError(`ERR_HTTP2_${code}`, messages[code] + detail, classes[code])
}

export function createHeaderNameError(name: string): Error {
  const message = `Header name must be a valid HTTP token ["${name}"]`
  return createCodedError('ERR_INVALID_HTTP_TOKEN', message, TypeError)
}
