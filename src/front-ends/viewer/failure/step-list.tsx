import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { formatAllJsonAsMessages } from '../../../failures/explain/timeline/payload-text.ts'
import type { FailureStep } from '../../../failures/recording/report-origin.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { Button } from '../controls/button.tsx'
import { listCitedSteps } from '../model/failure-focus.ts'
import { findTraceStep } from '../model/summary-steps.ts'
import { useViewer } from '../viewer-context.ts'
import { CitationMark } from './citation-mark.tsx'
import { LogLines } from './log-lines.tsx'
import { WholeWords } from './whole-words.tsx'

/** How much of the next step stays visible below the selected one, in pixels. */
const nextStepPeek = 56

/** The steps that lead to the failure, as in the timeline of `lightcone explain`. */
export function StepList(): JSX.Element | null {
  const viewer = useViewer()
  const { currentStep, steps, summarySteps, runs } = viewer
  const list = useRef<HTMLOListElement>(null)
  const current = currentStep.value
  useEffect(() => {
    // `scrollIntoView` would also scroll the page, and move the headline off a phone's screen.
    const item = current === null ? undefined : (list.current?.children[current] as HTMLElement)
    if (!item) return
    const { scrollTop, clientHeight } = list.current!
    // Also show the start of the next step, so that the list does not seem to end here.
    const bottomAligned = item.offsetTop + item.offsetHeight + nextStepPeek - clientHeight
    list.current!.scrollTop = Math.min(item.offsetTop, Math.max(scrollTop, bottomAligned))
  }, [current])
  if (steps.length === 0) return null
  const { logsByEntry } = runs.explained!.timeline
  // The summary lists a request where it arrives, which is often not the step in which it returns.
  const cited = [
    ...listCitedSteps(steps, runs.explained!),
    ...summarySteps.flatMap(({ isCited, event }) =>
      isCited ? (steps[findTraceStep(steps, event)] ?? []) : [],
    ),
  ]
  return (
    <nav class="steps" aria-label="Steps to the failure">
      <header>
        <h2>{runs.branchRun.value === null ? 'Steps' : 'Steps without your changes'}</h2>
        <RunChoice />
      </header>
      <ol ref={list}>
        {steps.map((step, index) => (
          <li
            key={step.entry}
            class={cited.includes(step) ? 'is-cited' : ''}
            data-reasons={step.reasons.join(' ')}
          >
            <Button
              aria-current={index === current ? 'step' : undefined}
              title={step.text}
              onClick={() => viewer.showStep(index)}
            >
              <StepContent step={step} summaryIndex={viewer.summaryIndexes.value.get(index)} />
              {cited.includes(step) && <CitationMark />}
            </Button>
            <LogLines lines={step.events.flatMap((entry) => logsByEntry.get(entry) ?? [])} />
          </li>
        ))}
      </ol>
    </nav>
  )
}

/** A step that is also in the summary has its number and its mark from there. */
function StepContent({
  step,
  summaryIndex,
}: {
  step: FailureStep
  summaryIndex: number | undefined
}) {
  const { summarySteps } = useViewer()
  return (
    <>
      <span class="number">{summaryIndex !== undefined && summaryIndex + 1}</span>
      <StepText step={step} departure={summarySteps[summaryIndex ?? -1]?.departure} />
    </>
  )
}

function StepText({ step, departure }: { step: FailureStep; departure: string | undefined }) {
  const { at, text, source, entries } = step
  const { necessary } = useViewer().embedded.origin.explained!
  const location = source?.split(/[\\/]/).at(-1)
  return (
    <span>
      <small>
        <time>{formatTime(at)}</time>{' '}
        {entries.some((entry) => necessary.includes(entry)) && (
          <span class="badge" title="Without it the property holds">
            necessary
          </span>
        )}{' '}
        {location}
      </small>
      <span class="text">
        <WholeWords text={formatAllJsonAsMessages(text.replace(` (${location})`, ''))} />
      </span>
      {departure !== undefined && (
        <span class="text departure">
          <WholeWords text={`◆ ${departure}`} />
        </span>
      )}
    </span>
  )
}

/** Switches between the shrunk run, which the steps describe, and the run that first failed. */
function RunChoice() {
  const viewer = useViewer()
  const { runs, run } = viewer
  const { original, shrunk } = runs
  if (shrunk === null) return null
  return (
    <span>
      <Button aria-pressed={run.value === shrunk} onClick={() => viewer.showFailure()}>
        Shrunk run
      </Button>{' '}
      <Button aria-pressed={run.value === original} onClick={() => viewer.showOriginalRun()}>
        Original run
      </Button>
    </span>
  )
}
