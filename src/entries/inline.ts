/**
 * `lightcone/inline`: tests ordinary async code under simulation, in one async test function.
 *
 * Importing it wraps the global timers, clocks and random sources. The wrappers behave as the
 * originals everywhere except inside `simulated`. Import it before the code under test.
 *
 * From its first inline test on, a process reaches no real server, unless the test's file has called
 * `allowRealServers`.
 */

import { installGlobals } from '../inline/globals/install.ts'
import { watchForSkippedReplay } from '../inline/saved/test-file-end.ts'
import { observeTestRunners } from '../inline/scheduling/test-runners.ts'
import { liftTimeoutForDebugger } from '../testing/step-debugging.ts'

export type { SimulatedResult } from '../inline/inline-campaign.ts'
export { allowRealServers } from '../inline/real-sockets/opt-out.ts'
export type { NodeHandle, Sim, SimNode } from '../inline/sim-interface.ts'
export { simulated } from '../inline/simulated.ts'
export type { SimulatedOptions } from '../inline/simulated-options.ts'
export type { Adapter, ConformanceOptions } from '../inline/suites/adapter.ts'
export { checkConformance } from '../inline/suites/check-conformance.ts'
export type { KeyValueAdapter } from '../inline/suites/key-value/adapter.ts'

installGlobals()
observeTestRunners()
watchForSkippedReplay()
liftTimeoutForDebugger()
