import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { readChapters } from '../../../site/chapters.mjs'
import { listPages, readContents } from '../../../site/contents.mjs'
import { writeLlmsText } from '../../../site/llms-text.mjs'
import { listChapters, readCourse } from '../../../src/front-ends/learn/grading/course-folder.ts'
import { readManual } from './pages.ts'

const parts = readContents('.')
const pagePaths = parts.flatMap(listPages).map(({ path }) => path)

test('the manual has seven parts', () => {
  expect(parts.map(({ text }) => text)).toEqual([
    'Start',
    'Guides',
    'How-to',
    'Reference',
    'Catalogue',
    'Evidence',
    'Internals',
  ])
})

test('no guide links to the internals', () => {
  const guides = parts.slice(0, 2).flatMap(listPages)
  expect(guides.filter(({ path }) => readFileSync(path, 'utf8').includes('internals/'))).toEqual([])
})

test('every written page is listed once, by the index or by an overview that it lists', () => {
  const isWritten = (path: string) => /^docs\/(?!reference\/|README\.md)/.test(path)
  const written = readManual().map(({ path }) => path)
  expect(pagePaths.filter(isWritten).sort()).toEqual(written.filter(isWritten).sort())
})

test("the site's sidebar has no group without a page", () => {
  const listEmptyGroups = (item): string[] =>
    listPages(item).length === 0 ? [item.text] : (item.items ?? []).flatMap(listEmptyGroups)
  expect(parts.flatMap(listEmptyGroups)).toEqual([])
})

test("the site's search gets the text of every chapter of the course", () => {
  const chapters = readChapters('.')
  expect(chapters).toHaveLength(listChapters(readCourse('course')).length)
  expect(chapters.find(({ text }) => text.includes('The FLP theorem')).path).toBe(
    'chapters/models.md',
  )
})

test('llms.txt links to the Markdown of every page, with the cheat sheet first', () => {
  const site = mkdtempSync(join(tmpdir(), 'lightcone-site-'))
  onTestFinished(() => rmSync(site, { recursive: true }))
  writeLlmsText('.', site, '/manual/')
  const paths = readFileSync(join(site, 'llms.txt'), 'utf8').match(/(?<=\]\(\/manual\/).*(?=\))/g)!
  expect(paths).toEqual(pagePaths)
  expect(paths[0]).toBe('docs/cheat-sheet.md')
  for (const path of paths)
    expect(readFileSync(join(site, path), 'utf8')).toBe(readFileSync(path, 'utf8'))
})
