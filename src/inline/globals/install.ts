import { syncBuiltinESMExports } from 'node:module'
import { wrapClocks } from './clocks.ts'
import { wrapOutput } from './output.ts'
import { wrapRandomness } from './randomness.ts'
import { wrapRealIo } from './real-io.ts'
import { wrapTimers } from './timers.ts'

/**
 * Wraps the globals for timers, clocks, randomness, I/O and output, so that code inside
 * `simulated()` cannot reach the real ones. Calling it again is harmless.
 */
export function installGlobals(): void {
  wrapTimers()
  wrapClocks()
  wrapRandomness()
  wrapRealIo()
  wrapOutput()
  // Updates named imports, such as `import { setTimeout } from 'node:timers/promises'`.
  syncBuiltinESMExports()
}
