/**
 * Region markers let one file serve as an exercise's solution, starter code and wrong answers. A
 * region starts with `// <grant-vote>` and ends with `// </grant-vote>`.
 */
const REGION_START = /^([ \t]*)\/\/ <([a-z0-9-]+)>[ \t]*$/
const REGION_END = /^[ \t]*\/\/ <\/([a-z0-9-]+)>[ \t]*$/

/**
 * Replaces the contents of the named regions.
 * @throws Error if a region is missing or not closed.
 */
export function replaceRegions(text: string, regions: ReadonlyMap<string, string>): string {
  const missing = new Set(regions.keys())
  const lines: string[] = []
  /** The region whose original lines are being skipped. */
  let replaced: string | null = null
  for (const line of text.split('\n')) {
    if (replaced !== null) {
      if (REGION_END.exec(line)?.[1] !== replaced) continue
      replaced = null
    }
    lines.push(line)
    const [, indent = '', name = ''] = REGION_START.exec(line) ?? []
    const replacement = regions.get(name)
    if (replacement === undefined) continue
    missing.delete(name)
    lines.push(...reindent(replacement, indent))
    replaced = name
  }
  if (replaced !== null) throw new Error(`'// <${replaced}>' has no '// </${replaced}>'`)
  if (missing.size > 0) throw new Error(`there is no '// <${[...missing].join(">', '// <")}>'`)
  return lines.join('\n')
}

export function stripRegionMarkers(text: string, except: readonly string[] = []): string {
  return text
    .split('\n')
    .filter((line) => {
      const name = REGION_START.exec(line)?.[2] ?? REGION_END.exec(line)?.[1]
      return name === undefined || except.includes(name)
    })
    .join('\n')
}

/** Returns the index of the line on which the first region starts, or 0. */
export function findFirstRegion(text: string): number {
  return Math.max(
    0,
    text.split('\n').findIndex((line) => REGION_START.test(line)),
  )
}

function reindent(text: string, indent: string): string[] {
  const lines = text.replace(/\n$/, '').split('\n')
  if (lines.length === 1 && lines[0] === '') return []
  const commonIndent = Math.min(
    ...lines.filter((line) => line.trim() !== '').map((line) => /^ */.exec(line)![0].length),
  )
  return lines.map((line) => (line.trim() === '' ? '' : indent + line.slice(commonIndent)))
}

export function hasRegion(text: string, name: string): boolean {
  return text.includes(`// <${name}>`)
}

/** Whether an offset lies in a region with the given name. */
export function isInRegion(text: string, name: string, offset: number): boolean {
  return [...text.matchAll(new RegExp(`// <${name}>[^]*?// </${name}>`, 'g'))].some(
    ({ index, 0: region }) => index <= offset && offset < index + region.length,
  )
}
