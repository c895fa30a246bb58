import type { JSX } from 'preact'
import { useMemo, useRef } from 'preact/hooks'
import { createSummaryDiagram } from '../../explore/diagram/summary-diagram.ts'
import type { FailureSummary } from '../../explore/explain/summary/summary-text.ts'
import type { ExplainedFailure } from '../../explore/recording/report-origin.ts'
import { SourcePane } from '../failure/source-pane.tsx'
import { findOpeningStep } from '../model/summary-steps.ts'
import { useViewer } from '../viewer-context.ts'
import { SpaceTimeDiagram } from './space-time-diagram.tsx'
import { SummarySteps } from './summary-steps.tsx'

/** The first screen of a failure: the steps of its summary, their diagram, and the source. */
export function SummaryScreen({
  failure: { overview, sources },
}: {
  failure: ExplainedFailure
}): JSX.Element {
  const viewer = useViewer()
  const { steps, ending } = overview
  const diagram = useMemo(() => {
    const { timeline, recording } = viewer.runs.explained!
    const nodes = recording.nodes.map(({ id }) => id)
    return createSummaryDiagram(steps, timeline.events(), nodes)
  }, [viewer, steps])
  const selected = viewer.selectedSummaryStep
  const index = selected.value ?? -1
  const step = steps[index]
  // The screen opens with the failed assertion. Later, only the last step shows it: that step
  // throws, but may have begun elsewhere, as after a sleep.
  const isOpening = useRef(true)
  isOpening.current &&= index === findOpeningStep(overview)
  const isAtViolation =
    (isOpening.current || index === steps.length - 1) && step?.departure === undefined
  const preferred = isAtViolation ? [overview, step] : [step, overview]
  const location = [...preferred, ...steps.toReversed()].find(
    (each) => sources[each?.source ?? ''],
  )?.source
  const toggle = (clicked: number) => {
    selected.value = clicked === index ? null : clicked
  }
  return (
    <main class="summary-screen">
      <Introduction summary={overview} />
      <div class="stage">
        <SummarySteps steps={steps} ending={ending} selected={selected.value} onSelect={toggle} />
        <SourcePane location={location ?? null} />
      </div>
      <div class="stage">
        <SpaceTimeDiagram
          diagram={diagram}
          selectedStep={step === undefined ? undefined : index + 1}
          onSelect={(number) => toggle(number - 1)}
        />
      </div>
    </main>
  )
}

function Introduction({ summary }: { summary: FailureSummary }) {
  const { departures = [], conflict = [], introduction = [] } = summary
  const sentences = [...departures, ...introduction]
  if (conflict.length + sentences.length === 0) return null
  return (
    <section class="summary-introduction" aria-label="Introduction">
      {conflict.map((line) => (
        <pre key={line}>{line}</pre>
      ))}
      {sentences.length > 0 && <p>{sentences.join(' ')}</p>}
    </section>
  )
}
