import type { JSX } from 'preact'
import type { FailureSummary } from '../../../failures/explain/summary/summary-text.ts'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { Button } from '../controls/button.tsx'
import { scrollable } from '../controls/scrollable.ts'
import { InevitabilityPanel } from '../forecast/inevitability-panel.tsx'
import { useViewer } from '../viewer-context.ts'
import { addBreaks } from './whole-words.tsx'

/** The most characters that follow the headline on its line. */
const openingLengthMax = 500
/** A longer message, such as a dump, scrolls by itself. The finding of a suite is shorter. */
const unscrolledLinesMax = 40
const unscrolledLengthMax = 6_000
/** More lines are set in two columns, which leaves room for the diagram. */
const oneColumnLinesMax = 4
const wholeListsLinesMax = 10

/** The headline of a failure. While there is a branch, its banner gives each run's verdict instead. */
export function Headline(): JSX.Element | null {
  const viewer = useViewer()
  const { runs, showsExplainedRun, embedded, showsSummary } = viewer
  if (runs.branchRun.value !== null && !showsSummary.value) return null
  const [violation] = runs.baseline.value.recording.violations
  // The explanation describes one run, usually the shrunk one.
  const overview = showsExplainedRun.value ? embedded.origin.explained?.overview : undefined
  if (violation === undefined && overview === undefined) return null
  // The source pane has the code that a headline quotes.
  const headline = overview?.headline.split(', in `')[0] ?? violation!.message.split('\n', 1)[0]!
  const [opening, ...lines] = overview
    ? listMessageLines(overview)
    : ['', ...violation!.message.split('\n').slice(1)]
  const { property } = overview === undefined ? violation! : embedded.origin.explained!
  return (
    <section class="failure" aria-label="What went wrong">
      <p class="headline">
        <Button onClick={() => viewer.showFailure()}>
          ✗ {quoteProperty(headline, property)}
          {opening && <span>: {opening}</span>}
        </Button>
      </p>
      {!showsSummary.value && <InevitabilityPanel />}
      {lines.length > 0 && <MessageLines lines={lines} />}
      {showsSummary.value && overview && <Causes summary={overview} />}
    </section>
  )
}

/** The sentences on what led to the failure. Those on shrinking and notation follow the steps. */
function Causes({ summary }: { summary: FailureSummary }) {
  const { introduction = [], remarks = [], departures = [], ending } = summary
  // Where no message says what is wrong, the start of the ending does.
  const outcome =
    summary.hasPropertyReads || (summary.isLiveness && summary.message === '')
      ? ending.slice(0, 1)
      : []
  const causes = introduction.filter((sentence) => !remarks.includes(sentence))
  const bugs = useViewer().embedded.origin.explained!.bugs.map(
    ({ name, brokenRule }) => `Planted bug “${name}”: ${brokenRule.replaceAll('`', '')}`,
  )
  const sentences = [...outcome, ...bugs, ...causes, ...departures]
  if (sentences.length === 0) return null
  return (
    <div class="causes">
      {sentences.map((sentence, index) => (
        <p key={index}>{sentence}</p>
      ))}
    </div>
  )
}

/** The first line follows the headline. It is empty if the message starts with a long one. */
function listMessageLines({
  message,
  messageLines = [message],
}: FailureSummary): readonly string[] {
  return messageLines[0]!.length > openingLengthMax ? ['', ...messageLines] : messageLines
}

/** The rest of a message of several lines. The trace needs their room, so there they start folded. */
function MessageLines({ lines }: { lines: readonly string[] }) {
  const { showsSummary } = useViewer()
  const isLong = lines.length > unscrolledLinesMax || lines.join('').length > unscrolledLengthMax
  const list = (
    <div
      class={`message-lines ${isLong ? 'is-long' : lines.length > oneColumnLinesMax ? 'has-columns' : ''}`}
      {...(isLong && scrollable)}
    >
      {lines.map((line, index) => (
        <p
          key={index}
          class={keepsNext(lines, index) ? 'keeps-next' : ''}
          style={{ marginLeft: `${getIndent(line)}ch` }}
        >
          {addBreaks(line.trimStart())}
        </p>
      ))}
    </div>
  )
  if (showsSummary.value) return list
  return (
    <details>
      <summary>{pluralize(lines.length, 'more line')}</summary>
      {list}
    </details>
  )
}

/** No column ends with a heading, or inside a list of a short message. */
function keepsNext(lines: readonly string[], index: number): boolean {
  const indent = lines.length > wholeListsLinesMax ? getIndent(lines[index]) : 0
  return getIndent(lines[index + 1]) > indent
}

function getIndent(line = ''): number {
  return line.length - line.trimStart().length
}

/** A property's name is often a sentence, which would run into the rest of the headline. */
function quoteProperty(headline: string, property: string): string {
  if (!headline.startsWith(`${property} `)) return headline
  return `The property “${property}”${headline.slice(property.length)}`
}
