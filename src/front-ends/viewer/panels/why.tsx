import type { JSX } from 'preact'
import type { ExplainedFailure } from '../../../failures/recording/report-origin.ts'
import { formatPlanOrigin } from '../../../search/runs/run-name.ts'
import { describeTimedFault } from '../../../simulator/faults/describe.ts'
import { parseFrames } from '../../../simulator/kernel/stack-frames.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import { formatQuantity } from '../../../simulator/metrics/format-quantity.ts'
import { getErrorText } from '../../../simulator/trace/violation-text.ts'
import { Button } from '../controls/button.tsx'
import { ConeRelation } from '../model/cone.ts'
import { useViewer } from '../viewer-context.ts'
import { ReplayCommand } from './replay-command.tsx'

/**
 * Explains the run: the causes of the selected event, the properties, the shrunk failure and the
 * plan (seed and faults).
 */
export function Why(): JSX.Element {
  const viewer = useViewer()
  const { display } = viewer
  const { timeline } = viewer.run.value
  const { explained: explanation, notLive } = viewer.embedded.origin
  // Each event's causal relation to the selected one: past, future or concurrent.
  const cone = viewer.cone.value
  return (
    <>
      <section>
        <h3>Its causes</h3>
        <p>
          <label>
            <input
              type="checkbox"
              checked={display.showsCone.value}
              onChange={(event) => {
                display.showsCone.value = event.currentTarget.checked
              }}
            />{' '}
            Light cones of the chosen event
          </label>{' '}
          <label>
            <input
              type="checkbox"
              checked={display.hidesOutside.value}
              onChange={(event) => {
                display.hidesOutside.value = event.currentTarget.checked
                if (event.currentTarget.checked) display.showsCone.value = true
              }}
            />{' '}
            Hide what is outside
          </label>
        </p>
        {cone !== null && <p class="cone-counts">{describeCone(cone)}</p>}
        <ol class="story">
          {listCausalChain(viewer.cursor.value, timeline.entryCauses).map((entry) => {
            const event = timeline.event(entry)
            return (
              <li key={entry}>
                <Button
                  class={entry === viewer.cursor.value ? 'chosen' : ''}
                  onClick={() => viewer.select(entry)}
                >
                  <span class="time">{formatTime(event.at)}</span> {timeline.describe(entry)}
                </Button>
              </li>
            )
          })}
        </ol>
      </section>
      <Properties />
      {explanation?.commands.map(({ node, lines }) => (
        <section key={node}>
          <h3>Commands at {node}</h3>
          <pre>{lines.join('\n')}</pre>
        </section>
      ))}
      {explanation && <FailureExplanation failure={explanation} />}
      <PlanScript />
      {notLive !== null && (
        <p>What-if changes need the scenario's code, which this page lacks. {notLive}</p>
      )}
      <ReplayCommand />
    </>
  )
}

/** Leaves out the frames of Node.js, of lightcone and of the test runner. */
function formatUserFrames(stack: string): string {
  return parseFrames(stack)
    .filter(({ path }) => !/^node:|\/(?:lightcone\/(?:dist|src)|@?vitest)\//.test(path))
    .map(({ functionName, location }) => `at ${functionName} (${location})`)
    .join('\n')
}

function describeCone(cone: Uint8Array): string {
  const past = cone.filter((relation) => relation === ConeRelation.past).length
  const future = cone.filter((relation) => relation === ConeRelation.future).length
  const outside = cone.length - past - future - 1
  return `${past} events may have led to it, ${future} may follow from it, ${outside} are concurrent with it.`
}

/** The chain of direct causes of an event, as indices into the event log, earliest first. */
function listCausalChain(entry: number, causes: Int32Array): number[] {
  const chain: number[] = []
  for (let current = entry; current >= 0 && chain.length < 12; current = causes[current]!)
    chain.unshift(current)
  return chain
}

/**
 * Lists the seed and faults of the run's plan (its inputs), each fault linking to its injection.
 */
function PlanScript() {
  const viewer = useViewer()
  const { recording, timeline } = viewer.run.value
  return (
    <section>
      <h3>Its plan</h3>
      <ol class="script">
        <li>{formatPlanOrigin(recording)}</li>
        {recording.plan.faults.map((timed) => {
          const line = describeTimedFault(timed)
          return (
            <li key={line}>
              <Button onClick={() => viewer.select(timeline.lastAt(timed.at))}>{line}</Button>
            </li>
          )
        })}
      </ol>
    </section>
  )
}

/**
 * Lists each property's result, with links to the violations. `exercised` counts the checks in
 * which a property could have failed or, for `sometimes`, was true. `measured` is a statistical
 * property's value.
 */
function Properties() {
  const viewer = useViewer()
  const { recording, timeline } = viewer.run.value
  const findViolationEventIndex = (property: string) =>
    timeline
      .listEntries('violation')
      .find((entry) => (timeline.detail(entry) as { property: string }).property === property) ??
    timeline.length - 1
  return (
    <ul class="properties" aria-label="Properties">
      {recording.violations.map(({ property, node, at, message, stack }) => {
        const entry = findViolationEventIndex(property)
        const thrown = recording.annotations?.texts.get(entry)
        return (
          <li key={property} class="violated">
            <Button onClick={() => viewer.select(entry)}>
              <b>{thrown ?? `✗ ${property}`}</b>
              <small>
                {thrown ? '' : `violated${node === null ? '' : ` at ${node}`} `}
                after {formatTime(at)}
              </small>
            </Button>
            <pre>{thrown ? getErrorText({ message }) : message}</pre>
            {stack && <pre>{formatUserFrames(stack)}</pre>}
          </li>
        )
      })}
      {recording.properties
        .filter(({ violated }) => !violated)
        .map(({ name, type, exercised, measured }) => (
          <li key={name} class={exercised > 0 ? 'held' : 'idle'}>
            <b>
              {type === 'distribution' ? '∿' : exercised > 0 ? '✓' : '○'} {name}
            </b>
            <small>
              {measured
                ? `${formatQuantity(measured.value, measured.unit)} in this run; many runs decide it`
                : type === 'sometimes'
                  ? exercised > 0
                    ? `reached ${exercised} times`
                    : 'not reached in this run'
                  : exercised > 0
                    ? `held, in ${exercised} checks where it could have failed`
                    : 'was never exercised'}
            </small>
          </li>
        ))}
    </ul>
  )
}

/** The explanation of a failure: the run's inputs and its causal trace. */
function FailureExplanation({
  failure: { plan, script, minimal, necessary, story, isStoryCut },
}: {
  failure: ExplainedFailure
}) {
  const viewer = useViewer()
  const { showsExplainedRun, runs, cursor } = viewer
  const isShown = showsExplainedRun.value
  const { timeline, recording } = runs.explained!
  // The causal trace describes a thrown error as a violation and a crash.
  const violation = timeline.listEntries('violation')[0]!
  return (
    <section class="explanation">
      <h3>{plan === null ? 'What happens' : 'The same failure, shrunk'}</h3>
      {!minimal && (
        <p class="compare">
          Shrinking stopped after a few seconds; “lightcone explain” shrinks further.
        </p>
      )}
      <details open={script.length <= 12}>
        <summary>The script ({script.length} lines)</summary>
        <ol class="script">
          {script.map((line) => (
            <li key={line}>
              {necessary.includes(line.split(':')[0]!) && (
                <span class="badge" title="Without it the property holds">
                  necessary
                </span>
              )}{' '}
              {line}
            </li>
          ))}
        </ol>
      </details>
      {!isShown && (
        <p>
          <Button onClick={() => viewer.showFailure()}>Show this run</Button>
        </p>
      )}
      {isStoryCut && <p>The last {story.length} events that lead to the failure:</p>}
      <ol class="story">
        {story.map(({ entry, text }) => (
          <li key={entry}>
            <Button
              class={isShown && entry === cursor.value ? 'chosen' : ''}
              onClick={() => {
                viewer.showExplainedRun()
                viewer.select(entry)
              }}
            >
              {isShown && <span class="time">{formatTime(timeline.times[entry] ?? 0)} </span>}
              {(entry >= violation && recording.annotations?.texts.get(entry)) || text}
            </Button>
          </li>
        ))}
      </ol>
    </section>
  )
}
