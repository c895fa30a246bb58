import type { JSX } from 'preact'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { Button } from '../controls/button.tsx'
import type { Flight } from '../model/flights.ts'
import { useViewer } from '../viewer-context.ts'

/** Lists the messages in flight at the current time, with their eventual outcomes. */
export function MessagesInFlight(): JSX.Element {
  const viewer = useViewer()
  const { flightIndex, recording } = viewer.run.value
  const now = viewer.playhead.value
  // A flight is one copy of a message; its `end` is the index of the event that delivers or drops
  // it.
  const inFlight = flightIndex.at(now)
  if (inFlight.length === 0)
    return <p class="empty">No message is in flight at {formatTime(now)}.</p>
  return (
    <ol class="flights">
      {inFlight.map((flight, index) => {
        const { type, ...payload } = flight.message
        return (
          <li key={index}>
            <Button onClick={() => flight.end >= 0 && viewer.select(flight.end)}>
              <b>
                {recording.nodes[flight.from]!.id} → {recording.nodes[flight.to]!.id}
              </b>{' '}
              {type} <span class="value">{shortJson(payload, 70)}</span>
              <small>{describeDelivery(flight, now)}</small>
            </Button>
          </li>
        )
      })}
    </ol>
  )
}

/** `due` is the arrival at the receiver, and `endedAt` the delivery or loss, both in µs. */
function describeDelivery({ status, sentAt, endedAt, due }: Flight, now: number): string {
  const sent = `sent ${formatTime(now - sentAt)} ago`
  if (status === 'flying') return `${sent}; still in flight when the run ends`
  const end = formatTime(endedAt - now)
  if (status === 'lost') return `${sent}; will be lost in ${end}`
  const damaged = status === 'damaged' ? ', damaged' : ''
  return `${sent}; arrives in ${end}${damaged}${due < endedAt ? ', after queueing at the receiver' : ''}`
}
