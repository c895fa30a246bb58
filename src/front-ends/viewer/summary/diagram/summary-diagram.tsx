import { type ReadonlySignal, useComputed, useSignal, useSignalEffect } from '@preact/signals'
import type { ComponentChildren, JSX, RefObject } from 'preact'
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import type { FailureSummary } from '../../../../failures/explain/summary/summary-text.ts'
import { scrollable } from '../../controls/scrollable.ts'
import { useColours } from '../../diagram/colours.ts'
import { measureLaneNames } from '../../diagram/lane-names.tsx'
import type { Scene } from '../../diagram/scene.ts'
import { StepMarkers } from '../../diagram/step-markers.tsx'
import { useViewer } from '../../viewer-context.ts'
import { selectContents } from './contents.ts'
import { type Layout, layOutSummary } from './layout.ts'
import { paintSummary } from './paint.ts'
import { findStepAt, placeMarkers, type StepLabel } from './selection.ts'

type Frame = RefObject<HTMLDivElement | null>
type Size = Readonly<Record<'width' | 'height', number>>

/** A run up to this size is drawn larger. */
const smallRun = { steps: 12, nodes: 4 }
const smallRunZoom = 1.2

/** The whole explained run, drawn like the trace, with the steps of the summary. */
export function SummaryDiagram({ summary }: { summary: FailureSummary }): JSX.Element {
  const viewer = useViewer()
  const { nodes } = viewer.runs.explained!.recording
  const frame = useRef<HTMLDivElement>(null)
  const canvas = useRef<HTMLCanvasElement>(null)
  const size = useSize(frame)
  const layout = useLayout(summary, frame, size)
  const labels = useRef<readonly StepLabel[]>([])
  useSignalEffect(() => {
    if (layout.value !== null) labels.current = paintSummary(canvas.current!, layout.value)
  })
  const selected = viewer.selectedSummaryStep
  // On a narrow screen, the diagram scrolls sideways, and follows the selection.
  useSignalEffect(() => {
    const point = layout.value?.points[selected.value]
    if (point === undefined) return
    const section = frame.current!.parentElement!
    section.scrollLeft = point.x * layout.value!.scene.colours.zoom - section.clientWidth / 3
  })
  const zoom = layout.value?.scene.colours.zoom ?? 1
  const lanes = layout.value?.scene.lanes
  const onClick = ({ clientX, clientY }: MouseEvent) => {
    const { left, top } = canvas.current!.getBoundingClientRect()
    const point = { x: (clientX - left) / zoom, y: (clientY - top) / zoom }
    const step = findStepAt(layout.value!, labels.current, point, selected.value)
    viewer.selectSummaryStep(step)
  }
  const style = {
    '--lane-names-width': `${measureLaneNames(nodes)}rem`,
    '--height-min': `${(lanes?.heightMin ?? 0) * zoom}px`,
    '--height-max': layout.value ? `${Math.round(layout.value.heightMax * zoom)}px` : 'none',
  }
  return (
    <section class="summary-diagram" aria-label="Space-time diagram" style={style} {...scrollable}>
      <LaneLabels layout={layout.value} />
      {/* biome-ignore lint/a11y/noStaticElementInteractions: the keys and the list select the same steps */}
      <div ref={frame} class="diagram-frame" role="presentation" onClick={onClick}>
        {layout.value && <Highlight layout={layout.value} selected={selected.value} />}
        <canvas
          ref={canvas}
          style={{ width: `${size.value.width}px`, height: `${(lanes?.height ?? 0) * zoom}px` }}
          role="img"
          aria-label="The run as a diagram; the list below has its steps as text."
        />
        {layout.value && (
          <Layer scene={layout.value.scene}>
            <StepMarkers markers={placeMarkers(layout.value, selected.value)} />
          </Layer>
        )}
      </div>
    </section>
  )
}

function useSize(frame: Frame): ReadonlySignal<Size> {
  const size = useSignal({ width: 0, height: 0 })
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => {
      const { width, height } = entry!.contentRect
      size.value = { width, height }
    })
    observer.observe(frame.current!)
    return () => observer.disconnect()
  }, [])
  return size
}

/** The layout is `null` until the frame has its colours and its size. */
function useLayout(
  summary: FailureSummary,
  frame: Frame,
  size: ReadonlySignal<Size>,
): ReadonlySignal<Layout | null> {
  const viewer = useViewer()
  const run = viewer.runs.explained!
  const { nodes } = run.recording
  const contents = useMemo(() => selectContents(run, summary), [viewer])
  const isSmall = contents.steps.length <= smallRun.steps && nodes.length <= smallRun.nodes
  const colours = useColours(frame)
  return useComputed(() => {
    if (colours.value === null || size.value.width === 0) return null
    const { hues } = colours.value
    const zoom = colours.value.zoom * (isSmall ? smallRunZoom : 1)
    const { getFlightHue } = viewer.colours.hues.value
    return layOutSummary(contents, {
      width: size.value.width / zoom,
      height: size.value.height / zoom,
      colours: { ...colours.value, zoom },
      getColour: (flight) => hues[getFlightHue(flight)]!,
      marks: viewer.colours.marks.value.get(run) ?? null,
    })
  })
}

function LaneLabels({ layout }: { layout: Layout | null }) {
  const { nodes } = useViewer().runs.explained!.recording
  const zoom = layout?.scene.colours.zoom ?? 1
  const lanes = layout?.scene.lanes
  return (
    <ul class="lane-names" aria-label="Nodes">
      {lanes?.order.map((node) => (
        <li
          key={node}
          class={nodes[node]!.client ? 'client' : ''}
          style={{ top: `${lanes.y[node]! * zoom}px` }}
        >
          <b>{nodes[node]!.id}</b>
        </li>
      ))}
    </ul>
  )
}

function Layer({ scene, children }: { scene: Scene; children: ComponentChildren }) {
  const { width, lanes, colours } = scene
  return (
    <svg
      class="overlay"
      width={width * colours.zoom}
      height={lanes.height * colours.zoom}
      viewBox={`0 0 ${width} ${lanes.height}`}
      aria-hidden="true"
    >
      {children}
    </svg>
  )
}

/** Highlights the selected step's moment and messages, from behind the canvas. */
function Highlight({ layout, selected }: { layout: Layout; selected: number }) {
  const { scene, points, lines } = layout
  const point = points[selected]
  return (
    <Layer scene={scene}>
      {point && (
        <rect class="selected-column" x={point.x - 13} width={26} height={scene.lanes.height} />
      )}
      {lines
        .filter(({ flight }) => flight.step === selected)
        .map(({ path: { x0, y0, x1, y1, control } }, index) => (
          <path
            key={index}
            class="selected-message"
            d={`M${x0} ${y0} Q${control?.x ?? x0} ${control?.y ?? y0} ${x1} ${y1}`}
          />
        ))}
    </Layer>
  )
}
