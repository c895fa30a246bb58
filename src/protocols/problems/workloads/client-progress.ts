import type { NodeId, NodeKind } from '../../../simulator/node/context.ts'
import { type EventuallyOptions, eventually } from '../../../simulator/properties/eventually.ts'
import { isHealthy } from '../../../simulator/properties/healthy-nodes.ts'
import type { NodeView, Property } from '../../../simulator/properties/property.ts'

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
  options: EventuallyOptions = {},
): Property {
  return createProgressProperty(
    'every operation returns',
    kind,
    ({ id, state }) =>
      `${id} waits for ${state.favourite} with ${state.planned - state.over} to go`,
    options,
  )
}

/** Eventually every node has finished as much as it planned. `describe` names one that has not. */
export function createProgressProperty<State extends Omit<ClientProgress, 'favourite'>>(
  name: string,
  kind: NodeKind<State>,
  describe: (node: NodeView<State>) => string,
  options: EventuallyOptions,
): Property {
  return eventually(
    name,
    kind,
    (states, nodes) => {
      const waiting = nodes.filter(
        (node, index) => isHealthy(node) && states[index]!.over < states[index]!.planned,
      )
      return waiting.length === 0 || waiting.map(describe).join(', ')
    },
    options,
  )
}
