import type { JSX } from 'preact'
import type { DrawnCycle } from '../../../simulator/checkers/history-diagram.ts'
import { Button } from '../controls/button.tsx'
import { CitationMark } from '../failure/citation-mark.tsx'
import { describeOperation } from '../model/operations.ts'
import { useViewer } from '../viewer-context.ts'

/** In SVG units. */
const [width, height, radius] = [360, 230, 80]

/** Draws a dependency cycle of transactions, with each edge labelled by its kind. */
export function CycleGraph({ cycle }: { cycle: DrawnCycle }): JSX.Element {
  const viewer = useViewer()
  const { operations } = viewer.run.value
  const count = cycle.operations.length
  const getPosition = (index: number) => {
    const angle = (2 * Math.PI * index) / count - Math.PI / 2
    return {
      x: width / 2 + radius * 1.4 * Math.cos(angle),
      y: height / 2 + radius * Math.sin(angle),
    }
  }
  return (
    <figure class="cycle-graph">
      <svg viewBox={`0 0 ${width} ${height}`} role="img" aria-label={`A cycle: ${cycle.name}`}>
        <defs>
          <marker
            id="edge-head"
            viewBox="0 0 8 8"
            refX="7"
            refY="4"
            markerWidth="8"
            markerHeight="8"
            orient="auto"
          >
            <path d="M0 0 L8 4 L0 8 Z" />
          </marker>
        </defs>
        {cycle.dependencies.map(({ kind, from, to, because }) => {
          const a = getPosition(from)
          const b = getPosition(to)
          const length = Math.hypot(b.x - a.x, b.y - a.y) || 1
          const dx = (b.x - a.x) / length
          const dy = (b.y - a.y) / length
          const bendX = (a.x + b.x) / 2 + dy * 22
          const bendY = (a.y + b.y) / 2 - dx * 22
          return (
            <g key={`${from} ${to}`} class="edge">
              <title>{because}</title>
              <path
                d={`M${a.x + dx * 20} ${a.y + dy * 20} Q${bendX} ${bendY} ${b.x - dx * 22} ${b.y - dy * 22}`}
                marker-end="url(#edge-head)"
              />
              <text x={bendX + dy * 8} y={bendY - dx * 8 + 4} text-anchor="middle">
                {kind}
              </text>
            </g>
          )
        })}
        {cycle.operations.map((operationIndex, index) => {
          const { x, y } = getPosition(index)
          return (
            <g key={operationIndex} class="transaction">
              <circle cx={x} cy={y} r="17" />
              <text x={x} y={y + 4} text-anchor="middle">
                T{index + 1}
              </text>
            </g>
          )
        })}
      </svg>
      <ol class="story">
        {cycle.operations.map((operationIndex, index) => {
          // Its `invoked` is the index of the invocation event.
          const shown = operations[operationIndex]
          return (
            shown && (
              <li key={operationIndex}>
                <Button
                  class={shown.isCited ? 'is-cited' : ''}
                  onClick={() => viewer.select(shown.invoked)}
                >
                  {shown.isCited && <CitationMark />} <b>T{index + 1}</b> {shown.operation.process}:{' '}
                  {describeOperation(shown.operation)}
                </Button>
              </li>
            )
          )
        })}
      </ol>
    </figure>
  )
}
