import type { NodeKind } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { validateProperty } from '../arguments.ts'
import { createMemoryProperty, type Property } from '../property.ts'
import { fingerprintState, fingerprintUpdates } from './replica-fingerprints.ts'

/** Selects the data that `convergent` compares. */
export interface Replicated<State> {
  /**
   * The updates that the replica has applied: a list of update ids in any order or, more compactly,
   * a version vector (a record of counts by origin).
   */
  readonly updates: (state: State) => unknown
  /** The state that must then be equal: plain data, with lists in a canonical order. */
  readonly state: (state: State) => unknown
}

/**
 * The safety property of strong eventual consistency (Shapiro, Preguiça, Baquero & Zawirski 2011):
 * replicas that have applied the same updates have the same state, whenever and in whatever order
 * they applied them. To check that all updates arrive, add `eventuallyAlways(…, allEqual(…))`.
 */
export function convergent<State>(
  name: string,
  kind: NodeKind<State>,
  replicated: Replicated<State>,
): Property {
  validateProperty('convergent', name, kind)
  const { updates, state } = is.options<Replicated<State>>(
    { updates: is.callback(), state: is.callback() },
    ['updates', 'state'],
  )(replicated, 'convergent()')
  // The memory (a history variable) maps each set of updates to its first observation. `null` marks
  // a check that compared nothing.
  return createMemoryProperty<Record<string, FirstObservation>>(name, [kind.kind], {
    memory: () => ({}),
    observer:
      () =>
      (memory, replica, { id }) => {
        const describeSource = () => `what '${name}' reads of ${id}`
        const updateSet = fingerprintUpdates(updates(replica as State), describeSource)
        const text = fingerprintState(state(replica as State), describeSource)
        const first = memory[updateSet]
        if (first === undefined) {
          memory[updateSet] = { by: id, state: text }
          return null
        }
        if (first.state === text) return first.by === id ? null : true
        return `after the same updates, ${updateSet || 'none'}, ${first.by} had ${first.state}, and ${id} has ${text}`
      },
  })
}

/** The first replica seen with a given set of updates, and its state. */
interface FirstObservation {
  /** The replica's node id. */
  readonly by: string
  readonly state: string
}
