import { getOrCreate } from '../../simulator/data/collections.ts'
import { type Fields, isObject } from '../../simulator/data/kind.ts'
import type { NodeSpec } from '../../simulator/node/definition.ts'
import { findOriginal } from '../../simulator/node/variants/originals.ts'

/** Returns the code with which to compare a node's steps; `null` if there is none. */
export type BaseFinder = (spec: NodeSpec) => NodeSpec | null

/** Protocols cache by the identity of their options, so each base is built once. */
const bases = new WeakMap<NodeSpec, NodeSpec | null>()

/** Returns a node without the changes of all variants and its planted bug; `null` if it has none. */
export function findBase(spec: NodeSpec): NodeSpec | null {
  return getOrCreate(bases, spec, () => {
    const definition = findOriginal(spec.definition)
    const options = restoreOptions(spec)
    const isChanged = definition !== spec.definition || options !== spec.options
    return isChanged ? { ...spec, definition, options } : null
  })
}

/** The built-in kinds that are named after a protocol, rather than after a role in one. */
const protocolNames = new Map([
  ['raft', 'Raft'],
  ['paxos', 'Paxos'],
  ['multi-paxos', 'Multi-Paxos'],
  ['three-phase-commit', 'three-phase commit'],
  ['viewstamped-replication', 'Viewstamped Replication'],
  ['zab', 'Zab'],
  ['swim', 'SWIM'],
  ['cassandra', 'Cassandra'],
  ['chubby', 'Chubby'],
  ['redlock', 'Redlock'],
])

/** Names a node's base in a report. A variant may differ on purpose, unlike a planted bug. */
export function formatBaseName(spec: NodeSpec): string {
  const { kind, isUserKind } = findOriginal(spec.definition)
  const name = isUserKind ? undefined : protocolNames.get(kind)
  if (isUserKind || isVariant(spec)) return name ? `unchanged ${name}` : `the unchanged ${kind}`
  return name ? `correct ${name}` : `a correct ${kind}`
}

export function isVariant({ definition }: NodeSpec): boolean {
  return findOriginal(definition) !== definition
}

function restoreOptions({ definition, options }: NodeSpec): unknown {
  if (!isObject(options)) return options
  const { bug, rules } = options as Fields
  // The user's own option of this name may mean anything.
  const hasPlantedBug = typeof bug === 'string' && !definition.isUserKind
  const originalRules = findOriginal(rules)
  if (!hasPlantedBug && originalRules === rules) return options
  return {
    ...options,
    ...(hasPlantedBug && { bug: undefined }),
    ...(originalRules !== rules && { rules: originalRules }),
  }
}
