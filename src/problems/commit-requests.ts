import { alwaysStep } from '../checkers/always-step.ts'
import type { Property } from '../checkers/property.ts'
import type { NodeId, NodeKind } from '../node/context.ts'

/** A coordinator that counts what clients ask of it. */
interface Requested {
  /** How often it has started. */
  readonly lives: number
  readonly begun: number
  readonly requests: Readonly<Record<NodeId, number>>
}

/**
 * A request begins one transaction, however often it arrives, and whatever crashes between. What a coordinator begins unasked, it
 * begins when it first starts.
 */
export function requestsBeginOnce(kind: NodeKind<Requested>): Property {
  return alwaysStep(
    'a request begins one transaction',
    kind,
    ({ lives, begun, requests }) => ({ lives, begun, requests: { ...requests } }),
    (before, { lives, begun, requests }) => {
      for (const [client, request] of Object.entries(before.requests))
        if ((requests[client] ?? 0) < request)
          return `request ${request} of ${client} could begin another one`
      const isNew = Object.keys(requests).some((id) => requests[id] !== before.requests[id])
      const isFirst = lives === 1 && before.lives === 0
      return (
        begun <= before.begun || isNew || isFirst || 'a transaction has begun that no new request asks for'
      )
    },
  )
}
