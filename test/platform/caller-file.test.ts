import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it } from 'vitest'
import { findCallerFile } from '../../src/platform/caller-file.ts'

it('the caller is the file of the test', () => {
  expect(findCallerFile()).toBe(import.meta.filename)
})

it('there is none where no file is on the stack', () => {
  expect(findCallerFile('Error\n    at new Promise (<anonymous>)')).toBe(undefined)
})

it('the path may contain spaces and parentheses', () => {
  const folder = mkdtempSync(join(tmpdir(), 'my project (copy) '))
  const path = join(folder, 'a.test.ts')
  writeFileSync(path, '')
  for (const frame of [`${path}:1:2`, `run (${path}:1:2)`, `async ${pathToFileURL(path)}:1:2`])
    expect(findCallerFile(`Error\n    at ${frame}`)).toBe(path)
  rmSync(folder, { recursive: true })
})
