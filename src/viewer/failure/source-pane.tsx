import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { splitLocation } from '../../explore/recording/step-locations.ts'
import { Button } from '../controls/button.tsx'
import { findOpeningStep } from '../model/summary-steps.ts'
import { useViewer } from '../viewer-context.ts'
import { addBreaks } from './whole-words.tsx'

/**
 * The code of a step, at one of its locations, at the failure or at a planted bug. Give each step its
 * own `key`.
 * @param summaryIndex The step's index in the summary, or −1.
 */
export function SourcePane({
  locations,
  summaryIndex,
}: {
  locations: readonly string[]
  summaryIndex: number
}): JSX.Element | null {
  const failure = useViewer().embedded.origin.told
  const code = useRef<HTMLPreElement>(null)
  const [chosen, choose] = useState<string>()
  const failedAt = failure?.overview.source
  // A step without code, such as a crash, falls back to the failure, or to the last code that ran.
  const fallback =
    locations.length === 0 ? failure?.overview.steps.findLast(({ source }) => source) : undefined
  const planted = failure?.bugs.flatMap(({ source }) => source ?? []) ?? []
  // A bug that only omits something may mark no step, and the page still opens on its line.
  const showsBug =
    failure !== null &&
    (failure.overview.steps[summaryIndex]?.departure !== undefined ||
      summaryIndex === findOpeningStep(failure.overview))
  const formatChoice = (choice: string) => {
    if (planted.includes(choice)) return `◆ ${choice}`
    if (choice === failedAt) return `✗ ${choice}`
    return fallback ? `step ${fallback.number}: ${choice}` : choice
  }
  const own = [...locations, failedAt ?? fallback?.source ?? '']
  const choices = [...new Set(showsBug ? [...planted, ...own] : [...own, ...planted])].filter(
    (choice) => {
      const { file, line } = splitLocation(choice)
      return failure?.sources[file]?.[line] !== undefined
    },
  )
  const location = chosen ?? choices[0]
  useLayoutEffect(() => {
    const marked = code.current?.querySelector('mark')
    if (!marked) return
    const pane = code.current!
    // The pane starts with a whole line. Its size is known only once the diagram has been laid out.
    const observer = new ResizeObserver(() => {
      const top = marked.offsetTop - pane.clientHeight / 4
      const lines = [...pane.children] as HTMLElement[]
      pane.scrollTop = lines.find(({ offsetTop }) => offsetTop >= top)!.offsetTop
    })
    observer.observe(pane)
    return () => observer.disconnect()
  }, [location])
  if (location === undefined) return null
  const { file, line: markedLine } = splitLocation(location)
  const lines = failure!.sources[file]!
  // The file may have further excerpts, with gaps between them.
  let first = markedLine
  while (first - 1 in lines) first--
  const rows: JSX.Element[] = []
  for (let line = first; line in lines; line++) {
    const Line = line === markedLine ? 'mark' : 'span'
    rows.push(
      <Line key={line} data-line={line}>
        {addBreaks(lines[line]!)}
      </Line>,
    )
  }
  return (
    <section class="source" aria-label="Source">
      <h2>
        {choices.map((choice) => (
          <Button key={choice} aria-pressed={choice === location} onClick={() => choose(choice)}>
            {formatChoice(choice)}
          </Button>
        ))}
      </h2>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, so the keyboard must reach it */}
      <pre ref={code} tabIndex={0}>
        {rows}
      </pre>
    </section>
  )
}
