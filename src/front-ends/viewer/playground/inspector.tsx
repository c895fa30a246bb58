import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import type { NodeStep } from '../../../failures/recording/last-step.ts'
import type { LiveFlight } from '../../../failures/recording/live-run.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import type { TraceEvent } from '../../../simulator/trace/journal.ts'
import { formatMessage } from '../../../simulator/trace/message-text.ts'
import { describeStateChanges, detailedStyle } from '../../../simulator/trace/state-changes.ts'
import { StateTree } from '../panels/state-tree.tsx'
import type { LiveStage } from './live-stage.ts'

const changesMax = 8

/** A node's state, and what its last handler did. */
export function NodeDetails({
  playground,
  id,
}: {
  playground: LiveStage
  id: string
}): JSX.Element {
  const node = playground.nodes.value.find((each) => each.id === id)!
  const step = useMemo(() => playground.playable.findLastStep(playground.session, id), [node])
  const drawing = playground.drawing.value
  return (
    <>
      {step && <LastStep step={step} state={node.state} />}
      {node.up && drawing?.kinds.includes(node.kind) && drawing.renderDetails?.(node)}
      <section aria-label="State">
        <h3>State</h3>
        <StateTree value={node.state} before={step ? step.before : node.state} />
      </section>
    </>
  )
}

function LastStep({ step: { event, before, sent }, state }: { step: NodeStep; state: unknown }) {
  const changes = describeStateChanges(before, state, detailedStyle)
  const sends = [...new Set(sent.map(({ message }) => message.type))].map((type) => {
    const receivers = sent.filter(({ message }) => message.type === type).map(({ to }) => to)
    return `sent ${type} to ${receivers.join(', ')}`
  })
  return (
    <section aria-label="Last handler">
      <h3>
        Last {event.kind === 'crash' ? 'event' : 'handler'}, at {formatTime(event.at)}
      </h3>
      <b>{formatHandler(event)}</b>
      <ul class="play-changes">
        {event.kind === 'deliver' && (
          <li>
            received {formatMessage(event.detail)} from {event.peer}
          </li>
        )}
        {changes.slice(0, changesMax).map((change, index) => (
          <li key={index} class="value">
            {change}
          </li>
        ))}
        {changes.length > changesMax && (
          <li>{changes.length - changesMax} more changes, marked below</li>
        )}
        {changes.length === 0 && <li>changed nothing</li>}
        {sends.map((text) => (
          <li key={text}>{text}</li>
        ))}
      </ul>
    </section>
  )
}

/** The handler's name in `defineNode`. */
function formatHandler({ kind, detail }: TraceEvent): string {
  if (kind === 'deliver' || kind === 'worked') return `on.${(detail as { type: string }).type}`
  if (kind === 'timeout') return `timeout.${detail}`
  return kind === 'synced' ? 'disk' : kind
}

export function MessageDetails({ flight: { sent, due } }: { flight: LiveFlight }): JSX.Element {
  return (
    <section aria-label="Message">
      <h3>
        Sent at {formatTime(sent.at)}, due at {formatTime(due)}
      </h3>
      <StateTree value={sent.message} before={sent.message} />
    </section>
  )
}
