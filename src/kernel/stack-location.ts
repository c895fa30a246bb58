/**
 * Returns the innermost source location in a stack trace, such as `lock.ts:12`, or `null`.
 * Directories are omitted so that output is identical on every machine.
 */
export function findSourceLocation(stack: string | undefined): string | null {
  // Built-in functions have no line of their own: `at Array.push (<anonymous>)`.
  const [, file, line] = /^ *at .*?([^\s/\\()]+):(\d+):\d+\)?$/m.exec(stack ?? '') ?? []
  return file === undefined ? null : `${file}:${line}`
}
