/** Formats rows as aligned columns. The first column is left-aligned, the rest right-aligned. */
export function formatColumns(rows: readonly (readonly string[])[]): string[] {
  const widths = rows[0]!.map((_, column) => Math.max(...rows.map((row) => row[column]!.length)))
  return rows.map((row) =>
    row
      .map((cell, column) =>
        column === 0 ? cell.padEnd(widths[column]!) : cell.padStart(widths[column]!),
      )
      .join('  '),
  )
}

/** Breaks lines longer than `width` at spaces, and indents each continuation past a leading time. */
export function wrapIndented(text: string, width: number): string {
  const wrapLine = (line: string): string[] => {
    const margin = /^ *(?:[\d.]+ (?:µs|ms|s) {2})?/.exec(line)![0].length + 2
    const rows: string[] = []
    let rest = line
    while (rest.length > width) {
      const end = rest.lastIndexOf(' ', width)
      if (end <= margin) break
      rows.push(rest.slice(0, end))
      rest = ' '.repeat(margin) + rest.slice(end + 1)
    }
    return [...rows, rest]
  }
  return text.split('\n').flatMap(wrapLine).join('\n')
}
