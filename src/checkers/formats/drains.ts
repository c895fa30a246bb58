import type { History, Operation } from '../history.ts'
import { badLine, quoted } from './form.ts'

/** The input of an operation that was read: the function, the key if there are several, and the argument. */
export interface ReadOperation {
  readonly f: string
  readonly key?: string | number
  readonly value: unknown
  /** Of a lock operation: who acquires or releases the lock. */
  readonly owner?: string
  /** Of a dequeue that is part of a drain: which drain, and its place in it, from 0. */
  readonly drain?: readonly [drain: string, place: number]
}

/** An operation's function, and the lines of its invocation and its completion. */
interface Recorded {
  readonly f: string
  readonly line: number
  readonly returnLine: number
}

/**
 * Jepsen's `drain` dequeues until the queue is empty, and returns the list of what it got: as many dequeues, one after the
 * other, at some times during the drain. Positions are numbered anew to make room for them; that they follow each other is
 * told by their input, as others may come between any two of them.
 */
export function expandDrains(
  operations: History<ReadOperation, unknown>,
  drafts: readonly Recorded[],
): History<ReadOperation, unknown> {
  const marks: { at: number; then: number; set: (position: number) => void }[] = []
  const expanded = operations.flatMap((operation, index) => {
    const parts = drafts[index]!.f === 'drain' ? dequeuesOf(operation, drafts[index]!) : [operation]
    return parts.map((part, then) => {
      const placed = { ...part }
      marks.push({ at: part.invoked, then, set: (position) => Object.assign(placed, { invoked: position }) })
      if (part.returned !== null)
        marks.push({
          at: part.returned,
          then,
          set: (position) => Object.assign(placed, { returned: position }),
        })
      return placed
    })
  })
  marks.sort((a, b) => a.at - b.at || a.then - b.then)
  for (const [position, { set }] of marks.entries()) set(position)
  return expanded
}

function dequeuesOf(
  drain: Operation<ReadOperation, unknown>,
  { line, returnLine }: Recorded,
): Operation<ReadOperation, unknown>[] {
  if (drain.outcome === 'failed') return []
  if (drain.outcome === 'indeterminate')
    throw badLine(line, 'expected the drain to return what it dequeued; without, anything may be gone.')
  if (!Array.isArray(drain.output))
    throw badLine(returnLine, `expected a drain to return a list, got ${quoted(drain.output)}.`)
  return drain.output.map((value, count) => ({
    ...drain,
    process: `${drain.process}/${count + 1}`,
    input: { ...drain.input, f: 'dequeue', value: null, drain: [`${drain.process}@${drain.invoked}`, count] },
    output: value,
  }))
}
