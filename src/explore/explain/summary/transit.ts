import type { CallPhase } from '../../../simulator/faults/fault.ts'
import type { Analysis } from '../analysis.ts'
import type { DescribedCall } from '../described-calls.ts'
import { isFaulty, type Step } from '../timeline/steps.ts'
import type { Arrow } from './row.ts'

/** What became of a request or a reply, as the engine recorded it. */
export interface Transit {
  readonly arrow: Arrow
  /** The step that handled it; `undefined` if it is lost or still in flight. */
  readonly delivery: Step | undefined
  /** Its sending, and its delivery or loss. */
  readonly steps: readonly Step[]
  readonly isHit: boolean
  /** Whether it was lost with its sender, for which the run has no event. */
  readonly isAbandoned: boolean
}

/** The request, and the reply if one was sent. */
export type Transits = readonly [request: Transit, ...reply: Transit[]]

export function findTransits(call: DescribedCall, analysis: Analysis): Transits {
  const request = findTransit(call, 'request', analysis)
  return call.reply === null ? [request] : [request, findTransit(call, 'reply', analysis)]
}

function findTransit(
  call: DescribedCall,
  phase: CallPhase,
  { graph, findings }: Analysis,
): Transit {
  const { at, sentIn, deliveredIn, restLostIn, hitBy, isAbandoned = false } = call[phase]!
  const isReply = phase === 'reply'
  const send = call.sends[phase]
  const arrival = graph.byEvent.get(deliveredIn ?? -1)
  const isDiscarded = arrival?.description?.isDiscarded === true
  const delivery = isDiscarded ? undefined : arrival
  const end =
    arrival ??
    graph.byEvent.get(restLostIn ?? -1) ??
    (send && graph.outcomes.get(send)?.find(({ event }) => event.kind === 'lost'))
  return {
    arrow: {
      from: isReply ? call.to : call.from,
      to: isReply ? call.from : call.to,
      label: isReply ? call.replyText || 'ok' : call.requestText,
      isReply,
      isLost: end !== delivery,
      sent: { event: sentIn!, at },
      ended: end ? { event: end.event.index, at: end.event.at } : null,
    },
    delivery,
    isAbandoned,
    steps: [graph.byEvent.get(sentIn!), end].filter((step) => step !== undefined),
    // The plan may lose or delay a message itself. A fault may also hit only a part of a packet.
    isHit:
      isDiscarded ||
      hitBy !== null ||
      (end !== undefined && !send?.hitBy && isFaulty(end, findings.harmless)),
  }
}
