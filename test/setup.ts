// vitest evaluates this file before each test file, but its imports only once in each process.

import '../config/source-positions.ts'
import * as fc from 'fast-check'
import { redirectUserConsole } from '../src/platform/runner/loader/user-console.ts'
import { setPrinter } from '../src/simulator/simulation/simulated-console.ts'
import { cases } from './cases.ts'

// A fixed seed keeps the tests deterministic. Set LIGHTCONE_TEST_SEED=$RANDOM to try other cases.
fc.configureGlobal({ seed: Number(process.env.LIGHTCONE_TEST_SEED ?? 1), numRuns: cases(100) })

// The first scenario file that a process loads would send the output of all later tests past vitest,
// to stderr. Only the first redirection has an effect, so make it here, on a copy of the console.
const runnerConsole = console
Object.assign(globalThis, { console: { ...console } })
redirectUserConsole()
Object.assign(globalThis, { console: runnerConsole })
setPrinter(null)
