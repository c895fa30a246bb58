import type { NodeView, WatchedNodes } from '../../simulator/checkers/property.ts'
import { hashText } from '../../simulator/kernel/text-hash.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { StateAbstraction } from './state-abstraction.ts'

/**
 * Detects changes of abstract state: a coarse summary of the nodes' states, as defined by the
 * scenario's `abstract` function or else by `StateAbstraction`.
 */
export class ChangeDetector {
  private readonly abstraction: StateAbstraction
  /** Maps a node's index in the run to its index in the abstraction. */
  private readonly abstractionIndexes: readonly number[]
  private readonly describeAbstractState: (() => string) | null
  private descriptionHash = 0

  /** @param kinds The node kinds to observe. */
  constructor(nodes: WatchedNodes, kinds: readonly string[], abstract: Scenario['abstract']) {
    const watched = nodes.filter(({ kind }) => kinds.includes(kind))
    this.abstraction = new StateAbstraction(watched)
    this.abstractionIndexes = nodes.map((node) => watched.indexOf(node))
    const states = {}
    for (const node of nodes)
      Object.defineProperty(states, node.id, { enumerable: true, get: () => node.state })
    this.describeAbstractState = abstract === null ? null : () => abstract(states)
  }

  /**
   * Updates the abstraction after a node's event, and returns whether the abstract state changed.
   */
  detectChange({ index }: NodeView): boolean {
    if (this.describeAbstractState !== null) {
      const before = this.descriptionHash
      this.descriptionHash = hashText(this.describeAbstractState())
      return this.descriptionHash !== before
    }
    const abstractionIndex = this.abstractionIndexes[index]!
    const before = this.abstraction.getAbstractState(abstractionIndex)
    this.abstraction.update(abstractionIndex)
    return this.abstraction.getAbstractState(abstractionIndex) !== before
  }

  /** Returns the hashes of the current abstract state of the node and of the whole cluster. */
  getAbstractStates({ index }: NodeView): readonly number[] {
    if (this.describeAbstractState !== null) return [this.descriptionHash]
    return [
      this.abstraction.getAbstractState(this.abstractionIndexes[index]!),
      this.abstraction.getClusterShape(),
    ]
  }
}

/** Returns the scenario's node kinds, excluding clients. */
export function listKindsUnderTest({ nodes }: Scenario): string[] {
  const specs = Object.values(nodes)
  return [...new Set(specs.filter(({ definition }) => !definition.client).map(({ kind }) => kind))]
}
