import { dirname, isAbsolute } from 'node:path'
import { fileURLToPath } from 'node:url'

/** Returns up to `limit` frames of the current stack, starting with the caller of `callee`. */
export function captureFrames(
  limit: number,
  callee: (...args: never[]) => unknown,
): NodeJS.CallSite[] {
  const { prepareStackTrace, stackTraceLimit } = Error
  const holder: { stack?: NodeJS.CallSite[] } = {}
  try {
    Error.stackTraceLimit = limit
    Error.prepareStackTrace = (_, frames) => frames
    Error.captureStackTrace(holder, callee)
    return holder.stack!
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  }
}

export function toFilePath(file: string): string {
  return file.startsWith('file:') ? fileURLToPath(file) : file
}

export function getCallerFolder(apiFunction: (...args: never[]) => unknown): string {
  const [caller] = captureFrames(1, apiFunction)
  const path = toFilePath(caller?.getFileName() ?? '')
  return isAbsolute(path) ? dirname(path) : process.cwd()
}
