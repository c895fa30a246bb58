import { hashText } from '../../simulator/kernel/text-hash.ts'
import type { NodeView, WatchedNodes } from '../../simulator/properties/property.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { createStatesView } from '../../simulator/simulation/states-view.ts'
import { StateAbstraction } from './state-abstraction.ts'

export interface ChangeDetector {
  /**
   * Updates the abstraction after a node's event, and returns whether the abstract state changed.
   */
  readonly detectChange: (node: NodeView) => boolean
  /** Returns the hashes of the current abstract state of the node and of the whole cluster. */
  readonly getAbstractStates: (node: NodeView) => readonly number[]
}

/**
 * Detects changes of abstract state: a coarse summary of the nodes' states, as defined by the
 * scenario's `abstract` function or else by `StateAbstraction`.
 * @param kinds The node kinds to observe.
 */
export function createChangeDetector(
  nodes: WatchedNodes,
  kinds: readonly string[],
  abstract: Scenario['abstract'],
): ChangeDetector {
  return abstract === null ? detectByShape(nodes, kinds) : detectByDescription(nodes, abstract)
}

function detectByShape(nodes: WatchedNodes, kinds: readonly string[]): ChangeDetector {
  const watched = nodes.filter(({ kind }) => kinds.includes(kind))
  const abstraction = new StateAbstraction(watched)
  /** Maps a node's index in the run to its index in the abstraction. */
  const abstractionIndexes = nodes.map((node) => watched.indexOf(node))
  return {
    detectChange({ index }) {
      const abstractionIndex = abstractionIndexes[index]!
      const before = abstraction.getAbstractState(abstractionIndex)
      abstraction.update(abstractionIndex)
      return abstraction.getAbstractState(abstractionIndex) !== before
    },
    getAbstractStates: ({ index }) => [
      abstraction.getAbstractState(abstractionIndexes[index]!),
      abstraction.getClusterShape(),
    ],
  }
}

function detectByDescription(
  nodes: WatchedNodes,
  describe: NonNullable<Scenario['abstract']>,
): ChangeDetector {
  const states = createStatesView(
    nodes.map(({ id }) => id),
    nodes,
  )
  let hash = 0
  return {
    detectChange() {
      const before = hash
      hash = hashText(describe(states))
      return hash !== before
    },
    getAbstractStates: () => [hash],
  }
}

/** Returns the scenario's node kinds, excluding clients. */
export function listKindsUnderTest({ nodes }: Scenario): string[] {
  const specs = Object.values(nodes)
  return [...new Set(specs.filter(({ definition }) => !definition.client).map(({ kind }) => kind))]
}
