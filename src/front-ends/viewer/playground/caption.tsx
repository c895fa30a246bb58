import type { JSX } from 'preact'

/** Longer contents of a message are shown only in the whole line. */
const dataLengthMax = 52

/** A line of a summary, reduced to its event and effects. A click shows the whole line. */
export function Caption({ line }: { line: string }): JSX.Element {
  const { eventParts, effects } = splitLine(line)
  return (
    <details class="play-caption">
      <summary>
        {eventParts.map((part, index) =>
          part.startsWith('{')
            ? part.length <= dataLengthMax && (
                <span key={index} class="data">
                  {part}
                </span>
              )
            : part,
        )}
        <small>{effects.replace(/(?:^|[;,] )given \{.*/, '')}</small>
      </summary>
      {line}
    </details>
  )
}

/** The parts of the event alternate between words and data in braces. */
function splitLine(line: string): { eventParts: string[]; effects: string } {
  const eventParts = ['']
  let depth = 0
  let end = 0
  for (; end < line.length; end++) {
    // A colon after the first word only follows the name of the node.
    if (depth === 0 && line.startsWith(': ', end) && end > line.indexOf(' ')) break
    if (line[end] === '{' && depth++ === 0) eventParts.push('')
    eventParts[eventParts.length - 1] += line[end]!
    if (line[end] === '}' && --depth === 0) eventParts.push('')
  }
  return { eventParts, effects: line.slice(end + 2) }
}
