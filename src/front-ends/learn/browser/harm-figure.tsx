import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { Diagram } from '../../../failures/diagram/diagram.ts'
import { formatRoundedTime } from '../../../failures/explain/event-text.ts'
import { ClusterDrawing } from '../../viewer/cluster/cluster-drawing.tsx'
import type { ClusterFrame } from '../exercises/cluster-frames.ts'
import { SpaceTimeDiagram } from './space-time-diagram.tsx'

interface HarmFigureProps {
  readonly diagram: Diagram
  readonly frames: readonly ClusterFrame[]
}

/** A run of the student's code, as a cluster and as a diagram. It opens at the end, on the harm. */
export function HarmFigure({ diagram, frames }: HarmFigureProps): JSX.Element {
  const last = frames.length - 1
  const [position, setPosition] = useState(last)
  const frame = frames[position]!
  const time = formatRoundedTime(frame.at)
  const isCut = (id: string) =>
    diagram.outages.some(
      ({ kind, node, start, end }) =>
        kind === 'cut' &&
        node === id &&
        start.event <= frame.event &&
        frame.event < (end?.event ?? Infinity),
    )
  return (
    <div class="harm" aria-live="off">
      <figure class="cluster-ring">
        <ClusterDrawing
          label={`The cluster at ${time}`}
          size={[360, 260]}
          nodes={frame.nodes.map((node) => ({ ...node, isInMinority: isCut(node.id) }))}
          messages={listMessagesInFlight(diagram, frame)}
        />
      </figure>
      <StateTable frames={frames} position={position} />
      <div class="harm-controls">
        <button
          type="button"
          aria-disabled={position === 0}
          onClick={() => setPosition(Math.max(0, position - 1))}
        >
          Back
        </button>
        <button type="button" onClick={() => setPosition(position === last ? 0 : position + 1)}>
          {position === last ? 'Rewind' : 'Next'}
        </button>
        <input
          type="range"
          aria-label="Step"
          max={last}
          value={position}
          onInput={({ currentTarget }) => setPosition(currentTarget.valueAsNumber)}
        />
        <output>{time}</output>
      </div>
      <SpaceTimeDiagram diagram={diagram} selectedEvent={frame.event} />
    </div>
  )
}

function listMessagesInFlight({ messages }: Diagram, { event, nodes }: ClusterFrame) {
  const ids = nodes.map(({ id }) => id)
  return messages.flatMap(({ from, to, sent, ended, label, isLost, isFault }, index) => {
    const end = ended?.event ?? Infinity
    // A lost message stays for the frame of its loss.
    if (from === to || event < sent.event || event >= end + Number(isLost)) return []
    return {
      key: String(index),
      from: ids.indexOf(from),
      to: ids.indexOf(to),
      progress: 0.25 + (0.5 * (event - sent.event)) / (end - sent.event),
      label: label.split(' {')[0]!,
      hue: isFault ? 'red' : 'blue',
      isLost: event === end,
    }
  })
}

/** The fields that change during the run. Those of the latest step are marked. */
function StateTable({ frames, position }: Pick<HarmFigureProps, 'frames'> & { position: number }) {
  const rows = frames[position]!.nodes.map(({ id, fields }, node) => {
    const differs = (frame: ClusterFrame | undefined, name: string) =>
      frame !== undefined && frame.nodes[node]!.fields[name] !== fields[name]
    const names = Object.keys(fields).filter((name) => frames.some((frame) => differs(frame, name)))
    return (
      names.length > 0 && (
        <tr key={id}>
          <th scope="row">{id}</th>
          <td>
            {names.map((name) => (
              <span key={name}>
                <small>{name}</small>{' '}
                {differs(frames[position - 1], name) ? <mark>{fields[name]}</mark> : fields[name]}
              </span>
            ))}
          </td>
        </tr>
      )
    )
  })
  return (
    <table aria-label="States">
      <tbody>{rows}</tbody>
    </table>
  )
}
