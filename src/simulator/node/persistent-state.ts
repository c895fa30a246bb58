import { equal } from '../data/equal.ts'
import { className } from '../data/kind.ts'
import { findUnsupported } from '../data/validate.ts'
import { UsageError } from '../kernel/errors.ts'
import { pickFields, restoreSnapshot, type Snapshot } from '../storage/snapshot.ts'
import { guardLostMembers } from '../storage/unreadable.ts'
import type { NodeId } from './context.ts'
import type { NodeSpec } from './definition.ts'

type State = Record<string, unknown>

/**
 * Returns the part of a node's state that survives a crash. `holding` describes the protocols
 * nested in the node, and its `shed` drops their volatile fields.
 */
export function getPersistentState(
  { definition, options }: Pick<NodeSpec, 'definition' | 'options'>,
  state: State,
): State {
  const { holding } = definition
  return pickFields(
    holding === null ? state : holding.shed(state, options),
    definition.persistent(options),
  )
}

/**
 * Restores the persistent fields from the snapshot that has reached the disk. An object that cannot
 * be copied is restored as the result of its `toJSON`, or else as its public fields; accessing a
 * lost member throws a `UsageError`.
 */
export function readDurable(durable: Snapshot, self: NodeId): State {
  const fields: State = restoreSnapshot(durable, (source, visible) => {
    if ('toJSON' in source) return visible
    return guardLostMembers(source, visible as State, (member) => {
      const path = findUnsupported(fields, (part) => (part === visible ? '' : null))?.path
      throw new UsageError(
        `Expected the persistent fields of ${self} to hold data that can be written to a disk, got an instance of ${className(source)}${path ? ` at ${path}` : ''}, which cannot be copied and has lost '${member}' in a restart; use records, arrays, maps, sets, or classes with public fields and ordinary methods.`,
      )
    })
  })
  return fields
}

/**
 * Lists the persistent fields that differ from their initial values. Fields of nested protocols
 * (stored under `state.parts`, and listed by `holding.inUse`) are qualified, as in `log.votedFor`.
 */
export function listModifiedPersistentFields(
  { definition, options }: Pick<NodeSpec, 'definition' | 'options'>,
  state: State,
  self: NodeId,
): string[] {
  const { holding } = definition
  const initialState = definition.initial(options, self)
  const ownFields = definition
    .persistent(options)
    .filter(
      (field) =>
        (holding === null || field !== 'parts') && !equal(state[field], initialState[field]),
    )
  return holding === null ? ownFields : [...ownFields, ...holding.inUse(state, options, self)]
}
