import type { ComponentChildren, JSX } from 'preact'

/** A table with a header row of `titles`. Its children are the other rows. */
export function Grid({
  titles,
  children,
}: {
  titles: readonly ComponentChildren[]
  children: ComponentChildren
}): JSX.Element {
  return (
    <table class="grid">
      <thead>
        <tr>
          {titles.map((title, column) => (
            <th key={column} scope="col">
              {title}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>{children}</tbody>
    </table>
  )
}
