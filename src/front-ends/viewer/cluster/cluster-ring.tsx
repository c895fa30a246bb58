import type { JSX } from 'preact'
import { getMinority } from '../../../failures/diagram/fault-spans.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { getMessageName } from '../diagram/message-names.ts'
import { findMarkAt } from '../model/lane-marks.ts'
import { useViewer } from '../viewer-context.ts'
import { ClusterDrawing } from './cluster-drawing.tsx'

/** Draws the cluster of the shown run at the playhead. */
export function ClusterRing(): JSX.Element {
  const viewer = useViewer()
  const { run, playhead, nodeStates, colours, cursor, display } = viewer
  const { recording, flightIndex, timeline, bands } = run.value
  const now = playhead.value
  const states = nodeStates.value
  // A mark is a node's role from some time on.
  const marks = colours.marks.value.get(run.value)
  // A band is the interval of a fault; a `cut` is a partition.
  const activeBands = bands.filter(({ from, to }) => from <= now && to > now)
  const minorities = activeBands.filter(({ kind }) => kind === 'cut').map(getMinority)
  const nodes = recording.nodes.map(({ id, client }, node) => ({
    id,
    client,
    status: marks ? findMarkAt(marks[node]!, now) : null,
    isDown: states?.[node]?.up === false,
    isPaused: states?.[node]?.paused === true,
    isSelected: node === timeline.entryNodes[cursor.value],
    isInMinority: minorities.some((minority) => minority.has(node)),
  }))
  const messages = flightIndex
    .at(now)
    .filter(({ message }) => !display.hiddenTypes.value.has(message.type))
    .map((flight, index) => ({
      key: `${flight.sent} ${index}`,
      from: flight.from,
      to: flight.to,
      progress: Math.min(1, (now - flight.sentAt) / Math.max(1, flight.due - flight.sentAt)),
      label: getMessageName(flight.message),
      hue: colours.hues.value.getFlightHue(flight),
      isLost: flight.status === 'lost',
    }))
  return (
    <figure class="cluster-ring">
      <ClusterDrawing
        label={`The cluster at ${formatTime(now)}`}
        size={[360, 300]}
        nodes={nodes}
        messages={messages}
        onNode={(node, event) => viewer.openNodeMenu(node, event)}
      />
      {activeBands.length > 0 && (
        <figcaption>{activeBands.map(({ label }) => label).join('; ')}</figcaption>
      )}
    </figure>
  )
}
