import type { RecordedNode } from '../../explore/recording/recording.ts'
import { formatTime } from '../../simulator/kernel/time.ts'
import { formatMessageLabel } from '../../simulator/trace/message-text.ts'
import { getMinority } from '../model/fault-bands.ts'
import type { Flight } from '../model/flights.ts'
import { getEpochHue } from '../model/hues.ts'
import { findMarkAt } from '../model/lane-marks.ts'
import { useViewer } from '../viewer-context.ts'

/** In SVG units. */
const [width, height] = [360, 300]

/**
 * Draws the servers on a ring, the clients below it and the messages in flight. A flight is one
 * copy of a message, from sending to delivery or loss.
 */
export function ClusterRing() {
  const viewer = useViewer()
  const { recording, flightIndex, timeline, bands } = viewer.run.value
  const { nodes } = recording
  const now = viewer.playhead.value
  const states = viewer.nodeStates.value
  // A mark is a node's role from some time on.
  const marks = viewer.colours.marks.value.get(viewer.run.value)
  const positions = layOutNodes(nodes, width, height)
  const getColour = (flight: Flight) =>
    `var(--hue-${viewer.colours.hues.value.getFlightHue(flight)})`
  // A band is the interval of a fault; a `cut` is a partition.
  const activeBands = bands.filter(({ from, to }) => from <= now && to > now)
  const minorities = activeBands.filter(({ kind }) => kind === 'cut').map(getMinority)
  const selectedNode = timeline.entryNodes[viewer.cursor.value]
  const inFlight = flightIndex
    .at(now)
    .filter(({ message }) => !viewer.display.hiddenTypes.value.has(message.type))
  const drawn = layOutMessages(inFlight, positions, now)
  return (
    <figure class="cluster-ring">
      <svg
        viewBox={`0 0 ${width} ${height}`}
        role="img"
        aria-label={`The cluster at ${formatTime(now)}`}
      >
        {inFlight.map((flight, index) => {
          const [a, b] = [positions[flight.from]!, positions[flight.to]!]
          return (
            <line
              key={`link ${flight.sent} ${index}`}
              class={`link ${flight.status}`}
              x1={a.x}
              y1={a.y}
              x2={b.x}
              y2={b.y}
              stroke={getColour(flight)}
            />
          )
        })}
        {nodes.map(({ id, client }, node) => {
          const { x, y, radius } = positions[node]!
          const mark = marks ? findMarkAt(marks[node]!, now) : null
          const state = states?.[node]
          const colour = `var(--hue-${getEpochHue(mark?.epoch ?? '')})`
          return (
            // biome-ignore lint/a11y/noStaticElementInteractions: the lane name buttons offer the same action by keyboard
            <g
              key={id}
              class={`member ${client ? 'client' : ''} ${state?.up === false ? 'down' : ''}`}
              onClick={(event) => viewer.openNodeMenu(node, event)}
            >
              {minorities.some((minority) => minority.has(node)) && (
                <circle class="side" cx={x} cy={y} r={radius + 9} />
              )}
              <circle
                cx={x}
                cy={y}
                r={radius}
                fill={mark?.isEmphasized ? colour : 'var(--surface)'}
                stroke={node === selectedNode ? 'var(--accent)' : colour}
                stroke-width={node === selectedNode ? 4 : 2.5}
              />
              {state?.up === false && (
                <path
                  class="cross"
                  d={`M${x - radius * 0.7} ${y - radius * 0.7} L${x + radius * 0.7} ${y + radius * 0.7} M${x + radius * 0.7} ${y - radius * 0.7} L${x - radius * 0.7} ${y + radius * 0.7}`}
                />
              )}
              {state?.paused && (
                <path
                  class="paused"
                  d={`M${x - 5} ${y - 9} V${y + 9} M${x + 5} ${y - 9} V${y + 9}`}
                />
              )}
              <text
                class={`id ${mark?.isEmphasized && id.length <= 5 ? 'on-colour' : ''}`}
                x={x}
                y={id.length > 5 ? y + radius + 12 : y + 4}
                text-anchor="middle"
              >
                {id.length > 14 ? `${id.slice(0, 13)}…` : id}
              </text>
              {mark && (
                <text
                  class="role"
                  x={x}
                  y={y + radius + (id.length > 5 ? 24 : 13)}
                  text-anchor="middle"
                >
                  {mark.epoch === '' ? mark.role : `${mark.role} · ${mark.epoch}`}
                </text>
              )}
            </g>
          )
        })}
        {drawn.map(({ flight, x, y, hasLabel, isLeft }, index) => (
          <g key={`message ${flight.sent} ${index}`} class={`message ${flight.status}`}>
            <circle cx={x} cy={y} r="5" fill={getColour(flight)} />
            {hasLabel && (
              <text x={isLeft ? x - 8 : x + 8} y={y + 3} text-anchor={isLeft ? 'end' : 'start'}>
                {formatMessageLabel(flight.message)}
              </text>
            )}
          </g>
        ))}
      </svg>
      {activeBands.length > 0 && (
        <figcaption>{activeBands.map(({ label }) => label).join('; ')}</figcaption>
      )}
    </figure>
  )
}

interface DrawnMessage {
  readonly flight: Flight
  readonly x: number
  readonly y: number
  /** Whether there is room for the message type. */
  readonly hasLabel: boolean
  /** Whether the label goes on the left, away from the nearest node. */
  readonly isLeft: boolean
}

/** Positions messages between the rims of their nodes, so that none covers a node's name. */
function layOutMessages(
  flights: readonly Flight[],
  positions: readonly NodePosition[],
  now: number,
): DrawnMessage[] {
  const drawn: DrawnMessage[] = []
  for (const flight of flights) {
    const [a, b] = [positions[flight.from]!, positions[flight.to]!]
    const progress = Math.min(1, (now - flight.sentAt) / Math.max(1, flight.due - flight.sentAt))
    const length = Math.hypot(b.x - a.x, b.y - a.y) || 1
    const along = (a.radius + progress * (length - a.radius - b.radius)) / length
    const [x, y] = [a.x + (b.x - a.x) * along, a.y + (b.y - a.y) * along]
    const hasLabel = !drawn.some(
      (other) => other.hasLabel && Math.abs(other.x - x) < 80 && Math.abs(other.y - y) < 12,
    )
    drawn.push({ flight, x, y, hasLabel, isLeft: (along < 0.5 ? a : b).x > x })
  }
  return drawn
}

/** A node's circle in the cluster drawing, in SVG units. */
interface NodePosition {
  readonly x: number
  readonly y: number
  readonly radius: number
}

/** Servers on a ring, the first at the top; clients in a row below. */
function layOutNodes(
  nodes: readonly RecordedNode[],
  width: number,
  height: number,
): NodePosition[] {
  const servers = nodes.filter(({ client }) => !client)
  const clients = nodes.filter(({ client }) => client)
  const ringHeight = clients.length > 0 ? height - 62 : height
  const [centreX, centreY] = [width / 2, ringHeight / 2 - 2]
  const radius = Math.min(26, Math.max(11, 150 / Math.max(servers.length, 1)))
  const ringRadius = servers.length === 1 ? 0 : Math.min(centreX - 50, centreY - radius - 14)
  return nodes.map((node) => {
    if (node.client) {
      const index = clients.indexOf(node)
      return { x: (width * (index + 0.5)) / clients.length, y: height - 32, radius: 14 }
    }
    const angle = (2 * Math.PI * servers.indexOf(node)) / servers.length - Math.PI / 2
    return {
      x: centreX + ringRadius * 1.25 * Math.cos(angle),
      y: centreY + ringRadius * Math.sin(angle),
      radius,
    }
  })
}
