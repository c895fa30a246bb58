import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import { type History, nameOperation } from '../history.ts'
import type { HistoryVerdict } from '../history-property.ts'
import { fingerprintState, fingerprintUpdates } from './replica-fingerprints.ts'

const examplesMax = 3

/**
 * Checks that replicas which have applied the same updates have the same state. Every `read` must
 * return `{ updates, state }`; other operations are ignored.
 */
export function checkConvergence(history: History): HistoryVerdict {
  const lists = history.map(getUpdates).filter((updates) => Array.isArray(updates))
  const mayBeVectors = lists.every(
    (list) => list.length === lists[0]!.length && list.every(Number.isInteger),
  )
  // Ids do not repeat, but counts do.
  const hasArrayVectors = lists.some(
    (list) =>
      list.indexOf(0) !== list.lastIndexOf(0) || (mayBeVectors && new Set(list).size < list.length),
  )
  const verdict = compareReads(history, hasArrayVectors)
  if (verdict.verdict !== 'invalid' || hasArrayVectors || !mayBeVectors) return verdict
  // Ids seldom start at 0.
  const hasZero = lists.some((list) => list.includes(0))
  if (!hasZero || compareReads(history, true).verdict === 'invalid') return verdict
  return {
    ...verdict,
    verdict: 'unknown',
    explanation: `${verdict.explanation}\nThat is a violation if the updates are lists of ids, but not if they are version vectors. Write ids as strings, or a version vector as a record.`,
  }
}

function getUpdates({ output }: History[number]): unknown {
  return (output as { readonly updates?: unknown } | null | undefined)?.updates
}

/** @param isVector whether an array of updates is a version vector */
function compareReads(history: History, isVector: boolean): HistoryVerdict {
  const firstReads = new Map<string, { readonly index: number; readonly state: string }>()
  const differences: string[] = []
  let compared = 0
  let different = 0
  for (const [index, { input, outcome, output }] of history.entries()) {
    if ((input as { readonly f?: unknown } | null)?.f !== 'read' || outcome !== 'ok') continue
    const describeOperation = () => nameOperation(history, index)
    const read = output as
      | { readonly updates?: unknown; readonly state?: unknown }
      | null
      | undefined
    if (read?.updates === undefined || read.state === undefined)
      throw new UsageError(
        `Expected ${describeOperation()} to return the updates that the replica had applied, and its state, { updates: ['a1', 'b1'], state: 2 }, got ${formatValue(output)}.`,
      )
    const updates = fingerprintUpdates(read.updates, isVector, describeOperation)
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
        `After the same updates, ${updates || 'none'}, ${nameOperation(history, first.index)} read ${first.state}, and ${describeOperation()} read ${state}.`,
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
