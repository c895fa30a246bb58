// The pages for contributors name files, declarations and scripts, which a later change can rename.

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { expect, test } from 'vitest'

const pages = ['CONTRIBUTING.md', 'docs/architecture.md', 'docs/development.md']

const sourceFile = /^[\w./-]+\.(?:tsx?|mjs)$/
const pathFromRoot = /^(?:\.ci|bench|config|scripts|src|test)\/[\w./-]*$/
/** Matches "`name` in `path`" and "`one` and `other` in `path`"; also with "of". */
const declaration = /`(\w+)`(?: and `(\w+)`)? (?:in|of) `([^`]+)`/g

const { scripts } = JSON.parse(readFileSync('package.json', 'utf8'))
const files = ['src', 'test'].flatMap(listFiles)

function listFiles(folder: string): string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter(({ name }) => name !== 'node_modules')
    .flatMap((entry) => {
      const path = `${folder}/${entry.name}`
      return entry.isDirectory() ? listFiles(path) : [path]
    })
}

/** A page may give only the end of a file's path, so several files can match. */
function findPaths(reference: string): string[] {
  return existsSync(reference) ? [reference] : files.filter((it) => it.endsWith(`/${reference}`))
}

function hasWord(path: string, word: string): boolean {
  return statSync(path).isFile() && new RegExp(`\\b${word}\\b`).test(readFileSync(path, 'utf8'))
}

function listStaleReferences(text: string): string[] {
  const stale: string[] = []
  for (const [, code] of text.matchAll(/`([^`\n]+)`/g))
    for (const word of code.split(' '))
      if ((sourceFile.test(word) || pathFromRoot.test(word)) && findPaths(word).length === 0)
        stale.push(word)
  for (const [, first, second, path] of text.matchAll(declaration))
    for (const name of [first, second].filter(Boolean))
      if (sourceFile.test(path) && !findPaths(path).some((it) => hasWord(it, name)))
        stale.push(`${name} in ${path}`)
  for (const [command, name] of text.matchAll(/npm run (\w[\w:-]*)/g))
    if (!Object.hasOwn(scripts, name)) stale.push(command)
  return stale
}

test.for(pages)('the files, declarations and scripts that %s names exist', (page) => {
  expect(listStaleReferences(readFileSync(page, 'utf8'))).toEqual([])
})

test.for([
  ['`src/simulator/gone.ts`', 'src/simulator/gone.ts'],
  ['`src/failures/traits.ts`', 'src/failures/traits.ts'],
  ['`gone.test.ts`', 'gone.test.ts'],
  ['`bench/gone`', 'bench/gone'],
  ['`npm test -- test/gone`', 'test/gone'],
  ['`gone` in `src/engine.ts`', 'gone in src/engine.ts'],
  ['`crash` and `gone` of `faults/fault.ts`', 'gone in faults/fault.ts'],
  ['`npm run gone`', 'npm run gone'],
])('the reference %s is stale', ([text, reference]) => {
  expect(listStaleReferences(text)).toEqual([reference])
})
