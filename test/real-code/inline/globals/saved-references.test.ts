import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'

test('a saved function is detected after other tests, in optimized code', { tags: 'slow' }, () => {
  const entry = pathToFileURL(join(builtPackage(), 'dist/entries/inline.js'))
  const script = 'test/real-code/inline/globals/saved-references.mjs'
  const { status, stderr } = spawnSync(process.execPath, [script, entry.href], { encoding: 'utf8' })
  expect(status, stderr).toBe(0)
})
