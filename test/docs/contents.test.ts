import { expect, test } from 'vitest'
import { listPages, readContents } from '../../site/contents.mjs'
import { readManual } from './pages.ts'

const parts = readContents('.')

test('the manual has six parts', () => {
  expect(parts.map(({ text }) => text)).toEqual([
    'Start',
    'Guides',
    'Reference',
    'Internals',
    'Catalogue',
    'Evidence',
  ])
})

test('every written page is listed once, by the index or by an overview that it lists', () => {
  const isWritten = (path: string) => /^docs\/(?!reference\/|README\.md)/.test(path)
  const written = readManual().map(({ path }) => path)
  expect(parts.flatMap(listPages).filter(isWritten).sort()).toEqual(
    written.filter(isWritten).sort(),
  )
})
