import { Inevitable } from './inevitable.tsx'
import { useStudio } from './studio-context.ts'

/** What went wrong in one sentence, and the steps that led there, to be walked through. */
export function Tale() {
  const studio = useStudio()
  const [violation] = studio.runs.original.recording.violations
  if (violation === undefined) return null
  const { steps } = studio
  const at = studio.stepOfTale.value
  const [sentence = '', ...rest] = violation.message.split('\n')
  return (
    <section class="tale" aria-label="What went wrong">
      <p class="contradiction">
        <button
          type="button"
          title={[sentence, ...rest].join('\n')}
          onClick={() => studio.tellStep(studio.contradiction)}
        >
          ✗ {sentence}
        </button>
      </p>
      {steps.length > 0 && (
        <div class="steps">
          <button
            type="button"
            aria-label="Previous step"
            disabled={at === 0}
            onClick={() => studio.tellStep(at === null ? steps.length - 1 : at - 1)}
          >
            ◀
          </button>
          <ol>
            {steps.map(({ entry, text }, index) => (
              <li key={entry}>
                <button
                  type="button"
                  title={text}
                  aria-label={`Step ${index + 1}: ${text}`}
                  aria-current={index === at ? 'step' : undefined}
                  onClick={() => studio.tellStep(index)}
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
            disabled={at === steps.length - 1}
            onClick={() => studio.tellStep(at === null ? 0 : at + 1)}
          >
            ▶
          </button>
          <p aria-live="polite">
            {at === null ? `How it came about, in ${steps.length} steps` : steps[at]!.text}
          </p>
        </div>
      )}
      <Inevitable />
    </section>
  )
}
