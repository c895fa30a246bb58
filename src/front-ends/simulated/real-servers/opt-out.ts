// Decides whether an inline test makes its process hermetic. It does, unless its own file or the
// whole command has opted out. One file's opt-out never covers the tests of another.

import { findFileScope } from '../../../platform/file-scope.ts'
import {
  describeOptOut,
  enterHermeticMode,
  isHermetic,
  leaveHermeticMode,
} from '../../../real-code/inline/real-sockets/hermetic-mode.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { mayShareProcess } from '../scheduling/test-runners.ts'
import { hasCurrentFileOptedOut, optOutCurrentFile } from './opted-out-files.ts'

/**
 * Lets the calling test file use real servers and threads beside its inline tests. Call it at the
 * top of the file. Otherwise the process is hermetic from its first inline test on.
 *
 * A guard then blocks the clients that a run has used, but misses some that batch, queue or use a
 * thread. So never give such a file the address of data that you need.
 *
 * @throws UsageError if the process is already hermetic.
 * @example
 * import { allowRealServers, simulated } from 'lightcone/inline'
 *
 * allowRealServers()
 */
export function allowRealServers(): void {
  if (isHermetic)
    throw new UsageError(
      `allowRealServers() has come too late, because this process is already hermetic. ${describeOptOut()}`,
    )
  optOutCurrentFile()
}

function hasCommandOptedOut(): boolean {
  const text = process.env.LIGHTCONE_REAL_SERVERS
  if (!text || text === '0' || text === '1') return text === '1'
  throw new UsageError(`Expected LIGHTCONE_REAL_SERVERS to be 1 or 0, got '${text}'.`, {
    code: 'invalid-value',
  })
}

/**
 * Must be called while a test calls `simulated`.
 * @throws UsageError if the environment variable is invalid.
 */
export function enterHermeticModeByDefault(): void {
  if (hasCommandOptedOut() || isHermetic || hasCurrentFileOptedOut(mayShareProcess())) return
  enterHermeticMode('first test')
  const scope = findFileScope()
  if (scope !== undefined) scope.leaveHermeticMode = leaveHermeticMode
}
