import { useLayoutEffect, useRef } from 'preact/hooks'
import { formatCount } from '../format-count.ts'
import { useViewer } from '../viewer-context.ts'

/**
 * The event search box, with buttons for the previous and next match.
 * @param matchIndex index of the selected event among the matches; −1 if it is not one
 */
export function Search({ count, matchIndex }: { count: number; matchIndex: number }) {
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
          <button type="button" aria-label="Previous match" onClick={() => viewer.goToMatch(-1)}>
            ↑
          </button>
          <button type="button" aria-label="Next match" onClick={() => viewer.goToMatch(1)}>
            ↓
          </button>
        </>
      )}
    </search>
  )
}
