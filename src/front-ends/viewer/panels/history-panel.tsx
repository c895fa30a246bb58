import type { JSX } from 'preact'
import { getClientName } from '../../../simulator/checkers/history.ts'
import type {
  DrawnLinearization,
  HistoryPicture,
} from '../../../simulator/checkers/history-diagram.ts'
import { Button } from '../controls/button.tsx'
import { CitationMark } from '../failure/citation-mark.tsx'
import { describeOperation, type ShownOperation } from '../model/operations.ts'
import { useViewer } from '../viewer-context.ts'
import { CycleGraph } from './cycle-graph.tsx'

/**
 * Shows how the client history was checked: a linearization, its longest valid prefix, or
 * dependency cycles.
 */
export function HistoryPanel(): JSX.Element {
  const { run, display } = useViewer()
  const { recording, operations } = run.value
  // One diagram per history property.
  const { pictures } = recording
  const { property, part } = display.historySelection.value
  const shown = pictures[property]?.picture
  const counts = { ok: 0, failed: 0, indeterminate: 0 }
  for (const { outcome } of recording.history) counts[outcome]++
  if (recording.history.length === 0) return <p class="empty">There are no client operations.</p>
  return (
    <div class="history">
      <p>
        {recording.history.length} operations: {counts.ok} returned, {counts.failed} failed,{' '}
        {counts.indeterminate} without a response, which may or may not have taken effect.
      </p>
      {pictures.length > 1 && (
        <p>
          {pictures.map(({ property: name }, index) => (
            <Button
              key={name}
              aria-pressed={index === property}
              onClick={() => {
                display.historySelection.value = { property: index, part: 0 }
              }}
            >
              {name}
            </Button>
          ))}
        </p>
      )}
      {shown && <PartSelector picture={shown} />}
      {shown?.linearizations[part] && (
        <LinearizationOrder linearization={shown.linearizations[part]} />
      )}
      {shown?.cycles[part] && (
        <>
          <CycleGraph cycle={shown.cycles[part]} />
          <pre>{shown.cycles[part].explanation}</pre>
        </>
      )}
      {shown === undefined && (
        <ol class="story">
          {operations.map((operation) => (
            <li key={operation.invoked}>
              <OperationButton shown={operation} />
            </li>
          ))}
        </ol>
      )}
    </div>
  )
}

/** @param text The operation in the words of its model. */
function OperationButton({ shown, text }: { shown: ShownOperation; text?: string }) {
  const viewer = useViewer()
  const { operation, invoked, isCited } = shown
  return (
    <Button class={isCited ? 'is-cited' : ''} onClick={() => viewer.select(invoked)}>
      {isCited && <CitationMark />} <b>{getClientName(operation.process)}</b>{' '}
      {text ?? describeOperation(operation)}
    </Button>
  )
}

/** Selects one of several objects or cycles. */
function PartSelector({ picture }: { picture: HistoryPicture }) {
  const { display } = useViewer()
  const { property, part } = display.historySelection.value
  const names = [
    ...picture.linearizations.map(({ object }) => object || 'the object'),
    ...picture.cycles.map(({ name }, index) => `${name} (${index + 1})`),
  ]
  if (names.length < 2) return null
  return (
    <p class="choices">
      {names.map((name, index) => (
        <Button
          key={name}
          aria-pressed={index === part}
          onClick={() => {
            display.historySelection.value = { property, part: index }
          }}
        >
          {name}
        </Button>
      ))}
    </p>
  )
}

/**
 * Lists a linearization. `stuck` is the operation that cannot be linearized, if any, and `place` an
 * operation's index in the history.
 */
function LinearizationOrder({
  linearization: { operations, stuck, object },
}: {
  linearization: DrawnLinearization
}) {
  const viewer = useViewer()
  const renderOperation = ({ place, text }: (typeof operations)[number]) => {
    const operation = viewer.run.value.operations[place]
    return operation ? <OperationButton shown={operation} text={text} /> : text
  }
  return (
    <>
      <p class="compare">
        {stuck === null
          ? `A linearization${object === '' ? '' : ` of ${object}`}: a single sequential copy could have given these responses in this order. The diagram marks each point.`
          : 'The longest linearizable prefix. The diagram marks each point.'}
      </p>
      <ol class="story numbered">
        {operations.map((operation) => (
          <li key={operation.place}>{renderOperation(operation)}</li>
        ))}
      </ol>
      {stuck && (
        <div class="stuck">
          <p>
            No order can continue from here. This prefix leaves {stuck.states.join(', or ')}, which
            does not allow:
          </p>
          {renderOperation(stuck)}
        </div>
      )}
    </>
  )
}
