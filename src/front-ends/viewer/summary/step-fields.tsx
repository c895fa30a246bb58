import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { formatRoundedTime } from '../../../failures/explain/event-text.ts'
import type { SummaryStep } from '../../../failures/explain/summary/row.ts'
import { listParticipants } from '../../../failures/recording/annotations.ts'
import { scrollable } from '../controls/scrollable.ts'
import { findState } from '../model/shown-run.ts'
import { NodeState } from '../panels/node-state.tsx'
import { useViewer } from '../viewer-context.ts'

/** Each node's fields after a step. */
export function StepFields({ step }: { step: SummaryStep }): JSX.Element | null {
  const run = useViewer().runs.explained!
  const { recording, timeline, nodesWithFields } = run
  const columns = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    const frame = columns.current
    const node = frame?.querySelector<HTMLElement>('.here')
    if (frame && node) frame.scrollTop = node.offsetTop
  }, [step])
  if (nodesWithFields.size === 0) return null
  const participants = listParticipants(step)
  return (
    <section class="step-fields" aria-label="Fields">
      <h2>Fields after step {step.number}</h2>
      <div ref={columns} {...scrollable}>
        {recording.nodes
          .filter(({ id }) => nodesWithFields.has(id))
          .map(({ id }) => {
            const event = participants.get(id) ?? step.event
            return (
              <NodeState
                key={id}
                id={id}
                current={findState(run, id, event)}
                before={findState(run, id, event, 1)}
                badge={participants.has(id) ? formatRoundedTime(timeline.times[event]!) : undefined}
              />
            )
          })}
      </div>
    </section>
  )
}
