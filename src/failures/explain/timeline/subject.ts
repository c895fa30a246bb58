// A protocol often runs many independent instances at once: keys, slots or transactions. This finds
// the one that a failure is about, so that reports can fold the others apart from it.

import type { Operation } from '../../../simulator/checkers/history.ts'
import { type Leaf, listLeaves } from '../../../simulator/trace/named-children.ts'
import { getKeyName } from '../../../simulator/trace/state-changes.ts'
import { getMessage } from '../effect-recorder.ts'
import type { Step } from './steps.ts'

/** The instance that a failure is about, as a field of its messages: `id: "1.1"`. */
export interface Subject extends Leaf {
  /** The steps that concern only other values of the field. */
  readonly unrelated: ReadonlySet<Step>
}

/**
 * The subject is the key that all offending operations share, or else a field of messages whose
 * value the violation names and that selects a part of a node's state.
 */
export function findSubject(
  steps: readonly Step[],
  message: string,
  offendingOperations: readonly Operation[],
): Subject | null {
  const found = findSharedKey(offendingOperations) ?? findNamedInstance(steps, message)
  if (found === undefined) return null
  const unrelated = steps.filter((step) => {
    const values = listFields(step).filter(({ field }) => field === found.field)
    return values.length > 0 && values.every(({ value }) => value !== found.value)
  })
  return unrelated.length === 0 ? null : { ...found, unrelated: new Set(unrelated) }
}

function findSharedKey(operations: readonly Operation[]): Leaf | undefined {
  const keys = operations.map(({ input }) => (input as { key?: unknown } | null)?.key)
  const isShared = keys[0] !== undefined && keys.every((key) => key === keys[0])
  return isShared ? { field: 'key', value: keys[0] } : undefined
}

function findNamedInstance(steps: readonly Step[], message: string): Leaf | undefined {
  const words = new Set(message.match(/\w(?:[\w.#/-]*\w)?/g))
  for (const { event } of steps) words.delete(event.node ?? '')
  for (const step of steps.toReversed()) {
    const keys = step.changes.flatMap(({ path }) => path.slice(1).map(getKeyName))
    const found = listFields(step).find(({ field, value }) => {
      const name = String(value)
      // A bare number may be anything, unless the message says what it is: `slot 3`.
      const isNamed =
        words.has(name) && (name === value || new RegExp(`${field} ${name}\\b`).test(message))
      return isNamed && keys.includes(name)
    })
    if (found !== undefined) return found
  }
  return undefined
}

function listFields({ event, sends, children }: Step): Leaf[] {
  const data = [
    getMessage(event),
    ...sends.map(({ message }) => message),
    ...children.map(({ detail }) => detail),
  ]
  return listLeaves(data).filter(
    ({ field, value }) =>
      /^\w+$/.test(field) && field !== 'type' && ['string', 'number'].includes(typeof value),
  )
}
