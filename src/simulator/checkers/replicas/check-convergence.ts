import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { History } from '../history.ts'
import type { HistoryVerdict } from '../history-verdict.ts'
import { fingerprintState, fingerprintUpdates } from './replica-fingerprints.ts'

const examplesMax = 3

/**
 * Checks that replicas which have applied the same updates have the same state. Every `read` must
 * return `{ updates, state }`; other operations are ignored.
 */
export function checkConvergence(history: History): HistoryVerdict {
  const firstReads = new Map<string, { readonly index: number; readonly state: string }>()
  const differences: string[] = []
  // Ids do not repeat, so an array of counts with several zeros is a version vector.
  const hasArrayVectors = history.some(({ output }) => {
    const updates = (output as { readonly updates?: unknown } | null | undefined)?.updates
    return Array.isArray(updates) && updates.indexOf(0) !== updates.lastIndexOf(0)
  })
  let compared = 0
  let different = 0
  for (const [index, { input, outcome, output, process }] of history.entries()) {
    if ((input as { readonly f?: unknown } | null)?.f !== 'read' || outcome !== 'ok') continue
    const describeOperation = () => `operation ${index} (process ${process})`
    const read = output as
      | { readonly updates?: unknown; readonly state?: unknown }
      | null
      | undefined
    if (read?.updates === undefined || read.state === undefined)
      throw new UsageError(
        `Expected ${describeOperation()} to return the updates that the replica had applied, and its state, { updates: ['a1', 'b1'], state: 2 }, got ${formatValue(output)}.`,
      )
    const updates = fingerprintUpdates(read.updates, hasArrayVectors, describeOperation)
    const state = fingerprintState(read.state, describeOperation)
    const first = firstReads.get(updates)
    if (first === undefined) {
      firstReads.set(updates, { index, state })
      continue
    }
    compared++
    if (first.state === state) continue
    different++
    if (differences.length < examplesMax)
      differences.push(
        `After the same updates, ${updates || 'none'}, operation ${first.index} (process ${history[first.index]!.process}) read ${first.state}, and ${describeOperation()} read ${state}.`,
      )
  }
  const details = { compared, different }
  if (different > 0) return { verdict: 'invalid', explanation: differences.join('\n'), details }
  if (compared > 0)
    return {
      verdict: 'valid',
      explanation: `${compared} reads matched the state of other reads after the same updates.`,
      details,
    }
  const explanation =
    'No two reads came after the same updates, so this history could not have shown a difference.'
  return { verdict: 'unknown', explanation, details }
}
