import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'

/** Runs a body with seed 1, without saving failures. */
export const runOnce = (body: (sim: Sim) => unknown, options: SimulatedOptions = {}) =>
  simulated({ seed: 1, corpus: false, ...options }, body)

/** Returns the error that a test rejects with. */
export const catchFailure = (test: Promise<unknown>) =>
  test.then(
    () => Promise.reject(new Error('The test passed.')),
    (error: Error & { seed: string; hash: string }) => error,
  )

/** Returns the `code:subject` of each warning about a body that passes. */
export const listWarnings = (body: (sim: Sim) => unknown): Promise<string[]> =>
  runOnce(body, { diagnostics: 'error' }).then(
    () => [],
    (error) => (error.diagnostics ? listKeys(error.diagnostics) : Promise.reject(error)),
  )
