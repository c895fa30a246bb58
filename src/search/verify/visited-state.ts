import type { TransitionSystem } from './states/transition-system.ts'

/** The states of nodes, by name. */
export type NodeStates = Readonly<Record<string, { readonly up: boolean; readonly state: unknown }>>

/** A global state, as passed to the `visit` callback. */
export interface VisitedState {
  readonly nodes: NodeStates
  /** The messages in flight. */
  readonly messages: readonly {
    readonly from: string
    readonly to: string
    readonly message: unknown
  }[]
}

/**
 * Decodes a state vector, the model checker's encoding of a global state as integers. Each node's
 * entry is a configuration id, which stands for the node's local state plus the messages in flight
 * to it.
 */
export function decodeState(system: TransitionSystem, vector: Int32Array): VisitedState {
  // The interned node states (`locals`) and messages (`envelopes`).
  const { local } = system
  const messages = listInFlight(system, vector).map((envelope) => {
    const { from, to, message } = local.envelopes.values[envelope]!
    return { from: local.ids[from]!, to: local.ids[to]!, message }
  })
  return { nodes: decodeNodeStates(system, vector), messages }
}

/** Decodes the node states of a state vector. */
export function decodeNodeStates(
  { local, configurations }: TransitionSystem,
  vector: Int32Array,
): NodeStates {
  return Object.fromEntries(
    local.ids.map((id, node) => {
      // `local.locals` is the table of interned node states; `toView` looks one up by id, as `{ up,
      // state }`.
      const { up, state } = local.locals.toView(configurations.getLocal(vector[node]!))
      return [id, { up, state }]
    }),
  )
}

/** Returns the ids of the in-flight messages of a state vector, in exploration order. */
export function listInFlight(
  { local, configurations }: TransitionSystem,
  vector: Int32Array,
): number[] {
  return local.ids
    .flatMap((_, node) => [...configurations.getMessages(vector[node]!)])
    .sort((a, b) => configurations.compare(a, b))
}
