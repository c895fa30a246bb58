import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { formatRoundedTime } from '../../explore/explain/event-text.ts'
import type { SummaryStep } from '../../explore/explain/summary/row.ts'
import { formatSource } from '../../explore/explain/summary/summary-text.ts'
import { Button } from '../controls/button.tsx'
import { formatTitle } from '../model/summary-steps.ts'
import { useViewer } from '../viewer-context.ts'
import { reveal } from './reveal.ts'

interface SummaryStepsProps {
  readonly steps: readonly SummaryStep[]
  readonly ending: readonly string[]
  /** The index of the step whose details are shown. */
  readonly selected: number | null
  readonly onSelect: (index: number) => void
}

/** A title for each step of a summary, with the details of the selected one. */
export function SummarySteps({
  steps,
  ending,
  selected,
  onSelect,
}: SummaryStepsProps): JSX.Element {
  const section = useRef<HTMLElement>(null)
  useLayoutEffect(() => {
    const item = section.current!.querySelector('[aria-current]')
    if (item === null) return
    reveal(section.current!, item)
    // After an arrow key, Enter and Tab continue from the newly selected step.
    if (section.current!.contains(document.activeElement))
      item.querySelector('button')!.focus({ preventScroll: true })
  }, [selected])
  return (
    <section ref={section} class="summary-steps" aria-label="Summary">
      <ol>
        {steps.map((step, index) => (
          <li
            key={`${step.event} ${step.text}`}
            class={step.departure !== undefined ? 'is-marked' : step.isFault ? 'is-fault' : ''}
            aria-current={index === selected ? 'step' : undefined}
          >
            <Button aria-expanded={index === selected} onClick={() => onSelect(index)}>
              <span class="step-number">{index + 1}</span>
              <time>{formatRoundedTime(step.at)}</time>
              <StepTitle step={step} />
              {step.departure !== undefined && <b>◆ differs</b>}
            </Button>
            {index === selected && <StepDetails step={step} />}
          </li>
        ))}
      </ol>
      {ending.map((sentence) => (
        <p key={sentence}>{sentence}</p>
      ))}
    </section>
  )
}

function StepTitle({ step }: { step: SummaryStep }) {
  const { action, effects } = formatTitle(step, useViewer().runs.explained!.flights)
  return (
    <span class="step-title">
      <span class="step-action">{action}</span>
      {effects.map((effect) => (
        <span key={effect} class="step-effect">
          {effect}
        </span>
      ))}
      {step.repetition && !action.endsWith(step.repetition) && <small>{step.repetition}</small>}
    </span>
  )
}

function StepDetails({ step }: { step: SummaryStep }) {
  const viewer = useViewer()
  const { event, text, clauses = [text], departure } = step
  return (
    <div class="step-details">
      {departure !== undefined && <b>◆ {departure}</b>}
      {clauses.map((clause) => (
        <span key={clause}>{clause}</span>
      ))}
      <span>
        <Button class="link" onClick={() => viewer.showInTrace(event)}>
          Show in the trace
        </Button>
        <small>{formatSource(step)}</small>
      </span>
    </div>
  )
}
