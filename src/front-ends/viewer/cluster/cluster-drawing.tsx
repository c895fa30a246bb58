import type { ComponentChildren, JSX } from 'preact'
import type { NodeStatus } from '../../../simulator/trace/node-status.ts'
import { getEpochHue } from '../model/hues.ts'

interface DrawnNode {
  readonly id: string
  readonly client: boolean
  readonly status: NodeStatus | null
  readonly isDown: boolean
  readonly isPaused: boolean
  readonly isSelected?: boolean
  /** @defaultValue that of its epoch */
  readonly hue?: number | string | undefined
  /** Whether a partition leaves it on the smaller side. */
  readonly isInMinority?: boolean
  /** Drawn on the node, with the origin at its centre. */
  readonly decoration?: ComponentChildren
}

interface DrawnMessage {
  readonly key: string
  /** Node indexes. */
  readonly from: number
  readonly to: number
  /** From 0 to 1. */
  readonly progress: number
  readonly label: string
  readonly hue: number | string
  readonly decoration?: ComponentChildren
  readonly isLost: boolean
}

interface DrawingProps {
  readonly label: string
  /** In SVG units. */
  readonly size: readonly [width: number, height: number]
  readonly nodes: readonly DrawnNode[]
  readonly messages: readonly DrawnMessage[]
  readonly positions?: readonly NodePosition[]
  /** The background. */
  readonly children?: ComponentChildren
  readonly onNode?: (node: number, event: UIEvent) => void
  readonly onMessage?: (message: number, event: UIEvent) => void
}

/** Draws the servers on a ring, the clients to its left and the messages between them. */
export function ClusterDrawing(props: DrawingProps): JSX.Element {
  const { label, size, nodes, messages, children, onNode, onMessage } = props
  const positions = props.positions ?? layOutNodes(nodes, ...size)
  const getLine = (from: number, to: number) => {
    const a = positions[from]!
    const b = positions[to]!
    return { x1: a.x, y1: a.y, x2: b.x, y2: b.y }
  }
  return (
    <svg viewBox={`0 0 ${size.join(' ')}`} aria-label={label}>
      {children}
      {messages.map(({ key, from, to, hue, isLost }) => (
        <line
          key={key}
          class={`link ${isLost ? 'lost' : ''}`}
          stroke={`var(--hue-${hue})`}
          {...getLine(from, to)}
        />
      ))}
      {nodes.map((node, index) => (
        <Member
          key={node.id}
          node={node}
          {...positions[index]!}
          open={onNode && ((event) => onNode(index, event))}
        />
      ))}
      {layOutMessages(messages, positions, size[0]).map(({ x, y, offset }, index) => {
        const { key, label, from, to, hue, isLost, decoration } = messages[index]!
        const name = `${label} from ${nodes[from]!.id} to ${nodes[to]!.id}`
        // A moving target may be gone before a click completes.
        const open = (event: UIEvent) => onMessage?.(index, event)
        const button = onMessage &&
          !isLost && { ...asButton(open), 'aria-label': name, onPointerDown: open }
        return (
          <g
            key={key}
            class={`message ${isLost ? 'lost' : ''}`}
            transform={`translate(${x} ${y})`}
            {...button}
          >
            <circle r="6" fill={`var(--hue-${hue})`} />
            {decoration}
            {button && <circle r="14" class="target" />}
            {offset && (
              <text x={offset.x} y={offset.y + 4} text-anchor="middle">
                {label}
              </text>
            )}
          </g>
        )
      })}
    </svg>
  )
}

function asButton(open: (event: UIEvent) => void) {
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key !== 'Enter') return
    event.preventDefault()
    open(event)
  }
  return { role: 'button', tabindex: 0, onKeyDown } as const
}

function Member(
  props: NodePosition & { node: DrawnNode; open: ((event: UIEvent) => void) | undefined },
) {
  const { x, y, radius, isCaptionAbove, open } = props
  const { id, client, status, isDown, isPaused, isSelected, isInMinority, decoration } = props.node
  const colour = `var(--hue-${props.node.hue ?? getEpochHue(status?.epoch ?? '')})`
  const isFilled = status?.isEmphasized && !isDown
  const fitsInside = !client && id.length <= radius / 5
  const role = status && [status.role, status.epoch].filter(Boolean).join(' · ')
  const caption = isDown ? 'down' : isPaused ? 'paused' : role
  // A long name is condensed, and one at the left edge is moved inwards.
  const isNameLong = id.length > nameLengthMax
  const nameWidth = Math.min(id.length, nameLengthMax) * characterWidth
  const arm = radius * 0.7
  const lineHeight = 14
  const lines = Number(!fitsInside) + Number(Boolean(caption))
  const top = isCaptionAbove ? -radius - 12 - (lines - 1) * lineHeight : radius + 20
  return (
    <g
      class={`member ${client ? 'client' : ''} ${isDown ? 'down' : ''}`}
      transform={`translate(${x} ${y})`}
      data-node={id}
      data-role={caption}
      {...(open && { ...asButton(open), onClick: open })}
    >
      {isInMinority && <circle class="side" r={radius + 9} />}
      <circle
        r={radius}
        fill={isFilled ? colour : 'var(--surface)'}
        stroke={isSelected ? 'var(--accent)' : colour}
        stroke-width={isSelected ? 4 : 2.5}
      />
      {decoration}
      {isDown && (
        <path class="cross" d={`M${-arm} ${-arm} L${arm} ${arm} M${arm} ${-arm} L${-arm} ${arm}`} />
      )}
      {isPaused && (
        <path
          class="paused"
          d="M-3 -5 V5 M3 -5 V5"
          transform={`translate(0 ${fitsInside ? -0.6 * radius : 0})`}
        />
      )}
      <text
        class={`id ${isFilled && fitsInside ? 'on-colour' : ''}`}
        x={Math.max(0, nameWidth / 2 - x)}
        y={fitsInside ? 5 : top}
        {...(isNameLong && { textLength: nameWidth, lengthAdjust: 'spacingAndGlyphs' })}
      >
        {id}
      </text>
      <text class="role" y={fitsInside ? top : top + lineHeight}>
        {caption}
      </text>
    </g>
  )
}

/** About the size of a character of a message's label, in SVG units. */
const [characterWidth, characterHeight] = [7, 13]

/** In characters. */
const nameLengthMax = 16

/** About the width of a node's caption, and the distance of its middle from the rim. */
const [captionWidth, captionGap] = [96, 16]

/**
 * Positions messages between the rims of their nodes, and labels those that have room: a label
 * covers neither another message or label nor a node or its caption, so each can be clicked.
 */
function layOutMessages(
  messages: readonly DrawnMessage[],
  positions: readonly NodePosition[],
  right: number,
) {
  const texts = positions.flatMap(({ x, y, radius, isCaptionAbove }) => [
    ...[-0.6, 0, 0.6].map((share) => ({ middle: x, y: y + share * radius, width: 1.6 * radius })),
    { middle: x, y: y + (isCaptionAbove ? -1 : 1) * (radius + captionGap), width: captionWidth },
  ])
  const dots = messages.map(({ from, to, progress, label }) => {
    const a = positions[from]!
    const b = positions[to]!
    const length = Math.hypot(b.x - a.x, b.y - a.y) || 1
    const along = (a.radius + progress * (length - a.radius - b.radius)) / length
    const x = a.x + (b.x - a.x) * along
    const y = a.y + (b.y - a.y) * along
    texts.push({ middle: x, y, width: characterHeight })
    return {
      x,
      y,
      width: label.length * characterWidth,
      away: (along < 0.5 ? a : b).x > x ? -1 : 1,
    }
  })
  return dots.map(({ x, y, width, away }) => {
    const beside = away * (width / 2 + 13)
    const centred = Math.max(width / 2 - x, Math.min(0, right - width / 2 - x))
    // The side that is away from the nearest node comes first.
    const offset = [
      { x: beside, y: 0 },
      { x: -beside, y: 0 },
      { x: centred, y: -17 },
      { x: centred, y: 17 },
    ].find(
      (shift) =>
        Math.abs(x + shift.x - right / 2) < (right - width) / 2 + 1 &&
        texts.every(
          (other) =>
            Math.abs(other.middle - x - shift.x) > (other.width + width) / 2 ||
            Math.abs(other.y - y - shift.y) > characterHeight,
        ),
    )
    if (offset) texts.push({ middle: x + offset.x, y: y + offset.y, width })
    return { x, y, offset }
  })
}

/** A node's circle in the cluster drawing, in SVG units. */
export interface NodePosition {
  readonly x: number
  readonly y: number
  readonly radius: number
  /** Captions face away from the ring's centre, where the messages are. */
  readonly isCaptionAbove: boolean
}

/** More servers stand in a grid, where their names have room. */
const [ringSizeMax, gridColumns] = [12, 4]

/** Servers on a ring, the first at the top; clients in a column to its left. */
export function layOutNodes(
  nodes: readonly Pick<DrawnNode, 'client'>[],
  width: number,
  height: number,
): NodePosition[] {
  const servers = nodes.filter(({ client }) => !client)
  const clients = nodes.filter(({ client }) => client)
  const left = clients.length > 0 ? 64 : 0
  const radius = Math.min(height / 13, Math.max(11, 170 / Math.max(servers.length, 1)))
  const halfWidth = (width - left) / 2
  const halfHeight = height / 2
  const scale = servers.length === 1 ? 0 : 1
  return nodes.map((node) => {
    if (node.client) {
      const spacing = height / clients.length
      const y = spacing * (clients.indexOf(node) + 0.5) - 8
      return { x: left / 2, y, radius: Math.min(14, spacing / 5), isCaptionAbove: false }
    }
    if (servers.length > ringSizeMax) {
      const index = servers.indexOf(node)
      const x = left + (((index % gridColumns) + 0.5) * (width - left)) / gridColumns
      const y = (Math.floor(index / gridColumns) * height) / Math.ceil(servers.length / gridColumns)
      return { x, y: y + radius + 3, radius, isCaptionAbove: false }
    }
    const angle = (2 * Math.PI * servers.indexOf(node)) / servers.length - Math.PI / 2
    return {
      x: left + halfWidth + scale * (halfWidth - radius - 32) * Math.cos(angle),
      y: halfHeight + scale * (halfHeight - radius - 40) * Math.sin(angle),
      radius,
      isCaptionAbove: Math.sin(angle) < -0.1,
    }
  })
}
