import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { listStepLocations, splitLocation } from '../../../failures/explain/step-locations.ts'
import { Button } from '../controls/button.tsx'
import { findOpeningStep, findTraceStep } from '../model/summary-steps.ts'
import { useViewer } from '../viewer-context.ts'
import { addBreaks } from './whole-words.tsx'

/**
 * The code of a step, at one of its locations, at the failure or at a planted bug, or a file that this
 * code imports. Give each step its own `key`.
 * @param summaryIndex The step's index in the summary, or −1.
 */
export function SourcePane({
  locations,
  summaryIndex,
}: {
  locations: readonly string[]
  summaryIndex: number
}): JSX.Element | null {
  const { embedded, runs, cursor } = useViewer()
  const failure = embedded.origin.explained!
  const { overview, steps, sources } = failure
  const code = useRef<HTMLPreElement>(null)
  const [chosen, choose] = useState<string>()
  const [imported, chooseImported] = useState('')
  // A step's text names a file without its folder.
  const all = [...locations, overview.source ?? []].flat()
  const complete = (short: string) => all.find((other) => other.endsWith(`/${short}`)) ?? short
  const failedAt = complete(overview.source ?? '')
  const planted = failure.bugs.flatMap(({ source }) => source ?? [])
  const isOpening = summaryIndex === findOpeningStep(overview)
  const step = overview.steps[summaryIndex]
  const event = step?.event ?? cursor.value
  const { timeline, flights } = runs.explained!
  // A lost message has the code of the step that sent it.
  const sent = flights.find(({ end, status }) => end === event && status === 'lost')?.origin ?? -1
  const sender = overview.steps.find((it) => it.event === sent) ?? steps[findTraceStep(steps, sent)]
  const own = locations.length === 0 && sender ? listStepLocations(sender) : locations
  // A bug that only omits something may mark no step, and the page still opens on its line.
  const bugs = isOpening || step?.departure !== undefined ? planted : []
  const cause = timeline.entryCauses[timeline.listEntries('violation')[0]!]
  const thrownAt = event === cause && step?.kind !== 'call' ? failedAt : ''
  const relevant = [...bugs, thrownAt, ...own.map(complete), isOpening ? failedAt : '']
  const choices = [...new Set([...relevant, failedAt, ...planted])].filter((choice) => {
    const { file, line } = splitLocation(choice)
    return sources[file]?.[line] !== undefined
  })
  const formatChoice = (choice: string) =>
    `${planted.includes(choice) ? '◆ ' : choice === failedAt ? '✗ ' : ''}${choice}`
  const selected = chosen ?? choices.find((choice) => relevant.includes(choice)) ?? ''
  const location = imported === '' ? selected : `${imported}:1`
  useLayoutEffect(() => {
    const marked = code.current?.querySelector<HTMLElement>('.located')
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
  if (Object.keys(sources).length === 0) return null
  const { file, line: markedLine } = splitLocation(location)
  const imports = failure.imports?.[splitLocation(selected).file] ?? []
  const lines = sources[file] ?? {}
  // The file may have further excerpts, with gaps between them.
  let first = markedLine
  while (first - 1 in lines) first--
  const rows: JSX.Element[] = []
  for (let line = first; line in lines; line++) {
    const Line = imported === '' && line === markedLine ? 'mark' : 'span'
    rows.push(
      <Line key={line} data-line={line} class={line === markedLine ? 'located' : undefined}>
        {addBreaks(lines[line]!)}
      </Line>,
    )
  }
  return (
    <section class="source" aria-label="Source">
      <h2>
        {choices.map((choice) => (
          <Button
            key={choice}
            aria-pressed={imported === '' && choice === location}
            onClick={() => {
              choose(choice)
              chooseImported('')
            }}
          >
            {formatChoice(choice)}
          </Button>
        ))}
        {imports.length > 0 && (
          <select
            aria-label="Imported file"
            value={imported}
            onChange={({ currentTarget }) => chooseImported(currentTarget.value)}
          >
            <option value="">Imported files…</option>
            {imports.map((name) => (
              <option key={name} value={name}>
                {name}
              </option>
            ))}
          </select>
        )}
      </h2>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, so the keyboard must reach it */}
      <pre ref={code} tabIndex={0}>
        {location === '' ? <span>This step has no code of its own.</span> : rows}
      </pre>
    </section>
  )
}
