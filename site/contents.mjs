// Reads the manual's table of contents, from which the site's sidebar and search weights follow.
import { readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

const INDEX = 'docs/README.md'

/** The index has one entry for each of these pages, which list further ones. */
const OVERVIEWS = ['docs/recipes/README.md', 'docs/catalogue.md', 'docs/internals/README.md']

/** A heading, or a list item or table row that begins with a link to a whole page. */
const HEADING_OR_ENTRY = /^(#{2,3}) (.+)$|^[-|] \[(.+?)\]\(([^)#]+\.md)\)/gm

/**
 * Returns the parts of the manual, each as `{ text, items }`. An item is a group, which has the same
 * form, or a page, as `{ text, path }` with its path in the repository. An overview has both.
 */
export function readContents(repository, page = INDEX) {
  const markdown = readFileSync(join(repository, page), 'utf8')
  const parts = []
  let group
  for (const [, level, heading, text, link] of markdown.matchAll(HEADING_OR_ENTRY)) {
    if (heading !== undefined) {
      const siblings = level === '##' ? parts : parts.at(-1).items
      group = { text: heading, items: [] }
      siblings.push(group)
      continue
    }
    const path = posix.join(posix.dirname(page), link)
    const items = OVERVIEWS.includes(path) ? readContents(repository, path) : undefined
    group.items.push({ text, path, items })
  }
  return parts.filter((part) => listPages(part).length > 0)
}

/** Returns the titles and paths of the pages in a part, a group or an overview, at any depth. */
export function listPages({ text, path, items = [] }) {
  return [...(path === undefined ? [] : [{ text, path }]), ...items.flatMap(listPages)]
}
