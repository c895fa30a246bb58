import type { History, Operation } from '../history.ts'
import { createLineError, quoteValue } from './form.ts'

/**
 * The input of an operation of any kind that was read from a history file: its function `f`,
 * optional key and argument.
 */
export interface ParsedInput {
  readonly f: string
  readonly key?: string | number
  readonly value: unknown
  /** For a lock operation: the client that acquires or releases the lock. */
  readonly owner?: string
  /** For a dequeue that is part of a drain: the drain's id and the zero-based index within it. */
  readonly drain?: readonly [drain: string, index: number]
}

/** An operation's function, and the lines of its invocation and its completion. */
interface OperationSource {
  readonly f: string
  readonly line: number
  readonly returnLine: number
}

/**
 * Replaces each Jepsen `drain` (dequeue until empty, and return the items) by one dequeue per item
 * and one that finds the queue empty, and renumbers the positions. The dequeues all span the drain's
 * interval, because other operations may come between them; the order of those that return an item
 * is recorded in their inputs.
 */
export function expandDrains(
  operations: History<ParsedInput, unknown>,
  sources: readonly OperationSource[],
): History<ParsedInput, unknown> {
  const events: { at: number; sequence: number; owner: object; field: string }[] = []
  const expanded = operations.flatMap((operation, index) => {
    const parts =
      sources[index]!.f === 'drain' ? splitIntoDequeues(operation, sources[index]!) : [operation]
    return parts.map((part, sequence) => {
      const owner = { ...part }
      for (const field of ['invoked', 'returned'] as const)
        if (part[field] !== null) events.push({ at: part[field], sequence, owner, field })
      return owner
    })
  })
  events.sort((a, b) => a.at - b.at || a.sequence - b.sequence)
  for (const [position, { owner, field }] of events.entries()) Reflect.set(owner, field, position)
  return expanded
}

function splitIntoDequeues(
  drain: Operation<ParsedInput, unknown>,
  { line, returnLine }: OperationSource,
): Operation<ParsedInput, unknown>[] {
  if (drain.outcome === 'failed') return []
  if (drain.outcome === 'indeterminate')
    throw createLineError(
      line,
      'expected the drain to complete; otherwise the dequeued items are unknown.',
    )
  if (!Array.isArray(drain.output))
    throw createLineError(
      returnLine,
      `expected a drain to return a list, got ${quoteValue(drain.output)}.`,
    )
  return [...drain.output, null].map((value, itemIndex) => ({
    ...drain,
    process: `${drain.process}/${itemIndex + 1}`,
    input: {
      ...drain.input,
      f: 'dequeue',
      value: null,
      ...(value !== null && { drain: [`${drain.process}@${drain.invoked}`, itemIndex] }),
    },
    output: value,
  }))
}
