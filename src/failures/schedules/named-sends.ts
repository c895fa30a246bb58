import { sortBy } from '../../simulator/data/collections.ts'
import { isFaultAction } from '../../simulator/faults/call-fault.ts'
import type { CallPhase, Fault, TimedFault } from '../../simulator/faults/fault.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import { listCutPairs } from '../../simulator/network/partition.ts'
import type { NodeId } from '../../simulator/node/context.ts'
import type { Run } from '../../simulator/simulation/simulation.ts'
import {
  formatPinKey,
  type SentMessage,
} from '../../simulator/simulation/transport/pinned-network.ts'
import { type Call, isLocal } from '../../simulator/trace/calls/call.ts'

/** The sending of a call's request or reply. */
export interface NamedSend extends Pick<Call, 'from' | 'to' | 'name' | 'nth'> {
  readonly phase: CallPhase
  /** In µs. */
  readonly at: Micros
}

/** Lists the requests and replies of a run, by time. A local call counts only if a fault hit it. */
export function listSends(calls: readonly Call[]): NamedSend[] {
  const sends: NamedSend[] = []
  for (const call of calls) {
    const { from, to, name, nth, request, reply } = call
    if (isLocal(call) && !request.hitBy && !reply?.hitBy) continue
    sends.push({ from, to, name, nth, phase: 'request', at: request.at })
    if (reply !== null) sends.push({ from, to, name, nth, phase: 'reply', at: reply.at })
  }
  return sortBy(sends, ({ at }) => at)
}

/** Returns a key that is the same for the same send in any run. */
export function identifySend({ from, to, name, nth, phase }: Omit<NamedSend, 'at'>): string {
  return `${from} ${to} ${name} ${nth} ${phase}`
}

/** Selects the sends of a fault's node, or those on its links. */
export function filterByFault<Send extends NamedSend>(
  sends: readonly Send[],
  fault: Fault,
  nodes: readonly NodeId[],
): Send[] {
  const covers = createLinkTest(fault, nodes)
  return sends.filter(({ from, to, phase }) =>
    phase === 'request' ? covers(from, to) : covers(to, from),
  )
}

/** Returns a test of whether a fault applies to the messages from one node to another. */
export function createLinkTest(
  fault: Fault,
  nodes: readonly NodeId[],
): (from: NodeId, to: NodeId) => boolean {
  if ('node' in fault) return (from, to) => from === fault.node || to === fault.node
  if (fault.type === 'partition') {
    const links = new Set([...listCutPairs(fault.cut, nodes)].map(([from, to]) => `${from} ${to}`))
    return (from, to) => links.has(`${from} ${to}`)
  }
  const senders = [('from' in fault && fault.from) || nodes].flat()
  const receivers = [('to' in fault && fault.to) || nodes].flat()
  return (from, to) => from !== to && senders.includes(from) && receivers.includes(to)
}

/** Gives each fault at a call the time that it has among `calls`. Drops and holds are left out. */
export function listTimedFaults(
  faults: readonly TimedFault[],
  calls: readonly Call[],
): TimedFault[] {
  const times = new Map(listSends(calls).map((send) => [identifySend(send), send.at]))
  return faults.flatMap(({ at, fault }) => {
    if (fault.type !== 'call') return { at, fault }
    const { action, after = 0 } = fault
    const sentAt = times.get(identifySend(fault))
    return sentAt !== undefined && isFaultAction(action)
      ? { at: sentAt + after, fault: action }
      : []
  })
}

/** Lists the messages of a run with `recordSent` whose delivery its plan has fixed. */
export function listPinnedMessages({ plan, sent = [] }: Run): SentMessage[] {
  const pinned = new Set((plan.network?.pins ?? plan.pins ?? []).map(formatPinKey))
  return sent.filter((message) => pinned.has(formatPinKey(message)))
}

export function describeSend({ from, to, name, nth, phase }: NamedSend): string {
  const route = from === to ? `at ${from}` : `from ${from} to ${to}`
  return `${phase === 'reply' ? 'the reply to ' : ''}'${name}' #${nth} ${route}`
}
