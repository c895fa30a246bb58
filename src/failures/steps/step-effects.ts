// A report prints what each step did in the whole run. Without the omitted steps, a step could do
// something else: a duplicate that the run ignores would do the harm in place of its original.

import type { Change } from '../../simulator/data/change.ts'
import { cloneGraph } from '../../simulator/data/clone.ts'
import { equal } from '../../simulator/data/equal.ts'
import type { EventDescriber } from '../../simulator/node/event-describer.ts'
import type { NodeInstance } from '../../simulator/node/instance/node-instance.ts'
import { listStateChanges } from '../../simulator/trace/state-changes.ts'

export interface StepEffects {
  readonly changes: readonly Change[]
  /** The recipient and the type of each message that it sent. */
  readonly sends: readonly string[]
}

/**
 * Whether a step sends the same kinds of messages in two runs, and changes the same fields. A new
 * value may differ only if the old one does, which a report puts down to an omitted step.
 */
export function hasSameEffects(a: StepEffects, b: StepEffects): boolean {
  return (
    equal(a.sends, b.sends) &&
    a.changes.length === b.changes.length &&
    a.changes.every((change) => hasChange(b, change))
  )
}

/** Lists the top-level fields that a step changes differently in two runs. */
export function listDifferingFields(a: StepEffects, b: StepEffects): unknown[] {
  return [...a.changes, ...b.changes]
    .filter((change) => !hasChange(a, change) || !hasChange(b, change))
    .map(({ path }) => path[0])
}

export function hasChange({ changes }: StepEffects, change: Change): boolean {
  return changes.some(
    (other) =>
      change.kind === other.kind &&
      equal(change.path, other.path) &&
      (equal(change.after, other.after) || !equal(change.before, other.before)),
  )
}

/** Finds what the steps of one run change. */
export class ChangeRecorder {
  objectsCopied = 0
  /** Each node's state after its latest step. A restart replaces it. */
  private readonly snapshots = new Map<NodeInstance, { incarnation: number; state: object }>()

  private readonly describers = new Map<NodeInstance, EventDescriber | undefined>()

  /** Must be called before the run starts. Only a describer sees the variables of async code. */
  addDescribers(instances: readonly NodeInstance[]): void {
    for (const instance of instances)
      this.describers.set(instance, instance.spec.definition.createDescriber?.(instance))
  }

  record(instance: NodeInstance, takeStep: () => void): Change[] {
    const { incarnation } = instance
    const latest = this.snapshots.get(instance)
    const before = latest?.incarnation === incarnation ? latest.state : this.copyState(instance)
    const describer = this.describers.get(instance)
    const listValueChanges = describer ? undefined : instance.spec.definition.watchValue?.(instance)
    takeStep()
    const state = this.copyState(instance, before)
    this.snapshots.set(instance, { incarnation, state })
    const changes = describer?.listLatestChanges?.() ?? listValueChanges?.() ?? []
    return [...listStateChanges(before, state), ...changes]
  }

  private copyState({ state }: NodeInstance, previous?: object): object {
    const { copy, objects } = cloneGraph(state, new Map(), previous)
    this.objectsCopied += objects
    return copy
  }
}
