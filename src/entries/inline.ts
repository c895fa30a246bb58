/**
 * `lightcone/inline`: tests ordinary async code under simulation, in one async test function.
 *
 * Importing it wraps the global timers, clocks and random sources. The wrappers behave as the
 * originals everywhere except inside `simulated`. Import it before the code under test.
 *
 * From its first inline test on, a process reaches no real server, unless the test's file has called
 * `allowRealServers`.
 */

import { installGlobals } from '../front-ends/simulated/globals/install.ts'
import { findJobChannel } from '../front-ends/simulated/jobs/job-messages.ts'
import { observeTestRunners } from '../front-ends/simulated/scheduling/test-runners.ts'
import { liftTimeoutForDebugger } from '../front-ends/testing/step-debugging.ts'
import { watchForSkippedReplay } from '../front-ends/testing/test-file-end.ts'

export type { SimulatedResult } from '../front-ends/simulated/inline-campaign.ts'
export { allowRealServers } from '../front-ends/simulated/real-servers/opt-out.ts'
export { simulated } from '../front-ends/simulated/simulated.ts'
export type { SimulatedOptions } from '../front-ends/simulated/simulated-options.ts'
export type { Adapter, ConformanceOptions } from '../front-ends/simulated/suites/adapter.ts'
export { checkConformance } from '../front-ends/simulated/suites/check-conformance.ts'
export type { KeyValueAdapter } from '../front-ends/simulated/suites/key-value/adapter.ts'
export type { NodeHandle, Sim, SimNode } from '../real-code/inline/sim-interface.ts'

installGlobals()
observeTestRunners()
if (!findJobChannel()) watchForSkippedReplay()
liftTimeoutForDebugger()
