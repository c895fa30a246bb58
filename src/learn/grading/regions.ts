/**
 * Marked regions of a file, by which an exercise, its solution and its wrong answers are one text:
 *
 *     // <grant-vote>
 *     …
 *     // </grant-vote>
 */
const begin = /^([ \t]*)\/\/ <([a-z0-9-]+)>[ \t]*$/
const end = /^[ \t]*\/\/ <\/([a-z0-9-]+)>[ \t]*$/

/** The text with other content in some of its regions, by their names. @throws Error for a region that it lacks. */
export function withRegions(text: string, regions: ReadonlyMap<string, string>): string {
  const missing = new Set(regions.keys())
  const lines: string[] = []
  /** The region that is being left out. */
  let replaced: string | null = null
  for (const line of text.split('\n')) {
    if (replaced !== null) {
      if (end.exec(line)?.[1] !== replaced) continue
      replaced = null
    }
    lines.push(line)
    const [, indent = '', name = ''] = begin.exec(line) ?? []
    const other = regions.get(name)
    if (other === undefined) continue
    missing.delete(name)
    lines.push(...indented(other, indent))
    replaced = name
  }
  if (replaced !== null) throw new Error(`'// <${replaced}>' has no '// </${replaced}>'`)
  if (missing.size > 0) throw new Error(`there is no '// <${[...missing].join(">', '// <")}>'`)
  return lines.join('\n')
}

/** The text as who learns gets it. */
export function withoutMarks(text: string): string {
  return text
    .split('\n')
    .filter((line) => !(begin.test(line) || end.test(line)))
    .join('\n')
}

function indented(text: string, indent: string): string[] {
  const lines = text.replace(/\n$/, '').split('\n')
  if (lines.length === 1 && lines[0] === '') return []
  const own = Math.min(
    ...lines.filter((line) => line.trim() !== '').map((line) => /^ */.exec(line)![0].length),
  )
  return lines.map((line) => (line.trim() === '' ? '' : indent + line.slice(own)))
}
