// What the playground draws on and behind the nodes and messages of the cluster drawing.

import type { JSX } from 'preact'
import type { NodePosition } from '../cluster/cluster-drawing.tsx'
import type { Hue, NodeAppearance } from './protocols/protocol-drawing.ts'
import { countServers, type StageLayout, type StageNode } from './stage-layout.ts'

const crossPath = 'M-4 -4 L4 4 M4 -4 L-4 4'
const tickPath = 'M-4 0 L-1 3.5 L4.5 -3.5'
const padlockPath = 'M-5 -4 v-4 a5 5 0 0 1 10 0 v4 M-8 -4 h16 v13 h-16 z'
const arrowheadPath = 'M2 -5 L14 0 L2 5 z'
const sideGap = 10

interface NodeMarksProps {
  readonly appearance: NodeAppearance
  readonly radius: number
  /** The part of its next timer's delay that is left, from 0 to 1. */
  readonly timeLeft: number | undefined
  readonly isHighlighted: boolean
}

export function NodeMarks({
  appearance,
  radius,
  timeLeft,
  isHighlighted,
}: NodeMarksProps): JSX.Element {
  const { votes = [], detail, isLocked } = appearance
  const spacing = (1.45 * radius) / Math.max(4, votes.length)
  return (
    <>
      {isHighlighted && <circle class="highlight" r={radius + 6} />}
      {timeLeft !== undefined && (
        <circle class="timer" r={radius + 5} pathLength="1" stroke-dasharray={`${timeLeft} 1`} />
      )}
      {votes.map((isGranted, index) => (
        <circle
          key={index}
          class={`vote ${isGranted ? 'granted' : ''}`}
          cx={(index - (votes.length - 1) / 2) * spacing}
          cy={-radius / 2}
          r={0.38 * spacing}
        />
      ))}
      {detail && (
        <text class="detail" y="20">
          {detail}
        </text>
      )}
      {isLocked && (
        <path
          class="lock"
          d={padlockPath}
          transform={`translate(${0.85 * radius} ${0.7 * radius})`}
        />
      )}
    </>
  )
}

/** Shows where a message is going while the clock stands still. */
export function DirectionMark({
  from,
  to,
  hue,
}: {
  from: NodePosition
  to: NodePosition
  hue: Hue
}): JSX.Element {
  const degrees = (Math.atan2(to.y - from.y, to.x - from.x) * 180) / Math.PI
  return <path d={arrowheadPath} fill={`var(--hue-${hue})`} transform={`rotate(${degrees})`} />
}

export function OutcomeMark({ isGranted, hue }: { isGranted: boolean; hue: Hue }): JSX.Element {
  return (
    <g class={`outcome ${isGranted ? 'granted' : 'refused'}`}>
      <circle r="9" fill={`var(--hue-${hue})`} />
      <path d={isGranted ? tickPath : crossPath} />
    </g>
  )
}

/** The sides of a partition, and other cut links with a cross near the node that cannot send. */
export function NetworkMarks({
  nodes,
  layout,
  height,
}: {
  nodes: readonly StageNode[]
  layout: StageLayout
  height: number
}): JSX.Element {
  const getPosition = (id: string) => layout.positions[nodes.findIndex((node) => node.id === id)]!
  return (
    <>
      {layout.sides.map(({ nodes: side, left, width }) => (
        <g key={left} class="partition-side">
          <title>{side.map(({ id }) => id).join(' ')}</title>
          <rect x={left + sideGap / 2} y="1" width={width - sideGap} height={height - 2} rx="14" />
          {countServers(side) > 0 && (
            <text class="note" x={left + width / 2} y="17">
              {countServers(side)} of {countServers(nodes)}
            </text>
          )}
        </g>
      ))}
      {layout.cuts.map(([from, to]) => {
        const [a, b] = [getPosition(from), getPosition(to)]
        return (
          <g key={`${from} ${to}`} class="cut">
            <line x1={a.x} y1={a.y} x2={b.x} y2={b.y} />
            <path
              d={crossPath}
              transform={`translate(${(2 * a.x + b.x) / 3} ${(2 * a.y + b.y) / 3})`}
            />
          </g>
        )
      })}
    </>
  )
}
