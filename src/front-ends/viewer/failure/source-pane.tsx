import type { JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { splitLocation } from '../../../failures/explain/step-locations.ts'
import { Button } from '../controls/button.tsx'
import { findOpeningStep } from '../model/summary-steps.ts'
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
  const failure = useViewer().embedded.origin.explained
  const code = useRef<HTMLPreElement>(null)
  const [chosen, choose] = useState<string>()
  const [imported, chooseImported] = useState('')
  // A step's text names a file without its folder.
  const all = [...locations, failure?.overview.source ?? []].flat()
  const complete = (short: string) => all.find((other) => other.endsWith(`/${short}`)) ?? short
  const failedAt = failure?.overview.source && complete(failure.overview.source)
  // A step without code, such as a crash, falls back to the failure, or to the code of its node.
  const located = failure?.overview.steps.filter(({ source }) => source) ?? []
  const ownNode = failure?.overview.steps[summaryIndex]?.node
  const fallback =
    locations.length === 0 && !failedAt
      ? (located.findLast(({ node }) => node === ownNode) ?? located.at(-1))?.source
      : undefined
  const planted = failure?.bugs.flatMap(({ source }) => source ?? []) ?? []
  // A bug that only omits something may mark no step, and the page still opens on its line.
  const showsBug =
    failure !== null &&
    (failure.overview.steps[summaryIndex]?.departure !== undefined ||
      summaryIndex === findOpeningStep(failure.overview))
  const formatChoice = (choice: string) => {
    if (planted.includes(choice)) return `◆ ${choice}`
    if (choice === failedAt) return `✗ ${choice}`
    return choice === fallback ? splitLocation(choice).file : choice
  }
  const own = [...locations.map(complete), failedAt ?? fallback ?? '']
  const choices = [...new Set(showsBug ? [...planted, ...own] : [...own, ...planted])].filter(
    (choice) => {
      const { file, line } = splitLocation(choice)
      return failure?.sources[file]?.[line] !== undefined
    },
  )
  const selected = chosen ?? choices[0]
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
  if (location === undefined) return null
  const { file, line: markedLine } = splitLocation(location)
  const isMarked = imported === '' && location !== fallback
  const imports = failure!.imports?.[splitLocation(selected!).file] ?? []
  const lines = failure!.sources[file]!
  // The file may have further excerpts, with gaps between them.
  let first = markedLine
  while (first - 1 in lines) first--
  const rows: JSX.Element[] = []
  for (let line = first; line in lines; line++) {
    const Line = isMarked && line === markedLine ? 'mark' : 'span'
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
        {rows}
      </pre>
    </section>
  )
}
