import { formatTime } from '../../kernel/time.ts'
import { minorityOf } from '../model/bands.ts'
import { hueOfEpoch } from '../model/hues.ts'
import { markAt } from '../model/marks.ts'
import type { Flight } from '../model/messages.ts'
import { useStudio } from '../studio-context.ts'
import { type Place, placesOf } from './places.ts'

const [width, height] = [360, 300]

/** The nodes on a ring, their clients around it, and the messages that are on their way between them. */
export function ClusterRing() {
  const studio = useStudio()
  const { recording, flightIndex, timeline, bands } = studio.run.value
  const { nodes } = recording
  const now = studio.playhead.value
  const moment = studio.moment.value
  const marks = studio.colours.marks.value.get(studio.run.value)
  const places = placesOf(nodes, width, height)
  const colourOf = (flight: Flight) => `var(--hue-${studio.colours.hues.value.ofFlight(flight)})`
  const current = bands.filter(({ from, to }) => from <= now && to > now)
  const cut = current.filter(({ kind }) => kind === 'cut').map(minorityOf)
  const here = timeline.nodeOf[studio.cursor.value]
  const airborne = flightIndex
    .at(now)
    .filter(({ message }) => !studio.display.hiddenTypes.value.has(message.type))
  const drawn = onTheirWay(airborne, places, now)
  return (
    <figure class="cluster-ring">
      <svg viewBox={`0 0 ${width} ${height}`} role="img" aria-label={`The cluster at ${formatTime(now)}`}>
        {airborne.map((flight, index) => {
          const [a, b] = [places[flight.from]!, places[flight.to]!]
          return (
            <line
              key={`link ${flight.sent} ${index}`}
              class={`link ${flight.fate}`}
              x1={a.x}
              y1={a.y}
              x2={b.x}
              y2={b.y}
              stroke={colourOf(flight)}
            />
          )
        })}
        {nodes.map(({ id, client }, node) => {
          const { x, y, radius } = places[node]!
          const mark = marks ? markAt(marks[node]!, now) : null
          const state = moment?.[node]
          const colour = `var(--hue-${hueOfEpoch(mark?.epoch ?? '')})`
          return (
            // biome-ignore lint/a11y/noStaticElementInteractions: the nodes' names beside their lanes do the same by keyboard
            <g
              key={id}
              class={`member ${client ? 'client' : ''} ${state?.up === false ? 'down' : ''}`}
              onClick={(event) => studio.pointAtNode(node, event)}
            >
              {cut.some((minority) => minority.has(node)) && (
                <circle class="side" cx={x} cy={y} r={radius + 9} />
              )}
              <circle
                cx={x}
                cy={y}
                r={radius}
                fill={mark?.strong ? colour : 'var(--surface)'}
                stroke={node === here ? 'var(--accent)' : colour}
                stroke-width={node === here ? 4 : 2.5}
              />
              {state?.up === false && (
                <path
                  class="cross"
                  d={`M${x - radius * 0.7} ${y - radius * 0.7} L${x + radius * 0.7} ${y + radius * 0.7} M${x + radius * 0.7} ${y - radius * 0.7} L${x - radius * 0.7} ${y + radius * 0.7}`}
                />
              )}
              {state?.paused && (
                <path class="paused" d={`M${x - 5} ${y - 9} V${y + 9} M${x + 5} ${y - 9} V${y + 9}`} />
              )}
              <text
                class={`id ${mark?.strong && id.length <= 5 ? 'on-colour' : ''}`}
                x={x}
                y={id.length > 5 ? y + radius + 12 : y + 4}
                text-anchor="middle"
              >
                {id.length > 14 ? `${id.slice(0, 13)}…` : id}
              </text>
              {mark && (
                <text class="role" x={x} y={y + radius + (id.length > 5 ? 24 : 13)} text-anchor="middle">
                  {mark.epoch === '' ? mark.role : `${mark.role} · ${mark.epoch}`}
                </text>
              )}
            </g>
          )
        })}
        {drawn.map(({ flight, x, y, isNamed, isLeft }, index) => (
          <g key={`message ${flight.sent} ${index}`} class={`message ${flight.fate}`}>
            <circle cx={x} cy={y} r="5" fill={colourOf(flight)} />
            {isNamed && (
              <text x={isLeft ? x - 8 : x + 8} y={y + 3} text-anchor={isLeft ? 'end' : 'start'}>
                {flight.message.type}
              </text>
            )}
          </g>
        ))}
      </svg>
      {current.length > 0 && <figcaption>{current.map(({ label }) => label).join('; ')}</figcaption>}
    </figure>
  )
}

interface DrawnMessage {
  readonly flight: Flight
  readonly x: number
  readonly y: number
  /** Whether there is room for its name. */
  readonly isNamed: boolean
  /** Whether the name stands to the left, off the node that is near. */
  readonly isLeft: boolean
}

/** Where messages are between their nodes: from rim to rim, so that none hides a node's name. */
function onTheirWay(flights: readonly Flight[], places: readonly Place[], now: number): DrawnMessage[] {
  const drawn: DrawnMessage[] = []
  for (const flight of flights) {
    const [a, b] = [places[flight.from]!, places[flight.to]!]
    const share = Math.min(1, (now - flight.sentAt) / Math.max(1, flight.due - flight.sentAt))
    const length = Math.hypot(b.x - a.x, b.y - a.y) || 1
    const along = (a.radius + share * (length - a.radius - b.radius)) / length
    const [x, y] = [a.x + (b.x - a.x) * along, a.y + (b.y - a.y) * along]
    const isNamed = !drawn.some(
      (other) => other.isNamed && Math.abs(other.x - x) < 80 && Math.abs(other.y - y) < 12,
    )
    drawn.push({ flight, x, y, isNamed, isLeft: (along < 0.5 ? a : b).x > x })
  }
  return drawn
}
