import { InevitabilityPanel } from '../forecast/inevitability-panel.tsx'
import { useViewer } from '../viewer-context.ts'

/** The violation's message and a stepper through its causal trace. */
export function FailureSummary() {
  const viewer = useViewer()
  const [violation] = viewer.runs.original.recording.violations
  if (violation === undefined) return null
  const { traceSteps } = viewer
  const current = viewer.currentTraceStep.value
  const [headline = '', ...rest] = violation.message.split('\n')
  return (
    <section class="tale" aria-label="What went wrong">
      <p class="contradiction">
        <button
          type="button"
          title={[headline, ...rest].join('\n')}
          onClick={() => viewer.showTraceStep(viewer.violationStep)}
        >
          ✗ {headline}
        </button>
      </p>
      {traceSteps.length > 0 && (
        <div class="steps">
          <button
            type="button"
            aria-label="Previous step"
            disabled={current === 0}
            onClick={() =>
              viewer.showTraceStep(current === null ? traceSteps.length - 1 : current - 1)
            }
          >
            ◀
          </button>
          <ol>
            {traceSteps.map(({ entry, text }, index) => (
              <li key={entry}>
                <button
                  type="button"
                  title={text}
                  aria-label={`Step ${index + 1}: ${text}`}
                  aria-current={index === current ? 'step' : undefined}
                  onClick={() => viewer.showTraceStep(index)}
                >
                  {index + 1}
                </button>
              </li>
            ))}
          </ol>
          <button
            type="button"
            aria-label="Next step"
            title="Next step (S)"
            disabled={current === traceSteps.length - 1}
            onClick={() => viewer.showTraceStep(current === null ? 0 : current + 1)}
          >
            ▶
          </button>
          <p aria-live="polite">
            {current === null
              ? `Causal trace, in ${traceSteps.length} steps`
              : traceSteps[current]!.text}
          </p>
        </div>
      )}
      <InevitabilityPanel />
    </section>
  )
}
