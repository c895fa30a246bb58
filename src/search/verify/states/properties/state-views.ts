import type { WatchedNodes } from '../../../../simulator/properties/property.ts'
import { PredicateGuard } from '../../../../simulator/simulation/isolation/predicate-guard.ts'
import type { Configurations } from '../configurations.ts'
import type { LocalState } from '../nodes/local-state.ts'
import { ModelNodeView, type NodeReads } from './model-node-view.ts'

/** Reusable node views that present one global state at a time to properties. */
export class StateViews implements NodeReads {
  readonly nodes: WatchedNodes
  readonly guard = new PredicateGuard()
  /**
   * The node states by name, as the user's state constraint (`within`) and valid-end condition
   * (`mayEnd`) receive them.
   */
  readonly states: Readonly<Record<string, unknown>>
  observedNode = -1
  hasReadOthers = false
  private readonly views: readonly ModelNodeView[]
  private readonly configurations: Configurations

  constructor(configurations: Configurations) {
    const { local } = configurations
    this.configurations = configurations
    this.views = local.ids.map((id, node) => new ModelNodeView(node, id, local.getSpec(node), this))
    for (const node of local.ids.keys()) this.loadNode(local.getInitialState(node))
    this.nodes = this.views
    const states = {}
    for (const view of this.views)
      Object.defineProperty(states, view.id, { enumerable: true, get: () => view.state })
    this.states = states
  }

  /**
   * Loads a state vector into the views. Each node's entry is a configuration id, which stands for
   * its local state plus its pending messages.
   */
  load(vector: Int32Array): void {
    for (let node = 0; node < this.views.length; node++)
      this.loadNode(this.configurations.getLocal(vector[node]!))
  }

  /** Loads the states of some nodes, leaving the others unchanged. */
  loadStates(states: readonly LocalState[]): void {
    for (const { node, up, state, now } of states) this.views[node]!.update(up, state, now)
  }

  private loadNode(stateId: number): void {
    // `local.locals` is the table of interned per-node states.
    const { node, up, state, now } = this.configurations.local.locals.values[stateId]!
    this.views[node]!.update(up, state, now)
  }
}
