import type { JSX } from 'preact'
import type { SummaryStep } from '../../../failures/explain/summary/row.ts'
import { sortBy } from '../../../simulator/data/collections.ts'
import { classifyStep, type StepKind, stepKinds } from '../model/summary-steps.ts'
import type { Viewer } from '../viewer.ts'
import type { Box } from './paint/labels.ts'
import { entryToX, type Scene } from './scene.ts'

/** The number of a summary's step in a diagram. */
export interface StepMarker {
  /** The step's index in the summary. */
  readonly index: number
  readonly kind: StepKind
  readonly isSelected: boolean
  /** Its centre, in pixels. */
  readonly x: number
  readonly y: number
}

/** In pixels. */
export const markerRadius = 8

export function getMarkerBox({ x, y }: StepMarker): Box {
  return {
    left: x - markerRadius,
    right: x + markerRadius,
    top: y - markerRadius,
    bottom: y + markerRadius,
  }
}

/** Puts the markers that win a collision first. */
export function rankMarkers(markers: readonly StepMarker[]): StepMarker[] {
  return sortBy(markers, ({ kind, isSelected }) => (isSelected ? -1 : stepKinds.indexOf(kind)))
}

/** A notice, such as the expiry of a key, has no event of its own, and names an earlier one. */
export function isNotice({ kind, event, at }: SummaryStep, { run }: Scene): boolean {
  return kind === 'step' && run.timeline.times[event] !== at
}

/** Lists the markers of the trace, which lie below their events, the most important first. */
export function listTraceMarkers(
  { runs, summarySteps }: Viewer,
  scene: Scene,
  selected: number,
): StepMarker[] {
  // The steps refer to one run only, usually the shrunk one.
  if (scene.run !== runs.explained) return []
  const { lanes, run, focus } = scene
  const markers = summarySteps.flatMap((step, index) => {
    const isSelected = index === selected
    if (isNotice(step, scene) || (!isSelected && focus?.[step.event] === 0)) return []
    const node = run.timeline.entryNodes[step.event]!
    const y = node < 0 ? lanes.headroom + 4 : lanes.y[node]! + 2 * markerRadius
    return { index, kind: classifyStep(step), isSelected, x: entryToX(scene, step.event), y }
  })
  return rankMarkers(markers)
}

/** A marked step is a diamond, so that it does not depend on its colour. */
export function StepMarkers({ markers }: { markers: readonly StepMarker[] }): JSX.Element {
  return (
    <g class="step-markers">
      {markers.map(({ index, kind, isSelected, x, y }) => (
        <g
          key={index}
          class={`is-${kind} ${isSelected ? 'current' : ''}`}
          transform={`translate(${x} ${y})`}
        >
          {isSelected && <circle class="halo" r={markerRadius + 2.5} />}
          {kind === 'marked' ? <path d="M0 -8L8 0L0 8L-8 0z" /> : <circle r={markerRadius} />}
          <text y="3.4">{index + 1}</text>
        </g>
      ))}
    </g>
  )
}
