import { useSignalEffect } from '@preact/signals'
import type { JSX } from 'preact'
import { formatPlanOrigin } from '../../../search/runs/run-name.ts'
import { formatCount } from '../../../simulator/kernel/number-format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { scriptPropertyName } from '../../../simulator/simulation/reactions/script.ts'
import { copyLink } from '../clipboard.ts'
import { scheme } from '../display-options.ts'
import type { Viewer } from '../viewer.ts'
import { useViewer } from '../viewer-context.ts'
import { Button } from './button.tsx'

const displayMs = 4_000

/** A toast that confirms the last action. */
export function Notice({ viewer }: { viewer: Pick<Viewer, 'notice'> }): JSX.Element {
  useSignalEffect(() => {
    if (viewer.notice.value === null) return
    const timer = setTimeout(() => {
      viewer.notice.value = null
    }, displayMs)
    return () => clearTimeout(timer)
  })
  return (
    <output class="notice" aria-live="polite">
      {viewer.notice.value?.text}
    </output>
  )
}

/** The run's title, verdict, seed and hash, and the global buttons. */
export function TopBar(): JSX.Element {
  const viewer = useViewer()
  const { recording, timeline } = viewer.run.value
  const { origin, live } = viewer.embedded
  const [firstViolation] = recording.violations
  const verdict = firstViolation
    ? `✗ ${formatFailure(firstViolation, origin.isLesson)}`
    : recording.verdict === 'passed'
      ? '✓ passed'
      : '? undecided'
  return (
    <header class="top">
      <div class="title">
        <h1>{recording.title}</h1>
        <p>
          <span class={`verdict ${recording.verdict}`}>{verdict}</span>
          <span>{origin.scenario}</span>
          {!origin.isLesson && <span>{formatPlanOrigin(recording)}</span>}
          <span>
            {formatCount(timeline.length)} events in {formatTime(recording.endedAt)}
          </span>
          {!origin.isLesson && (
            <span title="Trace hash over all events: equal hashes mean identical runs">
              hash <code>{recording.hash}</code>
            </span>
          )}
          <ReplayBadge />
          {live === null && <span class="badge">recording only</span>}
        </p>
      </div>
      <div class="actions">
        {viewer.hasSummary && (
          <span class="screens">
            <Button aria-pressed={viewer.showsSummary.value} onClick={() => viewer.showSummary()}>
              Summary
            </Button>{' '}
            <Button
              aria-pressed={!viewer.showsSummary.value}
              onClick={() => {
                viewer.showsSummary.value = false
              }}
            >
              Trace
            </Button>
          </span>
        )}
        {!origin.isLesson && (
          <Button
            class="copy-link"
            title="Copy a link to this view (Y)"
            onClick={() => copyLink(viewer)}
          >
            Copy link
          </Button>
        )}
        <SchemeSwitch />
        <Button
          title="Large text, for a projector (B)"
          aria-label="Large text"
          aria-pressed={viewer.display.isLarge.value}
          onClick={() => {
            viewer.display.isLarge.value = !viewer.display.isLarge.value
          }}
        >
          A
        </Button>
        <Button
          title="Keys (?)"
          onClick={() => {
            viewer.display.helpIsOpen.value = true
          }}
        >
          ?
        </Button>
        <Notice viewer={viewer} />
      </div>
    </header>
  )
}

function formatFailure({ property, stack }: Violation, isLesson = false): string {
  if (!isLesson) return stack === undefined ? property : 'failed'
  if (stack !== undefined) return 'your code throws an error'
  return property === scriptPropertyName ? 'the test fails' : `does not hold: ${property}`
}

/** Shows whether replaying in this browser reproduces the shown run's trace hash. */
function ReplayBadge() {
  const viewer = useViewer()
  const recorded = viewer.runs.baseline.value
  const replayHash = viewer.replayHashes.value.get(recorded)
  if (replayHash === undefined) return null
  if (replayHash === recorded.recording.hash)
    // A what-if branch exists only in this browser, so there is no hash to compare it with.
    return (
      viewer.run.value === recorded &&
      !viewer.embedded.origin.isLesson && (
        <span class="reproduced" title="This browser replayed the run and got the same hash">
          ✓ replayed here
        </span>
      )
    )
  return (
    <span class="badge bad" role="alert">
      the replay in this browser has the hash {replayHash}: the recording is shown, but its states
      are unreliable
    </span>
  )
}

export function SchemeSwitch(): JSX.Element {
  useSignalEffect(() => {
    if (scheme.value !== null) document.documentElement.dataset.scheme = scheme.value
  })
  const toggle = () => {
    const root = document.documentElement
    const isDark =
      root.dataset.scheme === undefined
        ? matchMedia('(prefers-color-scheme: dark)').matches
        : root.dataset.scheme === 'dark'
    scheme.value = isDark ? 'light' : 'dark'
  }
  return (
    <Button title="Light or dark" aria-label="Light or dark" onClick={toggle}>
      ◐
    </Button>
  )
}
