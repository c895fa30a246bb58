import { extractFiles, type Page } from './pages.ts'

/** The files of a page, as written or after one of its `diff` blocks. */
export interface Example {
  readonly files: Readonly<Record<string, string>>
  /** The `text failure` block after the diff. Without one, the example's test must pass. */
  readonly failure?: string
  /** The `text output` block after the diff: what the passing test prints. */
  readonly output?: string
}

/**
 * Returns the example as written, and one for each `diff <file>` block. A `cumulative` diff applies
 * to the result of the previous one, and an `independent` diff to the files as written.
 */
export function extractExamples(page: Page, diffs: 'cumulative' | 'independent'): Example[] {
  const examples: Example[] = [
    { files: Object.fromEntries(extractFiles(page).map(({ name, text }) => [name, text])) },
  ]
  for (const [index, { info, text }] of page.blocks.entries()) {
    const [language, name = ''] = info.split(' ')
    if (language !== 'diff') continue
    const { files } = examples.at(diffs === 'cumulative' ? -1 : 0)!
    const next = page.blocks[index + 1]
    examples.push({
      files: { ...files, [name]: text.split(/^@@\n/m).reduce(applyHunk, files[name] ?? '') },
      ...(next?.info === 'text failure' && { failure: next.text }),
      ...(next?.info === 'text output' && { output: next.text }),
    })
  }
  return examples
}

function applyHunk(source: string, hunk: string): string {
  const linesExcept = (sign: string) =>
    hunk
      .split(/^/m)
      .filter((line) => !line.startsWith(sign))
      .map((line) => line.slice(1))
      .join('')
  const parts = source.split(linesExcept('+'))
  if (parts.length !== 2) throw new Error(`This diff must match its file exactly once:\n${hunk}`)
  return parts.join(linesExcept('-'))
}
