import { UsageError } from './errors.ts'

/** Returns the error for something that fails under Bun or Deno; `null` in any other runtime. */
export function createRuntimeError(subject: string): UsageError | null {
  const name = ['Bun', 'Deno'].find((global) => global in globalThis)
  if (name === undefined) return null
  return new UsageError(
    `lightcone does not support ${name}, so run ${subject} with Node.js 20.19 or later.`,
    { code: 'unsupported-feature' },
  )
}
