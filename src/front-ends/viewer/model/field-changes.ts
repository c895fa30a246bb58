import { clone } from '../../../simulator/data/clone.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { listNamedChildren } from '../../../simulator/trace/named-children.ts'
import type { ShownRun } from './shown-run.ts'

/** A field of a node's state. */
export interface Field {
  readonly node: number
  /** Property names from the root of the state. */
  readonly path: readonly string[]
}

/** A field's new value, and the index of the event that set it. */
export interface FieldChange {
  readonly entry: number
  readonly value: unknown
}

/** A field's values over time, found by replaying the whole run once. */
export function listFieldChanges(
  { timeline, rewinder }: ShownRun,
  { node, path }: Field,
): FieldChange[] {
  if (rewinder === null) return []
  const changes: FieldChange[] = []
  let lastStep = -1
  for (const entry of timeline.entriesByNode[node]!) {
    const step = timeline.entrySteps[entry]!
    if (step === lastStep) continue
    lastStep = step
    // Re-executes the run up to the step, and reads the node's state there.
    rewinder.peek(step, node, (state) => {
      const value = path.reduce((parent, name) => listNamedChildren(parent)?.get(name), state)
      if (!equal(value, changes.at(-1)?.value)) changes.push({ entry, value: clone(value) })
    })
  }
  return changes
}
