import type { JSX } from 'preact'
import { formatRoundedTime } from '../../../failures/explain/event-text.ts'
import type { LogLine } from '../../../failures/recording/annotations.ts'
import { useViewer } from '../viewer-context.ts'

/** More lines are collapsed. */
const openLinesMax = 4

/** What the nodes printed in the explained run, with the node and time of each line. */
export function LogLines({ lines = [] }: { lines: readonly LogLine[] | undefined }): JSX.Element {
  const { times } = useViewer().runs.explained!.timeline
  const rows = lines.map(({ event, node, text }, index) => (
    <div key={index} class="log-line">
      {`> ${text} `}
      <small>
        {event < 0 ? 'before the start' : `${node}, ${formatRoundedTime(times[event]!)}`}
      </small>
    </div>
  ))
  if (rows.length <= openLinesMax) return <div class="logs">{rows}</div>
  return (
    <details class="logs">
      <summary>{rows.length} log lines</summary>
      {rows}
    </details>
  )
}
