import { type History, nameOperation } from '../../checkers/history.ts'
import { appendTo } from '../../data/collections.ts'
import { formatValue } from '../../data/format.ts'
import { UsageError } from '../../kernel/errors.ts'
import type { HistoryVerdict } from '../history/history-property.ts'
import {
  fingerprintState,
  fingerprintUpdates,
  isListOfLists,
  type PositionTest,
} from './replica-fingerprints.ts'

const examplesMax = 3

/**
 * Checks that replicas which have applied the same updates have the same state. Every `read` must
 * return `{ updates, state }`; other operations are ignored. Each key is a separate object.
 */
export function checkConvergence(history: History): HistoryVerdict {
  const readings = listReadings(history)
  const verdict = compareReads(history, (_list, path) => readings.get(path) === 'positions')
  if (![...readings.values()].includes('either')) return verdict
  const positional = compareReads(history, (_list, path) => readings.get(path) !== 'ids')
  const [violation, other] = [verdict, positional].filter(({ verdict }) => verdict === 'invalid')
  if (!violation || other) return verdict
  return {
    ...violation,
    verdict: 'unknown',
    explanation: `${violation.explanation}\nWhether that is a violation depends on whether the updates are lists of ids or version vectors. Write ids as strings, or a version vector as a record.`,
  }
}

/** How the lists at one path in the updates are read. */
type Reading = 'ids' | 'positions' | 'either'

function listReadings(history: History): Map<string, Reading> {
  const listsByPath = new Map<string, (readonly unknown[])[]>()
  const collect: PositionTest = (list, path) => {
    appendTo(listsByPath, path, list)
    return isListOfLists(list)
  }
  for (const [index, operation] of history.entries())
    if (isCompletedRead(operation))
      fingerprintUpdates(getUpdates(operation), collect, () => nameOperation(history, index))
  return new Map([...listsByPath].map(([path, lists]) => [path, selectReading(lists)]))
}

function selectReading(lists: readonly (readonly unknown[])[]): Reading {
  const isFixed = lists.every(({ length }) => length === lists[0]!.length)
  if (isFixed && lists[0]!.length > 1 && lists.every(isListOfLists)) return 'either'
  const mayBeVectors = isFixed && lists.every((list) => list.every(Number.isInteger))
  // Ids do not repeat, but counts do.
  if (mayBeVectors && lists.some((list) => new Set(list).size < list.length)) return 'positions'
  // Ids seldom start at 0. In lists of different lengths, a repeated 0 is an update that arrived
  // twice, or part of a vector that grows.
  const isAmbiguous = lists.some((list) =>
    mayBeVectors ? list.includes(0) : list.indexOf(0) !== list.lastIndexOf(0),
  )
  return isAmbiguous ? 'either' : 'ids'
}

function isCompletedRead({ input, outcome }: History[number]): boolean {
  return Object(input).f === 'read' && outcome === 'ok'
}

function getUpdates({ output }: History[number]): unknown {
  return (output as { readonly updates?: unknown } | null | undefined)?.updates
}

function compareReads(history: History, isPositional: PositionTest): HistoryVerdict {
  const firstReads = new Map<string, { readonly index: number; readonly state: string }>()
  const differences: string[] = []
  let compared = 0
  let different = 0
  for (const [index, operation] of history.entries()) {
    if (!isCompletedRead(operation)) continue
    const { input, output } = operation
    const { key } = Object(input)
    const describeOperation = () => nameOperation(history, index)
    const read = output as
      | { readonly updates?: unknown; readonly state?: unknown }
      | null
      | undefined
    if (read?.updates === undefined || read.state === undefined)
      throw new UsageError(
        `Expected ${describeOperation()} to return the updates that the replica had applied, and its state, { updates: ['a1', 'b1'], state: 2 }, got ${formatValue(output)}.`,
      )
    const updates = fingerprintUpdates(read.updates, isPositional, describeOperation)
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
