import type { JSX } from 'preact'
import { Grid } from './grid.tsx'

/** A cell's text, optionally with a status colour. `open` means pending. */
export type GridCell = string | number | readonly [text: string | number, tone: Tone]

/** The colour of a cell; `open` means pending. */
export type Tone = 'good' | 'open' | 'bad' | ''

export interface GridRow {
  readonly id: string
  readonly up?: boolean
  readonly cells: readonly GridCell[]
}

/** A table with a row per node, key or range. The first heading labels the row ids. */
export function StateGrid({
  headings,
  rows,
  maxRows = 50,
}: {
  headings: readonly string[]
  rows: readonly GridRow[]
  maxRows?: number
}): JSX.Element {
  return (
    <Grid titles={headings}>
      {rows.slice(0, maxRows).map((row) => (
        <StateRow key={row.id} {...row} />
      ))}
      {rows.length > maxRows && (
        <tr>
          <td colSpan={headings.length}>and {rows.length - maxRows} more</td>
        </tr>
      )}
    </Grid>
  )
}

export function StateRow({ id, up = true, cells }: GridRow): JSX.Element {
  return (
    <tr class={up ? '' : 'down'}>
      <th scope="row">{id}</th>
      {cells.map((cell, column) => {
        const [text, tone] = typeof cell === 'object' ? cell : [cell, '']
        return (
          <td key={column} class={tone}>
            {text}
          </td>
        )
      })}
    </tr>
  )
}
