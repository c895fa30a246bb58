import { UsageError } from '../../kernel/errors.ts'
import type { NodeKind } from '../../node/context.ts'
import * as is from '../../options/checks.ts'
import { validateProperty, watchView } from '../arguments.ts'
import { createMemoryProperty, type Property } from '../property.ts'
import {
  fingerprintState,
  fingerprintUpdates,
  hasFixedLength,
  isListOfLists,
  isNewArrayVector,
} from './replica-fingerprints.ts'

/** Selects the data that `convergent` compares. */
export interface Replicated<State> {
  /**
   * The updates that the replica has applied: a list of update ids in any order or, more compactly,
   * a version vector (counts by origin, in a record, a `Map` or an array of fixed length). An entry
   * of 0 equals an absent one. Both may be nested, as in `{ adds, removes }`; a nested array counts as
   * a version vector until its length changes.
   */
  readonly updates: (state: State) => unknown
  /** The state that must then be equal: plain data, with lists in a canonical order. */
  readonly state: (state: State) => unknown
}

/**
 * The safety property of strong eventual consistency (Shapiro, Preguiça, Baquero & Zawirski 2011):
 * replicas that have applied the same updates have the same state, whenever and in whatever order
 * they applied them. To check that all updates arrive, add `eventuallyAlways(…, allEqual(…))`.
 * Crashed replicas are compared once they have booted again. Given a record of kinds, it compares the
 * replicas of all of them.
 */
export function convergent<State>(
  name: string,
  kind: NodeKind<State> | Readonly<Record<string, NodeKind<State>>>,
  replicated: Replicated<State>,
): Property {
  const { kinds } = validateProperty('convergent', name, kind)
  const { updates, state } = is.options<Replicated<State>>(
    { updates: is.callback(), state: is.callback() },
    ['updates', 'state'],
  )(replicated, 'convergent()')
  const watchedView = watchView(state)
  // The memory (a history variable) maps each set of updates to its first observation. `null` marks
  // a check that compared nothing.
  const property = createMemoryProperty<Record<string, FirstObservation>>(name, kinds, {
    memory: () => ({}),
    observer:
      () =>
      (memory, replica, { id, up }) => {
        // A crashed replica may rebuild its state from its persistent updates when it boots.
        if (!up) return null
        const describeSource = () => `what '${name}' reads of ${id}`
        const applied = updates(replica as State)
        const updateSet = fingerprintUpdates(
          applied,
          (list, path) => isPositional(memory, list, path, describeSource),
          describeSource,
        )
        const text = fingerprintState(watchedView(replica as State), describeSource)
        const first = memory[updateSet]
        if (first === undefined) {
          memory[updateSet] = { by: id, state: text }
          return null
        }
        // Equal initial states show nothing about updates.
        if (first.state === text)
          return first.by === id || ['', '{}'].includes(updateSet) ? null : true
        return `after the same updates, ${updateSet || 'none'}, ${first.by} had ${first.state}, and ${id} has ${text}`
      },
  })
  return { ...property, watchedView }
}

function isPositional(
  memory: Record<string, unknown>,
  list: readonly unknown[],
  path: string,
  describeSource: () => string,
): boolean {
  if (path !== '') return hasFixedLength(memory, list, path)
  if (isArrayVector(memory, list, describeSource)) return true
  return isListOfLists(list) && hasFixedLength(memory, list, path)
}

/** The memory's key for the length of an array that is a version vector. No fingerprint equals it. */
const vectorLengthKey = 'vector length'

/** Decides at the first observation whether an array is a version vector or a list of ids. */
function isArrayVector(
  memory: Record<string, unknown>,
  updates: readonly unknown[],
  describeSource: () => string,
): boolean {
  if (isNewArrayVector(updates) && Object.keys(memory).length === 0)
    memory[vectorLengthKey] = updates.length
  const length = memory[vectorLengthKey]
  if (length === undefined) return false
  if (updates.length === length) return true
  throw new UsageError(
    `Expected ${describeSource()} to keep its length of ${length}, as it began like a version vector, got ${updates.length}; return a version vector as a record, { ...vector }, and ids as a Set.`,
  )
}

/** The first replica seen with a given set of updates, and its state. */
interface FirstObservation {
  /** The replica's node id. */
  readonly by: string
  readonly state: string
}
