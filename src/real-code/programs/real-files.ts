import { readFileSync } from 'node:fs'
import { withoutDeterminismGuard } from '../../simulator/simulation/determinism-guard.ts'

/**
 * Reads a real file during a run. The host's `fs` may be patched: graceful-fs, which Jest loads,
 * reads the clock whenever a file is closed.
 */
export function readRealFile(path: string): Buffer {
  return withoutDeterminismGuard(() => readFileSync(path))
}
