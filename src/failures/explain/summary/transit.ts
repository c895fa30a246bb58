import type { CallPhase } from '../../../simulator/faults/fault.ts'
import type { CallPart } from '../../../simulator/trace/calls/call.ts'
import type { Analysis } from '../analysis.ts'
import { type DescribedCall, isConnect, isRefused } from '../described-calls.ts'
import { getLocalEffectKey } from '../timeline/lines.ts'
import { isFaultStep, isFaulty, type Step } from '../timeline/steps.ts'
import type { Arrow } from './row.ts'

/** What became of a request or a reply, as the engine recorded it. */
export interface Transit {
  readonly arrow: Arrow
  /** The step that handled it; `undefined` if it is lost or still in flight. */
  readonly delivery: Step | undefined
  /** Its sending, and its delivery or loss. */
  readonly steps: readonly Step[]
  readonly isHit: boolean
  /** Set if it was lost with an end of its connection, for which the run has no event. */
  readonly abandonedBy: CallPart['abandonedBy']
}

/** The request, and the reply if one was sent. */
export type Transits = readonly [request: Transit, ...reply: Transit[]]

export function findTransits(call: DescribedCall, analysis: Analysis): Transits {
  const request = findTransit(call, 'request', analysis)
  return call.reply === null ? [request] : [request, findTransit(call, 'reply', analysis)]
}

/** Whether a connection after the first fault has simply succeeded, and no code has reacted to it. */
export function isPlainReconnection(connect: DescribedCall, analysis: Analysis): boolean {
  const transits = findTransits(connect, analysis)
  const firstFault = analysis.graph.steps.find(isFaultStep)?.event.index ?? Infinity
  const isPlain = ({ isHit, delivery }: Transit) =>
    !isHit && delivery !== undefined && getLocalEffectKey(delivery) === ''
  return connect.request.sentIn! >= firstFault && transits.length > 1 && transits.every(isPlain)
}

/**
 * Whether the run ends before a call has had any effect, although no fault has hit it. Such a call is
 * only counted, unless it stands for an operation.
 */
export function isInFlight(call: DescribedCall, analysis: Analysis): boolean {
  const transits = findTransits(call, analysis)
  const [request] = transits
  const isQuiet = isConnect(call) && request.delivery && getLocalEffectKey(request.delivery) === ''
  const last = (isQuiet && transits[1]) || request
  if (analysis.carriers.get(call.operation ?? -1)?.call === call || isRefused(call)) return false
  return last.arrow.ended === null && !last.abandonedBy && !transits.some(({ isHit }) => isHit)
}

function findTransit(
  call: DescribedCall,
  phase: CallPhase,
  { graph, findings }: Analysis,
): Transit {
  const { at, sentIn, deliveredIn, restLostIn, hitBy, abandonedBy } = call[phase]!
  const isReply = phase === 'reply'
  const send = call.sends[phase]
  const arrival = graph.byEvent.get(deliveredIn ?? -1)
  const isDiscarded = arrival?.description?.isDiscarded === true
  const delivery = isDiscarded ? undefined : arrival
  const end =
    arrival ??
    graph.byEvent.get(restLostIn ?? -1) ??
    (send && graph.outcomes.get(send)?.find(({ event }) => event.kind === 'lost'))
  // The plan may lose or delay a message itself. A fault may also hit only a part of a packet.
  const isHit =
    isDiscarded ||
    hitBy !== null ||
    (end !== undefined && !send?.hitBy && isFaulty(end, findings.harmless))
  return {
    arrow: {
      from: isReply ? call.to : call.from,
      to: isReply ? call.from : call.to,
      label: isReply ? call.replyText || 'ok' : call.requestText,
      isReply,
      ...(isReply && { replyTo: call.requestText }),
      isLost: end !== delivery,
      isHit,
      sent: { event: sentIn!, at },
      ended: end ? { event: end.event.index, at: end.event.at } : null,
    },
    delivery,
    abandonedBy,
    steps: [graph.byEvent.get(sentIn!), end].filter((step) => step !== undefined),
    isHit,
  }
}
