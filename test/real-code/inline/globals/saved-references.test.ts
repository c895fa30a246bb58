import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'

test.each([
  ['after other tests, in optimized code', []],
  ['if another entry point has wrapped Date', ['front-ends/testing/fast-check.js']],
])('a saved function is detected %s', { tags: 'slow' }, (_, earlierEntries) => {
  const toUrl = (entry: string) => pathToFileURL(join(builtPackage(), 'dist', entry)).href
  const args = [
    ...earlierEntries.map((entry) => `--import=${toUrl(entry)}`),
    'test/real-code/inline/globals/saved-references.mjs',
    toUrl('entries/inline.js'),
  ]
  const { status, stderr } = spawnSync(process.execPath, args, { encoding: 'utf8' })
  expect(status, stderr).toBe(0)
})
