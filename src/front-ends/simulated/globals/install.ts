import { syncBuiltinESMExports } from 'node:module'
import { observeModuleReads } from '../../../platform/corpus/region/module-reads.ts'
import { wrapRaces } from '../../../real-code/inline/checks/continuations.ts'
import { observeAssertionErrors } from '../../../real-code/inline/checks/hidden-failures.ts'
import { guardAddons } from '../../../real-code/inline/globals/addons.ts'
import { wrapAssertions } from '../../../real-code/inline/globals/assertions.ts'
import { wrapBlobStreams } from '../../../real-code/inline/globals/blob-streams.ts'
import { refuseBrowserApis } from '../../../real-code/inline/globals/browser-apis.ts'
import { wrapClocks } from '../../../real-code/inline/globals/clocks.ts'
import { wrapCompression } from '../../../real-code/inline/globals/compression.ts'
import { wrapCrypto } from '../../../real-code/inline/globals/crypto.ts'
import { wrapFiles } from '../../../real-code/inline/globals/files.ts'
import { wrapIdentity } from '../../../real-code/inline/globals/identity.ts'
import { wrapNativeIo } from '../../../real-code/inline/globals/native-io.ts'
import { wrapOutput } from '../../../real-code/inline/globals/output.ts'
import { wrapProcessListeners } from '../../../real-code/inline/globals/process-listeners.ts'
import { wrapRandomness } from '../../../real-code/inline/globals/randomness.ts'
import { wrapRealIo } from '../../../real-code/inline/globals/real-io.ts'
import { trackSpies } from '../../../real-code/inline/globals/spies.ts'
import { wrapSqlite } from '../../../real-code/inline/globals/sqlite.ts'
import { wrapStackFormatter } from '../../../real-code/inline/globals/stack-formatter.ts'
import { wrapTimers } from '../../../real-code/inline/globals/timers.ts'
import { wrapUnhookedCallbacks } from '../../../real-code/inline/globals/unhooked-callbacks.ts'
import { wrapVmContexts } from '../../../real-code/inline/globals/vm-contexts.ts'
import { watchBackgroundTimers } from '../../../real-code/inline/real-sockets/background-timers.ts'
import { guardLookups } from '../../../real-code/inline/real-sockets/lookup-guard.ts'
import { guardThreads } from '../../../real-code/inline/real-sockets/thread-guard.ts'
import { guardRealSockets } from '../../../real-code/inline/real-sockets/write-guard.ts'
import { wrapHttp } from '../../../real-code/inline/sockets/http.ts'
import { wrapHttp2 } from '../../../real-code/inline/sockets/http2.ts'
import { wrapNet } from '../../../real-code/inline/sockets/net.ts'
import { installContentDecoders } from '../../../real-code/shared/describe/content-decoders.ts'
import { createRuntimeError } from '../../../simulator/kernel/runtimes.ts'
import { jestFile, refuseJestSandbox } from '../jest/jest-state.ts'
import { observeExpectCalls } from '../vitest/expect-calls.ts'
import { wrapFakeTimers } from '../vitest/fake-timers.ts'
import { wrapPolling } from '../vitest/polling.ts'
import { refuseSnapshotFiles } from '../vitest/snapshots.ts'
import { wrapTestContexts } from '../vitest/test-context.ts'
import { detectVitest } from '../vitest/vitest-runner.ts'
import { findCustomMatcherError, findVitestExports } from '../vitest/vitest-state.ts'

/**
 * Wraps the globals for timers, clocks, randomness, I/O and output, so that code inside
 * `simulated()` cannot reach the real ones. Calling it again is harmless.
 */
export function installGlobals(): void {
  const runtimeError = createRuntimeError(process.versions, 'inline tests')
  if (runtimeError !== null) throw runtimeError
  refuseJestSandbox()
  detectVitest()
  observeModuleReads()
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
  observeAssertionErrors(findCustomMatcherError())
  wrapRaces()
  wrapUnhookedCallbacks()
  jestFile?.wrapGlobals()
  // Updates named imports, such as `import { setTimeout } from 'node:timers/promises'`.
  syncBuiltinESMExports()
}
