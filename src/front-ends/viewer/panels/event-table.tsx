import { useComputed, useSignal, useSignalEffect } from '@preact/signals'
import type { JSX } from 'preact'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { formatCount } from '../../../simulator/kernel/number-format.ts'
import { formatTime } from '../../../simulator/kernel/time.ts'
import type { EventKind } from '../../../simulator/trace/journal.ts'
import { Button } from '../controls/button.tsx'
import { WholeWords } from '../failure/whole-words.tsx'
import { useViewer } from '../viewer-context.ts'

/** In pixels. A row has two lines. */
const rowHeight = 34
const overscanRows = 8

/** A virtualized table of all events, synchronized with the diagram. */
export function EventTable(): JSX.Element {
  const viewer = useViewer()
  const scroller = useRef<HTMLDivElement>(null)
  const viewport = useSignal({ top: 0, height: 600 })
  const rows = useComputed(() => {
    const { timeline } = viewer.run.value
    // Per entry (index in the event log): 0 if it is causally unrelated to the selected event.
    const cone = viewer.display.hidesOutside.value ? viewer.cone.value : null
    const entries = viewer.matches.value ?? [...timeline.times.keys()]
    return cone === null ? entries : entries.filter((entry) => cone[entry] !== 0)
  })
  const measure = () => {
    // The observer also reports the removal of the table.
    const element = scroller.current
    if (element !== null) viewport.value = { top: element.scrollTop, height: element.clientHeight }
  }
  useEffect(() => {
    const observer = new ResizeObserver(measure)
    observer.observe(scroller.current!)
    measure()
    return () => observer.disconnect()
  }, [])
  useSignalEffect(() => {
    const element = scroller.current
    const rowIndex = rows.value.indexOf(viewer.cursor.value)
    if (element === null || rowIndex < 0) return
    const top = rowIndex * rowHeight
    const { scrollTop, clientHeight } = element
    if (top < scrollTop + rowHeight || top > scrollTop + clientHeight - 3 * rowHeight)
      element.scrollTop = top - clientHeight / 2
  })
  const { timeline } = viewer.run.value
  const { top, height } = viewport.value
  const first = Math.max(0, Math.floor(top / rowHeight) - overscanRows)
  const last = Math.min(rows.value.length, Math.ceil((top + height) / rowHeight) + overscanRows)
  const timeLength = useComputed(() => {
    const { times } = viewer.run.value.timeline
    return times.reduce(
      (longest, time) => Math.max(longest, formatTime(time).length),
      'Time'.length,
    )
  })
  return (
    <div class="events">
      <Search count={rows.value.length} matchIndex={rows.value.indexOf(viewer.cursor.value)} />
      <div ref={scroller} class="rows" onScroll={measure}>
        <table
          aria-rowcount={rows.value.length + 1}
          style={{
            marginTop: `${first * rowHeight}px`,
            marginBottom: `${(rows.value.length - last) * rowHeight}px`,
          }}
        >
          <thead>
            <tr aria-rowindex={1}>
              <th scope="col" style={{ width: `${timeLength.value + 0.5}ch` }}>
                Time
              </th>
              <th scope="col">Event</th>
            </tr>
          </thead>
          <tbody>
            {rows.value.slice(first, last).map((entry, rowIndex) => {
              const event = timeline.event(entry)
              const isSelected = entry === viewer.cursor.value
              return (
                <tr
                  key={entry}
                  aria-rowindex={first + rowIndex + 2}
                  class={`${isSelected ? 'chosen' : ''} ${getRowClass(event.kind)}`}
                  {...(isSelected && { 'aria-current': 'true' as const })}
                >
                  <td>{formatTime(event.at)}</td>
                  <td>
                    <Button
                      title={timeline.describe(entry)}
                      tabIndex={isSelected ? 0 : -1}
                      onClick={() => viewer.select(entry)}
                    >
                      <span>
                        <WholeWords text={timeline.describe(entry)} />
                      </span>
                    </Button>
                  </td>
                </tr>
              )
            })}
          </tbody>
        </table>
      </div>
    </div>
  )
}

function getRowClass(kind: EventKind): string {
  if (kind === 'violation' || kind === 'crash' || kind === 'lost' || kind === 'corrupted')
    return 'bad'
  if (kind === 'fault' || kind === 'fault-end' || kind === 'heal') return 'fault'
  return ['note', 'output', 'invoke', 'return'].includes(kind) ? 'client' : ''
}

/**
 * The event search box, with buttons for the previous and next match.
 * @param matchIndex index of the selected event among the matches; −1 if it is not one
 */
function Search({ count, matchIndex }: { count: number; matchIndex: number }) {
  const viewer = useViewer()
  const input = useRef<HTMLInputElement>(null)
  const isSearching = viewer.isSearching.value
  useLayoutEffect(() => {
    if (isSearching) input.current?.select()
  }, [isSearching])
  const hasQuery = viewer.matches.value !== null
  const onKey = (event: KeyboardEvent) => {
    const { key, shiftKey } = event
    if (key === 'Escape') {
      viewer.query.value = ''
      input.current?.blur()
    } else if (key === 'ArrowDown' || (key === 'Enter' && !shiftKey)) viewer.goToMatch(1)
    else if (key === 'ArrowUp' || key === 'Enter') viewer.goToMatch(-1)
    else return
    event.preventDefault()
  }
  return (
    <search class="search">
      <input
        ref={input}
        type="search"
        aria-label="Search the events"
        placeholder="Words in any order: lost n3 vote (/)"
        value={viewer.query.value}
        onInput={(event) => {
          viewer.query.value = event.currentTarget.value
        }}
        onKeyDown={onKey}
        onBlur={() => {
          viewer.isSearching.value = false
        }}
      />
      <output>
        {hasQuery && matchIndex >= 0 && `${formatCount(matchIndex + 1)} of `}
        {formatCount(count)}
      </output>
      {hasQuery && (
        <>
          <Button aria-label="Previous match" onClick={() => viewer.goToMatch(-1)}>
            ↑
          </Button>
          <Button aria-label="Next match" onClick={() => viewer.goToMatch(1)}>
            ↓
          </Button>
        </>
      )}
    </search>
  )
}
