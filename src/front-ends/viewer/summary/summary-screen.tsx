import type { JSX } from 'preact'
import { listStepLocations } from '../../../failures/explain/step-locations.ts'
import type { ExplainedFailure } from '../../../failures/recording/report-origin.ts'
import { SourcePane } from '../failure/source-pane.tsx'
import { useViewer } from '../viewer-context.ts'
import { SummaryDiagram } from './diagram/summary-diagram.tsx'
import { StepFields } from './step-fields.tsx'
import { SummaryList } from './summary-list.tsx'

/** The first screen of a failure: a diagram of the run, its steps, and one step's code and fields. */
export function SummaryScreen({
  failure: { overview },
}: {
  failure: ExplainedFailure
}): JSX.Element {
  const index = useViewer().selectedSummaryStep.value
  const step = overview.steps[index]!
  return (
    <main class="summary-screen">
      <SummaryDiagram summary={overview} />
      <div class="summary-details">
        <SummaryList summary={overview} />
        <SourcePane key={index} locations={listStepLocations(step)} summaryIndex={index} />
        <StepFields step={step} />
      </div>
    </main>
  )
}
