// In a short run, V8's optimizing compiler takes a third of the CPU time, and finishes too late to
// help. Saved failures and the first seeds therefore run with a higher threshold for optimizing a
// function.
import { createRequire } from 'node:module'
import { withDeterminismGuard } from '../../simulator/simulation/determinism-guard.ts'

/** Seeds run with the higher threshold until they have simulated this many events. */
export const SHORT_RUN_EVENTS = 20_000

/** The bytes of bytecode that a function runs between V8's decisions whether to optimize it. */
const DEFAULT_BUDGET = 66 * 1024
const SHORT_RUN_BUDGET = 16 * DEFAULT_BUDGET

/** The flag is that of Node.js 20. Later versions would print an error. */
const hasBudgetFlag = process.versions.v8.startsWith('11.3.')

/**
 * Runs `work` with the higher threshold. It is reset afterwards, because V8 rejects all code caches
 * while a flag differs from its default.
 */
export function withLateOptimization<Result>(work: () => Result): Result {
  if (!hasBudgetFlag) return work()
  // An `import` would evaluate all of the module's lazy exports.
  const { setFlagsFromString } = createRequire(import.meta.url)(
    'node:v8',
  ) as typeof import('node:v8')
  // The guard's first use loads built-in modules, which need their code caches.
  withDeterminismGuard(() => undefined)
  setFlagsFromString(`--interrupt-budget=${SHORT_RUN_BUDGET}`)
  try {
    return work()
  } finally {
    setFlagsFromString(`--interrupt-budget=${DEFAULT_BUDGET}`)
  }
}
