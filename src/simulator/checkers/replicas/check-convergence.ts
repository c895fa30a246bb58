import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import { type History, nameOperation } from '../history.ts'
import type { HistoryVerdict } from '../history-property.ts'
import { fingerprintState, fingerprintUpdates } from './replica-fingerprints.ts'

const examplesMax = 3

/**
 * Checks that replicas which have applied the same updates have the same state. Every `read` must
 * return `{ updates, state }`; other operations are ignored. Each key is a separate object.
 */
export function checkConvergence(history: History): HistoryVerdict {
  const lists = history.map(getUpdates).filter((updates) => Array.isArray(updates))
  const mayBeVectors = lists.every(
    (list) => list.length === lists[0]!.length && list.every(Number.isInteger),
  )
  // Ids do not repeat, but counts do.
  if (mayBeVectors && lists.some((list) => new Set(list).size < list.length))
    return compareReads(history, true)
  const verdict = compareReads(history, false)
  // Ids seldom start at 0. In lists of different lengths, a repeated 0 is an update that arrived
  // twice, or part of a vector that grows.
  const isAmbiguous = lists.some((list) =>
    mayBeVectors ? list.includes(0) : list.indexOf(0) !== list.lastIndexOf(0),
  )
  if (!isAmbiguous) return verdict
  const [violation, other] = [verdict, compareReads(history, true)].filter(
    ({ verdict }) => verdict === 'invalid',
  )
  if (!violation || other) return verdict
  return {
    ...violation,
    verdict: 'unknown',
    explanation: `${violation.explanation}\nWhether that is a violation depends on whether the updates are lists of ids or version vectors. Write ids as strings, or a version vector as a record.`,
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
    const { f, key } = Object(input)
    if (f !== 'read' || outcome !== 'ok') continue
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
    const id = `${key} ${updates}`
    const first = firstReads.get(id)
    if (first === undefined) {
      firstReads.set(id, { index, state })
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
