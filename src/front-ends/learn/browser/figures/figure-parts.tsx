// What live and recorded figures have in common.

import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { Diagram } from '../../../../failures/diagram/diagram.ts'
import { Button } from '../../../viewer/controls/button.tsx'
import { Grid } from '../../../viewer/views/shared/grid.tsx'
import type { FigureTable, PropertyStatus } from '../../chapters/figure-views.ts'
import { SpaceTimeDiagram } from '../space-time-diagram.tsx'

/** Renders a step's Markdown. */
export type TextRenderer = (text: string) => ComponentChildren

export function StateTable({ headings, rows }: FigureTable): JSX.Element | null {
  if (rows.length === 0) return null
  return (
    <Grid titles={['node', ...headings]}>
      {rows.map(({ id, up, cells }) => (
        <tr key={id} class={up ? '' : 'down'}>
          <th scope="row">{id}</th>
          {cells.map((cell, column) => (
            // A changed value is a new element, which the style sheet highlights for a moment.
            <td key={`${column} ${cell}`}>{cell}</td>
          ))}
        </tr>
      ))}
    </Grid>
  )
}

export function PropertyList({
  properties,
}: {
  properties: readonly PropertyStatus[]
}): JSX.Element {
  return (
    <div class="figure-properties" aria-live="polite">
      {properties.map(({ name, failure }) =>
        failure === undefined ? (
          <p key={name}>✓ {name}</p>
        ) : (
          <p key={name} class="violated">
            <b>✗ {name}:</b> {failure}
          </p>
        ),
      )}
    </div>
  )
}

/** Keeps the newest events in view. */
export function GrowingDiagram({ diagram }: { diagram: Diagram }): JSX.Element {
  const container = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    const scroller = container.current!.firstElementChild!
    scroller.scrollTop = scroller.scrollHeight
  }, [diagram])
  return (
    <div class="figure-diagram" ref={container}>
      <SpaceTimeDiagram diagram={diagram} />
    </div>
  )
}

/** All texts lie on top of each other, so that the buttons below them never move. */
export function Narration({
  texts,
  current,
}: {
  texts: readonly ComponentChildren[]
  current: ComponentChildren
}): JSX.Element {
  return (
    <div class="figure-narration">
      <div aria-live="polite">{current}</div>
      {texts.map((text, index) => (
        <div key={index} class="placeholder">
          {text}
        </div>
      ))}
    </div>
  )
}

interface StepButtonsProps {
  readonly count: number
  /** Steps are numbered from 1. */
  readonly current: number
  readonly select: (step: number) => void
}

export function StepButtons({ count, current, select }: StepButtonsProps): JSX.Element {
  const steps = Array.from({ length: count }, (_, index) => index + 1)
  return (
    <span class="figure-steps">
      {steps.map((step) => (
        <Button
          key={step}
          aria-label={`Step ${step}`}
          aria-current={step === current && 'step'}
          onClick={() => select(step)}
        >
          {step}
        </Button>
      ))}
    </span>
  )
}
