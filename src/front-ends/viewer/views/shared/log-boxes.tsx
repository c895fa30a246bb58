import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { isObject } from '../../../../simulator/data/kind.ts'
import { scrollable } from '../../controls/scrollable.ts'
import { getEpochHue } from '../../model/hues.ts'

/** One log entry. */
export interface LogBox {
  /** Defaults to the epoch. */
  readonly text?: string | undefined
  /** The entry's term, ballot or view, which determines the colour. */
  readonly epoch: number | string
  /** Committed, or chosen. */
  readonly isCommitted: boolean
  readonly title: string
  /** The entry, which the playground names below `text`. */
  readonly content?: { readonly type: string; readonly command?: unknown }
}

/** One node's log. */
export interface LogRow {
  readonly id: string
  readonly up: boolean
  /** The caption below the node's name. */
  readonly note: string
  /** The index of the first box. */
  readonly first: number
  readonly boxes: readonly (LogBox | null)[]
  readonly getCellClass?: (index: number) => string
}

const maxBoxes = 24
/** Of more columns than this, only the first and every fifth are numbered. */
const numberedColumnsMax = 9

/** Draws logs as rows, aligned by index. */
export function LogBoxes({
  rows,
  explanation,
}: {
  rows: readonly LogRow[]
  explanation: string
}): JSX.Element {
  const last = Math.max(0, ...rows.map(({ first, boxes }) => first + boxes.length - 1))
  const start = Math.max(last - maxBoxes + 1, Math.min(...rows.map(({ first }) => first)))
  const indexes = Array.from(
    { length: Math.max(0, last - start + 1) },
    (_, offset) => start + offset,
  )
  const isNumbered = (index: number) =>
    indexes.length <= numberedColumnsMax || index % 5 === 0 || index === start
  const scroller = useRef<HTMLDivElement>(null)
  // Keep the newest entries in view.
  useEffect(() => {
    scroller.current!.scrollLeft = scroller.current!.scrollWidth
  }, [last, start])
  return (
    <figure class="log-boxes">
      <div ref={scroller} class="log-scroll" {...scrollable}>
        <table>
          <thead>
            <tr>
              <th scope="col">{start > 1 ? `from ${start}` : ''}</th>
              {indexes.map((index) => (
                <th key={index} scope="col">
                  {isNumbered(index) ? index : ''}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map(({ id, up, note, first, boxes, getCellClass }) => (
              <tr key={id} class={up ? '' : 'down'}>
                <th scope="row" title={note}>
                  <b>{id}</b>
                  <small>{note}</small>
                </th>
                {indexes.map((index) => {
                  const box = boxes[index - first]
                  if (index < first)
                    return <td key={index} class="compacted" title="in the snapshot" />
                  return (
                    <td key={index} class={getCellClass?.(index)}>
                      {box && <Box {...box} />}
                    </td>
                  )
                })}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <figcaption>{explanation}</figcaption>
    </figure>
  )
}

function Box({ epoch, text = `${epoch}`, isCommitted, title, content }: LogBox) {
  const colour = `var(--hue-${getEpochHue(`${epoch}`)})`
  return (
    <span
      class={`box ${isCommitted ? 'settled' : ''}`}
      style={{ '--colour': colour }}
      title={title}
    >
      {text}
      {content && <small>{formatContent(content)}</small>}
    </span>
  )
}

function formatContent({ type, command }: NonNullable<LogBox['content']>): string {
  if (!isObject(command) || !('f' in command))
    return { noOp: 'no-op', register: 'session', configuration: 'config' }[type] ?? ''
  if (command.f === 'write' && 'key' in command && 'value' in command)
    return `${command.key}=${command.value}`.slice(0, 7)
  return String(command.f)
}
