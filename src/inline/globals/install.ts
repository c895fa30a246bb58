import { syncBuiltinESMExports } from 'node:module'
import { installContentDecoders } from '../../programs/describe/content-decoders.ts'
import { createRuntimeError } from '../../simulator/kernel/runtimes.ts'
import { observeAssertionErrors } from '../checks/hidden-failures.ts'
import { jestFile, refuseJestSandbox } from '../jest/jest-state.ts'
import { watchBackgroundTimers } from '../real-sockets/background-timers.ts'
import { guardLookups } from '../real-sockets/lookup-guard.ts'
import { guardThreads } from '../real-sockets/thread-guard.ts'
import { guardRealSockets } from '../real-sockets/write-guard.ts'
import { wrapRaces } from '../run/continuations.ts'
import { wrapUnhookedCallbacks } from '../run/unhooked-callbacks.ts'
import { wrapHttp } from '../sockets/http.ts'
import { wrapHttp2 } from '../sockets/http2.ts'
import { wrapNet } from '../sockets/net.ts'
import { observeExpectCalls } from '../vitest/expect-calls.ts'
import { wrapPolling } from '../vitest/polling.ts'
import { refuseSnapshotFiles } from '../vitest/snapshots.ts'
import { wrapTestContexts } from '../vitest/test-context.ts'
import { findVitestExports } from '../vitest/vitest-state.ts'
import { guardAddons } from './addons.ts'
import { wrapAssertions } from './assertions.ts'
import { wrapBlobStreams } from './blob-streams.ts'
import { refuseBrowserApis } from './browser-apis.ts'
import { wrapClocks } from './clocks.ts'
import { wrapCompression } from './compression.ts'
import { wrapCrypto } from './crypto.ts'
import { wrapFakeTimers } from './fake-timers.ts'
import { wrapFiles } from './files.ts'
import { wrapIdentity } from './identity.ts'
import { wrapNativeIo } from './native-io.ts'
import { wrapOutput } from './output.ts'
import { wrapProcessListeners } from './process-listeners.ts'
import { wrapRandomness } from './randomness.ts'
import { wrapRealIo } from './real-io.ts'
import { trackSpies } from './spies.ts'
import { wrapSqlite } from './sqlite.ts'
import { wrapStackFormatter } from './stack-formatter.ts'
import { wrapTimers } from './timers.ts'
import { wrapVmContexts } from './vm-contexts.ts'

/**
 * Wraps the globals for timers, clocks, randomness, I/O and output, so that code inside
 * `simulated()` cannot reach the real ones. Calling it again is harmless.
 */
export function installGlobals(): void {
  const runtimeError = createRuntimeError(process.versions, 'inline tests')
  if (runtimeError !== null) throw runtimeError
  refuseJestSandbox()
  watchBackgroundTimers()
  wrapTimers()
  wrapClocks()
  wrapFakeTimers()
  wrapRandomness()
  wrapCrypto()
  wrapIdentity()
  wrapVmContexts()
  // A piped `process.stdout` would inherit the guard's `write`, and so count as already wrapped.
  wrapOutput()
  guardRealSockets()
  guardThreads()
  guardLookups()
  wrapNet()
  wrapHttp()
  wrapHttp2()
  installContentDecoders()
  wrapRealIo()
  refuseBrowserApis()
  wrapFiles()
  wrapNativeIo()
  guardAddons()
  wrapSqlite()
  wrapCompression()
  wrapBlobStreams()
  wrapStackFormatter()
  wrapProcessListeners()
  wrapAssertions()
  wrapPolling()
  observeExpectCalls()
  refuseSnapshotFiles()
  wrapTestContexts()
  const vi = findVitestExports()?.vi
  if (vi !== undefined) trackSpies(vi)
  observeAssertionErrors()
  wrapRaces()
  wrapUnhookedCallbacks()
  jestFile?.wrapGlobals()
  // Updates named imports, such as `import { setTimeout } from 'node:timers/promises'`.
  syncBuiltinESMExports()
}
