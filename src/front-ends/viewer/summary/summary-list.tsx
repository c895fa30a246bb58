import type { ComponentProps, JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { formatRoundedTime } from '../../../failures/explain/event-text.ts'
import type { SummaryStep } from '../../../failures/explain/summary/row.ts'
import {
  type FailureSummary,
  formatSource,
} from '../../../failures/explain/summary/summary-text.ts'
import { Button } from '../controls/button.tsx'
import { CitationMark } from '../failure/citation-mark.tsx'
import { LogLines } from '../failure/log-lines.tsx'
import { WholeWords } from '../failure/whole-words.tsx'
import { assignLogs, classifyStep } from '../model/summary-steps.ts'
import { useViewer } from '../viewer-context.ts'

/** In a longer list on a low screen, each step but the selected one has a single line. */
const shortListLengthMax = 6

/** The steps of a summary as its text has them, with the logs. Only the selected step is never cut. */
export function SummaryList({ summary }: { summary: FailureSummary }): JSX.Element {
  const { steps, ending, remarks = [] } = summary
  const viewer = useViewer()
  const selected = viewer.selectedSummaryStep.value
  const logs = assignLogs(steps, viewer.runs.explained!.recording.logs ?? [])
  const section = useRevealedSelection(selected)
  return (
    <section
      ref={section}
      class={`summary-steps ${steps.length > shortListLengthMax ? 'is-long' : ''}`}
      aria-label="Summary"
    >
      <div>
        <LogLines lines={logs.get(-1)} />
        <ol>
          {steps.map((step, index) => (
            <StepItem
              key={`${step.event} ${step.text}`}
              step={step}
              index={index}
              lines={logs.get(index)}
            />
          ))}
        </ol>
        {ending.map((sentence) => (
          <p key={sentence}>{sentence}</p>
        ))}
        <Notation remarks={remarks} />
      </div>
    </section>
  )
}

function StepItem({
  step,
  index,
  lines,
}: { step: SummaryStep; index: number } & Pick<ComponentProps<typeof LogLines>, 'lines'>) {
  const viewer = useViewer()
  const selected = viewer.selectedSummaryStep.value
  return (
    <li class={`is-${classifyStep(step)}`} aria-current={index === selected ? 'step' : undefined}>
      <Button onClick={() => viewer.selectSummaryStep(index)}>
        <span class="step-number">{index + 1}</span>
        <time>{formatRoundedTime(step.at)}</time>
        <StepText step={step} />
        <b>
          {step.isCited && <CitationMark />}
          {step.departure !== undefined && index !== selected && ' ◆ differs'}
        </b>
      </Button>
      <div class="step-details">
        <LogLines lines={lines} />
        {index === selected && (
          <span>
            {step.departure !== undefined && <b>◆ {step.departure} </b>}
            <Button class="link" onClick={() => viewer.showInTrace(step.event)}>
              Show in the trace
            </Button>
          </span>
        )}
      </div>
    </li>
  )
}

/** Returns a reference for the list, which then keeps its selected step in view. */
function useRevealedSelection(selected: number) {
  const section = useRef<HTMLElement>(null)
  useLayoutEffect(() => {
    const list = section.current!
    const item = list.querySelector('[aria-current]')
    if (item === null) return
    // After an arrow key, Enter and Tab continue from the newly selected step.
    if (list.contains(document.activeElement))
      item.querySelector('button')!.focus({ preventScroll: true })
    // The list has its height only once the diagram has been laid out.
    const observer = new ResizeObserver(() => revealWithNeighbours(list, item))
    observer.observe(list)
    return () => observer.disconnect()
  }, [selected])
  return section
}

/** Centres a step, unless its neighbours are in view too. The list starts with a whole step. */
function revealWithNeighbours(list: HTMLElement, item: Element): void {
  const getTop = (element: Element) =>
    element.getBoundingClientRect().top - list.getBoundingClientRect().top - list.clientTop
  const getBottom = (element: Element) => getTop(element) + element.clientHeight
  const [before, after] = [item.previousElementSibling ?? item, item.nextElementSibling ?? item]
  if (getTop(before) >= 0 && getBottom(after) <= list.clientHeight) return
  const siblings = [...item.parentElement!.children]
  const roomAfter = Math.min(
    getBottom(siblings.at(-1)!) - getBottom(item),
    (list.clientHeight - item.clientHeight) / 2,
  )
  const topMin = Math.min(
    getTop(item),
    getBottom(item) + Math.max(0, roomAfter) - list.clientHeight,
  )
  const fitsBefore = getBottom(item) - getTop(before) <= list.clientHeight
  const first = siblings.find((each) => getTop(each) >= topMin || (fitsBefore && each === before))!
  const scrollTop = list.scrollTop + getTop(first)
  // Near its end, the list could otherwise not scroll that far.
  list.style.setProperty('--height-min', `${scrollTop + list.clientHeight}px`)
  list.scrollTop = scrollTop
}

function StepText({ step }: { step: SummaryStep }) {
  const [head = step.text, ...details] = step.clauses ?? []
  return (
    <span class="step-text">
      <span class="step-head">
        <WholeWords text={step.repetition ? `${head} ${step.repetition}` : head} />
        <small>
          <WholeWords text={formatSource(step)} />
        </small>
      </span>
      {details.map((detail, position) => (
        <span key={position} class="step-detail">
          {' '}
          <WholeWords text={position < details.length - 1 ? `${detail};` : detail} />
        </span>
      ))}
    </span>
  )
}

function Notation({ remarks }: { remarks: readonly string[] }) {
  return (
    <details class="notation">
      <summary>How to read this page</summary>
      <p>
        Time goes from left to right, in order but not to scale. Of many nodes, those without a step
        have no lane. Faults, and what they hit, are red. A bar below a lane is a client's request,
        and ✗ marks those that the failure names. One without a result may or may not have happened.
        ◆ marks a step in which the code differs from the unchanged code. Click the diagram, or use
        the arrow keys, to select a step. F goes to the next fault, ✗ or ◆, and Shift+F to the
        previous one.
      </p>
      {remarks.map((sentence) => (
        <p key={sentence}>{sentence.replace(/:$/, '.')}</p>
      ))}
    </details>
  )
}
