import { syncBuiltinESMExports } from 'node:module'
import { wrapClocks } from './clocks.ts'
import { wrapOutput } from './output.ts'
import { wrapRandomness } from './randomness.ts'
import { wrapRealIo } from './real-io.ts'
import { wrapTimers } from './timers.ts'

/** Wraps every global that an async node must not reach. Calling it again is harmless. */
export function installGlobals(): void {
  wrapTimers()
  wrapClocks()
  wrapRandomness()
  wrapRealIo()
  wrapOutput()
  // Updates named imports, such as `import { setTimeout } from 'node:timers/promises'`.
  syncBuiltinESMExports()
}
