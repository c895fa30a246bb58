import { groupAdjacent } from '../../data/collections.ts'
import { serialize } from '../../data/serialize.ts'
import type { TraceEvent } from '../journal.ts'
import { describeEvent, getEventName } from '../transcript.ts'
import { environmentLane, getLane } from './lane.ts'

/**
 * Exports a trace in the Trace Event Format of Chrome and Perfetto: a track per node, a slice per
 * event, and a flow from each message's send to its delivery. Times are in µs. A flow binds to the
 * innermost slice at its timestamp, so simultaneous events each get a fraction of their
 * microsecond.
 */
export function* chromeTrace(
  events: Iterable<TraceEvent>,
  nodes: readonly string[],
): Generator<string> {
  const lanes = [environmentLane, ...nodes]
  const slices: Slice[] = []
  yield '{"displayTimeUnit":"ms","traceEvents":['
  // The format's fields: `ph` is the record type (M metadata, X slice, s and f the start and finish
  // of a flow), `tid` the track, `ts` the time, `dur` the duration, `cat` the category, and `bp:
  // 'e'` binds a flow to the enclosing slice.
  yield serialize({ ph: 'M', name: 'process_name', pid: 1, tid: 0, args: { name: 'lightcone' } })
  for (const [tid, name] of lanes.entries())
    yield `,${serialize({ ph: 'M', name: 'thread_name', pid: 1, tid, args: { name } })}`
  /**
   * The end of the last slice in ns. Hundreds of simultaneous events overflow their microsecond.
   */
  let end = 0
  for (const instant of groupAdjacent(events, ({ at }) => at)) {
    const { placed, slotCount } = assignSlots(instant, lanes)
    const start = Math.max(end, instant[0]!.at * 1_000)
    const width = Math.max(2, Math.floor(1_000 / slotCount))
    // Leave a gap, so that slices within one microsecond never touch after rounding.
    const dur = slotCount === 1 ? 1 : (width - 1) / 1_000
    end = start + slotCount * width
    for (const { event, tid, slot } of placed) {
      const { index, kind, detail } = event
      const ts = (start + slot * width) / 1_000
      slices[index] = { tid, ts }
      const slice = { ph: 'X', cat: kind, name: getEventName(event), pid: 1, tid, ts, dur }
      yield `,${serialize({ ...slice, args: { index, event: describeEvent(event), detail: detail ?? null } })}`
    }
    for (const event of instant) {
      const { index, kind, cause } = event
      const origin = cause === null ? undefined : slices[cause]
      if (origin === undefined || (kind !== 'deliver' && kind !== 'corrupted')) continue
      const flow = { cat: 'message', name: getEventName(event), id: index, pid: 1 }
      yield `,${serialize({ ph: 's', ...flow, ...origin })}`
      yield `,${serialize({ ph: 'f', bp: 'e', ...flow, ...slices[index] })}`
    }
  }
  yield ']}'
}

/** An event's track and timestamp. */
interface Slice {
  readonly tid: number
  readonly ts: number
}

/**
 * Orders simultaneous events by assigning each a slot (a fraction of the microsecond): the first
 * one after its cause and after earlier events on its track.
 */
function assignSlots(instant: readonly TraceEvent[], lanes: readonly string[]) {
  const nextSlotByTrack = new Map<number, number>()
  const slotByEvent = new Map<number | null, number>()
  let slotCount = 0
  const placed = instant.map((event) => {
    const tid = lanes.indexOf(getLane(event))
    const slot = Math.max(nextSlotByTrack.get(tid) ?? 0, (slotByEvent.get(event.cause) ?? -1) + 1)
    nextSlotByTrack.set(tid, slot + 1)
    slotByEvent.set(event.index, slot)
    slotCount = Math.max(slotCount, slot + 1)
    return { event, tid, slot }
  })
  return { placed, slotCount }
}
