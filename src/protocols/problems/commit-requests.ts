import type { NodeId, NodeKind } from '../../simulator/node/context.ts'
import { alwaysStepUncopied } from '../../simulator/properties/always-step.ts'
import type { Property } from '../../simulator/properties/property.ts'

/** A coordinator that tracks the latest request number of each client. */
interface RequestCountingCoordinator {
  /** Incarnation count: how many times the node has started. */
  readonly lives: number
  /** The number of transactions begun. */
  readonly begun: number
  /** The latest request number of each client. */
  readonly requests: Readonly<Record<NodeId, number>>
}

/**
 * A request begins at most one transaction, despite duplicates and crashes. Transactions without a
 * request may begin only on the coordinator's first start.
 */
export function requestsBeginOnce(kind: NodeKind<RequestCountingCoordinator>): Property {
  return alwaysStepUncopied(
    'a request begins one transaction',
    kind,
    ({ lives, begun, requests }) => ({ lives, begun, requests: { ...requests } }),
    (before, { lives, begun, requests }) => {
      for (const [client, request] of Object.entries(before.requests))
        if ((requests[client] ?? 0) < request)
          return `request ${request} of ${client} was forgotten, so it could begin a second transaction`
      const hasNewRequest = Object.keys(requests).some((id) => requests[id] !== before.requests[id])
      const isFirstStart = lives === 1 && before.lives === 0
      return (
        begun <= before.begun ||
        hasNewRequest ||
        isFirstStart ||
        'a transaction began without a new request'
      )
    },
  )
}
