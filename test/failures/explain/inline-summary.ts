import type { Sim, SimulatedOptions } from 'lightcone/inline'
import { catchFailure, runOnce } from '../../real-code/inline/run-once.ts'
import { unwrap } from './unwrap.ts'

/** Returns the summary of a failing inline test, with each row on one line. */
export async function summarizeTest(
  body: (sim: Sim) => unknown,
  options?: SimulatedOptions,
): Promise<string> {
  const { message } = await catchFailure(runOnce(body, options))
  const summary = message.split('\n\n').find((part) => part.startsWith('✗'))
  if (summary === undefined) throw new Error(`The error has no summary: ${message}`)
  return unwrap(summary)
}
