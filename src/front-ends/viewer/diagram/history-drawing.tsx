import type { JSX } from 'preact'
import type { DrawnCycle, DrawnLinearization } from '../../../simulator/checkers/history-diagram.ts'
import { computeLinearizationPoints } from '../model/linearization-points.ts'
import { type Scene, timeToX } from './scene.ts'

/** Draws a linearization as a line through the operations. */
export function LinearizationLine({
  scene,
  linearization,
}: {
  scene: Scene
  linearization: DrawnLinearization
}): JSX.Element {
  const { run, lanes } = scene
  const points = computeLinearizationPoints(
    linearization,
    run.recording.history,
    run.timeline.end,
  ).flatMap((point) => {
    const operation = run.operations[point.operationIndex]
    return operation ? [{ ...point, x: timeToX(scene, point.at), y: lanes.y[operation.node]! }] : []
  })
  // The operation that cannot be linearized, if any.
  const stuck = linearization.stuck && run.operations[linearization.stuck.place]
  return (
    <>
      <polyline class="thread" points={points.map(({ x, y }) => `${x},${y}`).join(' ')} />
      {points.map(({ operationIndex, x, y, text }, index) => (
        <g key={operationIndex} class="point">
          <circle cx={x} cy={y} r="6.5" />
          <text x={x} y={y + 3} text-anchor="middle">
            {index + 1}
          </text>
          <title>{text}</title>
        </g>
      ))}
      {stuck && (
        <rect
          class="stuck"
          x={timeToX(scene, stuck.from) - 3}
          y={lanes.y[stuck.node]! - 7}
          width={Math.max(6, timeToX(scene, stuck.to) - timeToX(scene, stuck.from) + 6)}
          height="14"
          rx="7"
        />
      )}
    </>
  )
}

/** Draws a dependency cycle as arrows between the operations. */
export function Cycle({ scene, cycle }: { scene: Scene; cycle: DrawnCycle }): JSX.Element {
  const { run, lanes } = scene
  const positions = cycle.operations.map((index) => {
    const operation = run.operations[index]
    if (!operation) return { x: 0, y: 0 }
    return {
      x: (timeToX(scene, operation.from) + timeToX(scene, operation.to)) / 2,
      y: lanes.y[operation.node]!,
    }
  })
  return (
    <>
      <defs>
        <marker
          id="cycle-head"
          viewBox="0 0 8 8"
          refX="7"
          refY="4"
          markerWidth="7"
          markerHeight="7"
          orient="auto"
        >
          <path d="M0 0 L8 4 L0 8 Z" />
        </marker>
      </defs>
      {cycle.dependencies.map(({ kind, from, to }) => {
        const a = positions[from]!
        const b = positions[to]!
        const bend = (b.x - a.x) * 0.12 + 24
        const middleX = (a.x + b.x) / 2
        const middleY = (a.y + b.y) / 2 - bend
        return (
          <g key={`${from} ${to}`} class="dependency">
            <path
              d={`M${a.x} ${a.y} Q${middleX} ${middleY} ${b.x} ${b.y}`}
              marker-end="url(#cycle-head)"
            />
            <text
              x={(a.x + 2 * middleX + b.x) / 4}
              y={(a.y + 2 * middleY + b.y) / 4 - 4}
              text-anchor="middle"
            >
              {kind}
            </text>
          </g>
        )
      })}
    </>
  )
}
