import type { JSX } from 'preact'
import { getClientName } from '../../../simulator/checkers/history.ts'
import { isObject } from '../../../simulator/data/kind.ts'
import { serialize } from '../../../simulator/data/serialize.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import type { Violation } from '../../../simulator/simulation/properties/violation.ts'
import { listNamedChildren } from '../../../simulator/trace/named-children.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import { ProtocolPanels } from '../cluster/protocol-panels.tsx'
import { Button } from '../controls/button.tsx'
import { embeddedViews } from '../views/shared/embedded-views.ts'
import type { ProtocolView } from '../views/shared/protocol-view.ts'
import type { Playground } from './playground.ts'
import type { ProtocolDrawing } from './protocols/protocol-drawing.ts'
import { BugCard, StoryCard } from './story-card.tsx'

type Props = { readonly playground: Playground }

const listedMax = 4
const itemsMax = 20

/** Beside a tick, these names would claim a choice even in a run that has made none. */
const propertyLabels = new Map([
  ['one value is chosen', 'at most one value is chosen'],
  ['one value is chosen per slot', 'at most one value is chosen per slot'],
])

/** The violation or the story, the nodes' states, and what has happened so far. */
export function SidePanel({ playground }: Props): JSX.Element {
  const { session, playable } = playground
  const violation = playground.violation.value
  const views = listViews(playground.drawing.value)
  const { properties, violations, edits, now } = session
  const operations = playable.listOperations(session).slice(-listedMax)
  const exercised = session.listExercised()
  const remarks = playable.lecture?.remarks?.(session.run.simulation.states as never) ?? []
  return (
    <aside class={`play-side ${playable.lecture ? 'lecture' : ''}`}>
      <BugCard playground={playground} />
      {(!violation || playground.story.value) && <StoryCard playground={playground} />}
      {violation && <ViolationCard playground={playground} violation={violation} />}
      <ProtocolPanels nodes={playground.nodes.value} views={views} format={formatField} />
      <ul aria-label="Requests">
        {operations.map(({ process, input, outcome, output, returned }, index) => (
          <li key={index}>
            <b>{getClientName(process)}</b>{' '}
            {(isObject(input) ? Object.values(input) : [input ?? ''])
              .map((part) => (typeof part === 'string' ? part : shortJson(part, 30)))
              .join(' ')}
            {' → '}
            {returned === null
              ? `no answer${playable.isAbandoned(session, operations[index]!) ? '; the client gave up' : ' yet'}`
              : `${outcome} ${output == null ? '' : shortJson(output, 40)}`}
          </li>
        ))}
        {remarks.map((remark) => (
          <li key={remark}>{remark}</li>
        ))}
      </ul>
      <p class="play-properties">
        {properties.map(({ name }) => {
          const found = violations.find(({ property }) => property === name)
          return found ? (
            <Button
              key={name}
              class="badge bad"
              onClick={() => {
                playground.violation.value = found
              }}
            >
              ✗ {formatProperty(name)}
            </Button>
          ) : (
            <span key={name}>
              {exercised.includes(name)
                ? `✓ ${formatProperty(name)}`
                : `– ${formatProperty(name)} (not exercised yet)`}
            </span>
          )
        })}
      </p>
      <ol aria-label="Actions so far">
        {edits
          .filter(({ at }) => at < now)
          .slice(-listedMax)
          .map(({ at, label }) => (
            <li key={`${at} ${label}`}>
              <Button
                class="link"
                title="Rewind to just before it"
                onClick={() => playground.rewind(at)}
              >
                {formatTime(at - (at % 1000))}
              </Button>{' '}
              {label}
            </li>
          ))}
      </ol>
      <p class="play-help">
        Click a node or a message to inspect it. Keys: <kbd>1</kbd>–<kbd>9</kbd> a node,{' '}
        <kbd>M</kbd> then <kbd>Enter</kbd> a message, <kbd>Space</kbd> <kbd>←</kbd> <kbd>→</kbd> the
        clock, <kbd>H</kbd> heal, <kbd>N</kbd> <kbd>P</kbd> a story's steps. Liveness is not
        checked.{' '}
        <Button class="link" onClick={() => download('plan.json', session.exportPlan())}>
          Save the plan
        </Button>
      </p>
    </aside>
  )
}

/** The protocols' views, with the drawing's own panel if it has one. */
export function listViews(drawing: ProtocolDrawing | undefined): ProtocolView[] {
  return embeddedViews.map((view) =>
    drawing?.Panel && view.kinds.includes(drawing.kinds[0]!)
      ? { ...view, Panel: drawing.Panel }
      : view,
  )
}

function formatProperty(name: string): string {
  return propertyLabels.get(name) ?? name
}

/** Formats a field with its contents. Of a long collection, the newest items are shown. */
function formatField(value: unknown): string {
  const children = [...(listNamedChildren(value) ?? [])]
  if (children.length === 0) return shortJson(value)
  const isList = Array.isArray(value) || value instanceof Set
  const items = children
    .slice(-itemsMax)
    .map(([key, item]) => `${isList ? '' : `${key}: `}${shortJson(item)}`)
  if (children.length > itemsMax) items.unshift(`… ${children.length - itemsMax} more`)
  return isList ? `[${items.join(', ')}]` : `{${items.join(', ')}}`
}

function ViolationCard({ playground, violation }: Props & { violation: Violation }) {
  const { property, at, message } = violation
  const save = () =>
    download(
      'failure.json',
      playground.playable.createRecord(playground.session.getPlan(at), property),
    )
  return (
    <div class="play-card violated" role="alert">
      <p>
        <b>✗ {formatProperty(property)}</b> is violated at {formatTime(at)}
      </p>
      <p class="reason">{message}</p>
      <Button onClick={() => playground.showTrace(violation)}>Shrink and explain</Button>{' '}
      <Button onClick={() => playground.togglePlaying()}>Go on</Button>{' '}
      <Button onClick={save}>Save</Button>
      <small>
        <code>npx lightcone explain failure.json</code> makes the saved file a regression test.
      </small>
    </div>
  )
}

function download(name: string, value: unknown): void {
  const href = URL.createObjectURL(new Blob([serialize(value)], { type: 'application/json' }))
  Object.assign(document.createElement('a'), { href, download: name }).click()
  URL.revokeObjectURL(href)
}
