// Lists the changes with which the user can re-run a run ("what if"). A flight is one copy of a
// message, from sending to delivery or loss. An entry is an index into the run's event log.

import { listScriptEntries } from '../../../../failures/plans/script.ts'
import type { Recording } from '../../../../failures/recording/recording.ts'
import type { Fault } from '../../../../simulator/faults/fault.ts'
import { type Micros, ms } from '../../../../simulator/kernel/time.ts'
import { formatPinKey } from '../../../../simulator/simulation/transport/pinned-network.ts'
import type { Flight } from '../flights.ts'
import type { ShownRun } from '../shown-run.ts'
import { type Change, delayPin, dropPin } from './changes.ts'
import { pinSentMessage } from './pins.ts'
import { describeRemoval, listFaultRemovals, listLossRemovals } from './removals.ts'

/**
 * What the user clicked in the diagram: an event, a message, or a time on a node's lane (−1 for
 * none).
 */
export type MenuTarget = Readonly<
  | { type: 'event'; entry: number }
  | { type: 'flight'; flight: Flight }
  | { type: 'moment'; at: Micros; node: number }
>

/** An item of the what-if menu. */
export interface ChangeOption {
  readonly label: string
  readonly change: Change
}

/** The what-if options for one subject. */
interface ChangeOptionGroup {
  /** A description of the message, node or fault. */
  readonly subject: string
  readonly options: readonly ChangeOption[]
}

/** The simulated time of a target, in µs. */
export function getTargetTime({ timeline }: ShownRun, target: MenuTarget): Micros {
  if (target.type === 'event') return timeline.times[target.entry]!
  return target.type === 'flight' ? target.flight.sentAt : target.at
}

/** All what-if changes that apply to a target. */
export function listChangeOptions(run: ShownRun, target: MenuTarget): ChangeOptionGroup[] {
  const flight = findTargetFlight(run, target)
  const at = getTargetTime(run, target)
  const node = findTargetNode(run, target)
  const { nodes } = run.recording
  const inject = (label: string, injected: Fault): ChangeOption => ({
    label,
    change: { type: 'inject', timed: { at: at + 1, fault: injected } },
  })
  const groups: ChangeOptionGroup[] = []
  if (flight !== null) {
    const from = nodes[flight.from]!.id
    const to = nodes[flight.to]!.id
    const cut: Fault = { type: 'partition', cut: { shape: 'oneWay', from: [from], to: [to] } }
    groups.push({
      subject: `${from} → ${to} ${flight.message.type}`,
      options: [
        ...listDeliveryOptions(run, flight),
        ...(from !== to ? [inject(`${from} → ${to} is cut from here on`, cut)] : []),
      ],
    })
  }
  const removals = [
    ...(target.type === 'event' ? listFaultRemovals(run, target.entry) : []),
    ...(flight?.status === 'lost' ? listLossRemovals(run, flight) : []),
  ]
  const bySubject = new Map(removals.map((change) => [describeRemoval(change, run), change]))
  for (const [subject, change] of bySubject)
    groups.push({ subject, options: [{ label: 'It does not happen', change }] })
  if (node >= 0)
    groups.push({ subject: nodes[node]!.id, options: listNodeFaultOptions(run, node, at, inject) })
  return groups.filter(({ options }) => options.length > 0)
}

function findTargetFlight({ flights }: ShownRun, target: MenuTarget): Flight | null {
  if (target.type === 'flight') return target.flight
  if (target.type === 'moment') return null
  return flights.find(({ end }) => end === target.entry) ?? null
}

/** The index of the target's node; −1 if it has none. */
function findTargetNode({ timeline }: ShownRun, target: MenuTarget): number {
  if (target.type === 'flight') return -1
  return target.type === 'moment' ? target.node : timeline.entryNodes[target.entry]!
}

const extraDelay = ms(100)

function listDeliveryOptions({ recording, timeline }: ShownRun, flight: Flight): ChangeOption[] {
  const { sent, status, end, duplicated } = flight
  if (sent < 0) return []
  // A pin fixes the delays of one message (`arrivals`, in µs; empty to drop it).
  const pin = pinSentMessage(recording, sent)
  const planned = listScriptEntries(recording.plan).pin.find(
    (other) => other.over === undefined && formatPinKey(other) === formatPinKey(pin),
  )
  const { damage, ...intact } = pin
  const arrivals = [pin.arrivals[0] ?? estimateLatency(recording, flight)]
  const repair: Change = planned
    ? { type: 'remove', kind: 'pin', entry: planned }
    : { type: 'pin', pin: { ...intact, arrivals } }
  if (status === 'lost') {
    // A pin cannot deliver a message across a partition.
    const { reason } = timeline.detail(end) as { reason: string }
    return reason === 'loss' ? [{ label: 'It arrives', change: repair }] : []
  }
  const isHit = planned !== undefined || duplicated || damage !== undefined
  return [
    { label: 'It is lost', change: { type: 'pin', pin: dropPin(pin) } },
    { label: 'It takes 100 ms longer', change: { type: 'pin', pin: delayPin(pin, extraDelay) } },
    ...(isHit ? [{ label: 'It arrives normally', change: repair }] : []),
  ]
}

/** The latency of the first message delivered on the same link, in µs. */
function estimateLatency({ sent }: Recording, { from, to }: Flight): Micros {
  const arrived = sent.arrivals.find(
    (arrivals, index) => sent.from[index] === from && sent.to[index] === to && arrivals.length > 0,
  )
  return arrived?.[0] ?? ms(5)
}

function listNodeFaultOptions(
  { bands, recording }: ShownRun,
  index: number,
  at: Micros,
  inject: (label: string, fault: Fault) => ChangeOption,
): ChangeOption[] {
  const node = recording.nodes[index]!.id
  // A band is the interval of a fault.
  const activeBands = bands.filter(
    ({ nodes, from, to }) => nodes.includes(index) && from <= at && at < to,
  )
  if (activeBands.some(({ kind }) => kind === 'down'))
    return [inject('It restarts', { type: 'restart', node })]
  return [
    inject('It crashes', { type: 'crash', node }),
    activeBands.some(({ kind }) => kind === 'paused')
      ? inject('It resumes', { type: 'resume', node })
      : inject('It pauses', { type: 'pause', node }),
    inject('It is cut off', { type: 'partition', cut: { shape: 'isolate', node } }),
  ]
}
