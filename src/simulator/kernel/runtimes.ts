import { UsageError } from './errors.ts'

/** `process.versions`. A global would prove nothing, since tests under Node.js may have a shim. */
export type RuntimeVersions = Readonly<Record<string, string | undefined>>

/** Returns the error for something that fails under Bun or Deno; `null` in any other runtime. */
export function createRuntimeError(versions: RuntimeVersions, subject: string): UsageError | null {
  const name = ['Bun', 'Deno'].find((runtime) => runtime.toLowerCase() in versions)
  if (name === undefined) return null
  return new UsageError(
    `lightcone does not support ${name}, so run ${subject} with Node.js 20.19 or later.`,
    { code: 'unsupported-feature' },
  )
}
