// vitest evaluates this file before each test file, but its imports only once in each process.

import '../config/source-positions.ts'
import fc from 'fast-check'
import { cases } from './cases.ts'

// A fixed seed keeps the tests deterministic. Set LIGHTCONE_TEST_SEED=$RANDOM to try other cases.
fc.configureGlobal({ seed: Number(process.env.LIGHTCONE_TEST_SEED ?? 1), numRuns: cases(100) })
