import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'

/** Runs a body with seed 1, without saving failures. */
export const runOnce = (body: (sim: Sim) => unknown, options: SimulatedOptions = {}) =>
  simulated({ seed: 1, corpus: false, ...options }, body)

/** Returns the error that a test rejects with. */
export const catchFailure = (test: Promise<unknown>) =>
  test.then(
    () => Promise.reject(new Error('The test passed.')),
    (error: Error & { seed: string; hash: string }) => error,
  )
