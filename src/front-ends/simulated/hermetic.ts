// `lightcone/hermetic`: a setup file for simulated tests. It wraps the globals as `lightcone/inline`
// does, and makes the process hermetic at once, without waiting for an inline test. It is not in
// `entries`, because tools import all of those.

import { enterHermeticMode } from '../../real-code/inline/real-sockets/hermetic-mode.ts'
import { watchForSkippedReplay } from '../testing/test-file-end.ts'
import { installGlobals } from './globals/install.ts'
import { findJobChannel } from './jobs/job-messages.ts'
import { observeTestRunners } from './scheduling/test-runners.ts'

installGlobals()
enterHermeticMode('lightcone/hermetic')
observeTestRunners()
// Under vitest's `isolate: false`, only setup files are evaluated again for each test file.
if (!findJobChannel()) watchForSkippedReplay()
