// Creates errors with the codes, fields and messages of Node.js's own.

/** Linux errno values and libuv's messages. */
const SYSTEM_ERRORS = {
  EPERM: [1, 'operation not permitted'],
  ENOENT: [2, 'no such file or directory'],
  ESRCH: [3, 'no such process'],
  EIO: [5, 'i/o error'],
  EBADF: [9, 'bad file descriptor'],
  EEXIST: [17, 'file already exists'],
  ENOTDIR: [20, 'not a directory'],
  EISDIR: [21, 'illegal operation on a directory'],
  EINVAL: [22, 'invalid argument'],
  ENOSPC: [28, 'no space left on device'],
  EPIPE: [32, 'broken pipe'],
  ENOTEMPTY: [39, 'directory not empty'],
  ELOOP: [40, 'too many symbolic links encountered'],
  EMSGSIZE: [90, 'message too long'],
  EADDRINUSE: [98, 'address already in use'],
  EADDRNOTAVAIL: [99, 'address not available'],
  ECONNRESET: [104, 'connection reset by peer'],
  ETIMEDOUT: [110, 'connection timed out'],
  ECONNREFUSED: [111, 'connection refused'],
  EHOSTUNREACH: [113, 'host is unreachable'],
  ECANCELED: [125, 'operation canceled'],
  ENOTFOUND: [3008, 'unknown node or service'],
} as const

export type ErrorCode = keyof typeof SYSTEM_ERRORS

/** Creates an error with a `code`, like Node.js's errors. */
export function createCodedError(
  code: string,
  message: string,
  Class: new (message: string) => Error = Error,
): Error {
  return Object.assign(new Class(message), { code })
}

/**
 * Like {@link createCodedError}, for asynchronous errors. Their stack would have no program frames,
 * and capturing it takes longer than simulating several events.
 */
export function createStacklessError(code: string, message: string): Error {
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = undefined as never
  const error = createCodedError(code, message)
  Error.stackTraceLimit = stackTraceLimit
  error.stack = `Error: ${message}`
  return error
}

export function createFileError(code: ErrorCode, syscall: string, path?: string): Error {
  const [number, description] = SYSTEM_ERRORS[code]
  const message = `${code}: ${description}, ${syscall}${path === undefined ? '' : ` '${path}'`}`
  return Object.assign(
    createCodedError(code, message),
    { errno: -number, syscall },
    path === undefined ? {} : { path },
  )
}

export function createSocketError(
  code: ErrorCode,
  syscall: string,
  details: Record<string, string | number> = {},
): Error {
  const message = `${syscall} ${code} ${Object.values(details).join(':')}`.trim()
  const error = createStacklessError(code, message)
  return Object.assign(error, { errno: -SYSTEM_ERRORS[code][0], syscall }, details)
}

export function createAbortError({ reason }: AbortSignal = AbortSignal.abort()): Error {
  return Object.assign(createCodedError('ABORT_ERR', 'The operation was aborted'), {
    name: 'AbortError',
    cause: reason,
  })
}

export function createInvalidArgTypeError(name: string, expected: string, actual: unknown): Error {
  return createCodedError(
    'ERR_INVALID_ARG_TYPE',
    `The "${name}" argument must be of type ${expected}. Received ${typeof actual}`,
    TypeError,
  )
}
