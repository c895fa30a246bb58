/**
 * Maelstrom fails a test in which some kind of operation never succeeds (Jepsen's `stats` checker).
 * Its tests have thousands of operations. A run here has dozens, and over many seeds a correct
 * program would break that rule by bad luck: faults may hit all three attempts of a rare kind.
 *
 * So the rule applies only where bad luck is no explanation. The most available kind gives the rate
 * at which operations fail because of faults, and a kind that never succeeds is a violation if that
 * many failures in a row are very improbable at that rate.
 */
import type { History } from '../../../simulator/checkers/history.ts'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { createHistoryProperty } from '../../../simulator/properties/history/history-property.ts'
import type { Input } from './properties.ts'

/** An outcome less probable than this is not attributed to chance. */
const SIGNIFICANCE_LEVEL = 1 / 10_000

interface Tally {
  attempts: number
  successes: number
}

export const everyKindSucceeds = createHistoryProperty(
  'every kind of operation succeeds',
  (history) => {
    const operations = history as History<Input>
    const tallies = [...countByKind(operations)]
    // The final operations (`atLast`) run after the faults, so they say nothing about the failure
    // rate.
    const duringFaults = [...countByKind(operations.filter(({ input }) => !input.atLast)).values()]
    // Laplace's rule of succession, so that a few successes do not give a rate of zero.
    const rates = duringFaults.map(
      ({ attempts, successes }) => (attempts - successes + 1) / (attempts + 2),
    )
    const failureRate = Math.min(1, ...rates)
    const messages = tallies
      .filter(
        ([, { attempts, successes }]) => successes === 0 && isImprobable(failureRate, attempts),
      )
      .map(
        ([f, { attempts }]) =>
          `no ${f} succeeded in ${attempts} attempts, although other operations did; if a fault lasted the whole run, increase 'duration'`,
      )
    if (messages.length > 0) return { verdict: 'invalid', messages }
    return {
      verdict: tallies.some(([, { successes }]) => successes > 0) ? 'valid' : 'unknown',
      messages,
    }
  },
)

function isImprobable(failureRate: number, attempts: number): boolean {
  let probability = 1
  for (let attempt = 0; attempt < attempts; attempt++) probability *= failureRate
  return probability < SIGNIFICANCE_LEVEL
}

function countByKind(history: History<Input>): Map<string, Tally> {
  const tallies = new Map<string, Tally>()
  /** For each key, the value that the latest write or read probably left there. */
  const values = new Map<unknown, unknown>()
  for (const { input, outcome, output } of history) {
    const { f, key, value } = input
    if (f === 'write' && outcome !== 'failed') values.set(key, outcome === 'ok' ? value : undefined)
    if (f === 'read' && outcome === 'ok') values.set(key, output)
    // Skip a compare-and-set that expected a different value, since it should fail.
    if (f === 'cas' && outcome !== 'ok' && !equal((value as unknown[])[0], values.get(key)))
      continue
    const tally = getOrCreate(tallies, f, () => ({ attempts: 0, successes: 0 }))
    tally.attempts++
    if (outcome === 'ok') tally.successes++
  }
  return tallies
}
