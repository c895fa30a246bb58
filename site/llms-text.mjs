// Writes llms.txt, an index of the manual for language models, with the Markdown of its pages.
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { listPages, readContents } from './contents.mjs'

const INTRODUCTION = `# lightcone

> Deterministic simulation testing for distributed systems, in TypeScript.

The cheat sheet is enough to begin. The package has the same pages in node_modules/lightcone/docs.
`

/** `base` is the path under which the site is served, with both slashes. */
export function writeLlmsText(repository, dist, base) {
  const sections = readContents(repository).map((part) => {
    const pages = listPages(part)
    for (const { path } of pages) cpSync(join(repository, path), join(dist, path))
    const links = pages.map(({ text, path }) => `- [${text}](${base}${path})\n`)
    return `## ${part.text}\n\n${links.join('')}`
  })
  // The pages link to the generated reference, which the index does not list page by page.
  cpSync(join(repository, 'docs'), join(dist, 'docs'), { recursive: true })
  writeFileSync(join(dist, 'llms.txt'), [INTRODUCTION, ...sections].join('\n'))
}
