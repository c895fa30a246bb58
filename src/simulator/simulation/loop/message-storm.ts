// Detects message storms. A protocol that sends several messages for each one it receives grows its
// backlog exponentially, and would exhaust memory long before the run ends. The backlog is checked
// between batches of events, so deliveries have no overhead.
import { sumBy } from '../../data/collections.ts'
import { classify, isObject, listChildren } from '../../data/kind.ts'
import { UsageError } from '../../kernel/errors.ts'
import { formatTime } from '../../kernel/time.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { MessageType } from '../transport/message-types.ts'
import { type EventList, entryKinds } from './event-list.ts'

/** The number of events between two checks. */
export const eventsPerCheck = 1_024

const defaultBacklogMax = 2_000_000

/** The memory budget per message of the backlog limit. */
const bytesPerMessage = 200

/** Roughly what V8 needs for an object, and for each field or element. */
const bytesPerObject = 48
const bytesPerSlot = 8

/** The backlog is first measured at this many entries, and again whenever it has grown by 25%. */
const firstMeasurement = 1_024
const measurementGrowth = 1.25
/** For each run, the number of entries at which its backlog is next measured. */
const nextMeasurements = new WeakMap<EventList, number>()

/** The number of messages in the first, rough size estimate. */
const sampleSize = 16

/**
 * The maximum number of messages, or pending events, in a run at one time. It leaves room for every
 * node to broadcast twice. A scenario can raise it through its `events` limit.
 */
export function getBacklogMax({ events }: Pick<Scenario, 'events'>, nodes: number): number {
  return Math.max(defaultBacklogMax + 2 * nodes * nodes, Number.isFinite(events) ? events : 0)
}

/**
 * The hard limit on pending events, enforced between checks. It exceeds `getBacklogMax`, so that an
 * ordinary storm triggers the check first.
 */
export function getEventCapacity(scenario: Pick<Scenario, 'events'>, nodes: number): number {
  return 2 * getBacklogMax(scenario, nodes) + eventsPerCheck * nodes
}

/**
 * Checks that the backlog is within its limits.
 * @throws UsageError naming the most frequent message type, if the backlog exceeds `max` entries or
 *   the corresponding memory budget.
 */
export function checkBacklog(
  eventList: EventList,
  types: readonly MessageType[],
  max: number,
): void {
  // The counters include messages that wait outside the event list, as in a paused node's inbox.
  const messages = sumBy(types, countInFlight)
  const isTooLong = messages > max || eventList.payloads.length > max
  if (!isTooLong && !isTooLarge(eventList, max * bytesPerMessage)) return

  const at = formatTime(eventList.now)
  const remedy = `If this load is intended, set the scenario's events to more than ${max}.`
  if (isTooLong && 2 * messages < max)
    throw new UsageError(
      `Expected at most ${max} pending timers and other events, got more at ${at}; does each timeout set several new timers? ${remedy}`,
    )
  const mostFrequent = types.reduce((a, b) => (countInFlight(b) > countInFlight(a) ? b : a))
  const limit = isTooLong
    ? max
    : `${Math.floor((max * bytesPerMessage) / 1_000_000)} MB of messages`
  throw new UsageError(
    `Message storm: ${countInFlight(mostFrequent)} '${mostFrequent.name}' messages are in flight at ${at}, and the limit is ${limit}; does a handler send several for each one that it receives? ${remedy}`,
  )
}

/** Whether the messages in flight take more than `bytesMax`, if a measurement is due. */
function isTooLarge(eventList: EventList, bytesMax: number): boolean {
  const { length } = eventList.payloads
  if (length < firstMeasurement || length < (nextMeasurements.get(eventList) ?? 0)) return false
  nextMeasurements.set(eventList, length * measurementGrowth)
  const entries = eventList.listLiveOfKind(entryKinds.deliver)
  // A sample rules out most backlogs. It cannot prove one too large, as messages may share data.
  const step = Math.ceil(entries.length / sampleSize)
  const sample = []
  for (let index = 0; index < entries.length; index += step)
    sample.push(eventList.getPayload(entries[index]!))
  return (
    exceedsBytes(sample, bytesMax / step) &&
    exceedsBytes(
      entries.map((entry) => eventList.getPayload(entry)),
      bytesMax,
    )
  )
}

/**
 * Whether values take more than `bytesMax`, by an estimate that is the same on every machine.
 * Shared objects count once. String contents are not counted, because sharing between strings
 * cannot be detected.
 */
function exceedsBytes(values: readonly unknown[], bytesMax: number): boolean {
  const objects = new Set(values.filter(isObject))
  let bytes = 0
  for (const object of objects) {
    const kind = classify(object)
    const children = ArrayBuffer.isView(object) ? [object.buffer] : listChildren(object, kind)
    bytes += bytesPerObject + bytesPerSlot * children.length
    if (kind === 'binary' && !ArrayBuffer.isView(object))
      bytes += (object as ArrayBuffer).byteLength
    if (bytes > bytesMax) return true
    for (const child of children) if (isObject(child)) objects.add(child)
  }
  return false
}

function countInFlight({ sent, duplicated, delivered, dropped }: MessageType): number {
  return sent + duplicated - delivered - dropped
}
