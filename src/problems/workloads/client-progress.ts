import { eventually } from '../../simulator/checkers/eventually.ts'
import type { Property } from '../../simulator/checkers/property.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId, NodeKind } from '../../simulator/node/context.ts'

/** A client's progress through its planned operations. */
export interface ClientProgress {
  /** The server that the client currently sends requests to. */
  favourite: NodeId
  /** The number of finished operations, whether completed or abandoned. */
  over: number
  planned: number
}

/**
 * Creates the liveness property that, once faults stop, every operation of these clients returns.
 * `within` is the deadline from then, in µs.
 */
export function createOperationsReturnProperty<State extends ClientProgress>(
  kind: NodeKind<State>,
  options: { readonly within?: Micros } = {},
): Property {
  return eventually(
    'every operation returns',
    kind,
    (clients, nodes) => {
      const waiting = nodes.filter((_, index) => clients[index]!.over < clients[index]!.planned)
      if (waiting.length === 0) return true
      return waiting
        .map(
          ({ id, state }) =>
            `${id} waits for ${state.favourite} with ${state.planned - state.over} to go`,
        )
        .join(', ')
    },
    options,
  )
}
