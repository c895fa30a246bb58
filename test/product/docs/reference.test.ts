import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { type Module, readModules } from '../../../scripts/reference/exports.ts'
import { findGroup } from '../../../scripts/reference/groups.ts'
import { findImportPath, TIERS } from '../../../scripts/reference/import-paths.ts'
import { createPages } from '../../../scripts/reference/pages.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'

it('puts a name in the group with the longest prefix of its file', () => {
  expect(findGroup('always', 'src/simulator/properties/always.ts').page).toBe('properties')
  expect(findGroup('set', 'src/simulator/checkers/models/set.ts').page).toBe('histories')
})

it('refuses a name that no group has', () => {
  expect(() => findGroup('bundle', 'src/platform/runner/loader/bundle.ts')).toThrow(
    "'bundle' has no group",
  )
})

describe('the table of import paths', () => {
  it('has each path of the package once', () => {
    const named = Object.keys(JSON.parse(readFileSync('package.json', 'utf8')).exports)
      .filter((path) => !['./*', './package.json'].includes(path))
      .map((path) => path.slice('./'.length))
    const entries = readdirSync('src/entries')
      .filter((name) => name.endsWith('.ts'))
      .map((name) => basename(name, '.ts'))
    const ranked = TIERS.flatMap(({ paths }) => paths.map(({ name }) => name))
    expect(ranked.sort()).toEqual([...named, ...entries].sort())
  })

  it('ranks a path as catalogue exactly if it exports from src/catalogue', () => {
    for (const { title, paths } of TIERS)
      for (const file of paths.map(({ name }) => `src/entries/${name}.ts`).filter(existsSync)) {
        const isCatalogue = readFileSync(file, 'utf8').includes("from '../catalogue/")
        expect([file, title === 'Catalogue']).toEqual([file, isCatalogue])
      }
  })

  it('links only to pages that exist', () => {
    const pages = TIERS.flatMap(({ paths }) => paths.map(({ manual }) => `docs/${manual}.md`))
    expect(pages.filter((page) => !existsSync(page))).toEqual([])
  })

  it('refuses a path without a tier', () => {
    expect(() => findImportPath('gossip')).toThrow("'lightcone/gossip' has no tier")
  })
})

describe('the API reference', { tags: 'slow', timeout: 120_000 }, () => {
  const read = (name) => readFileSync(`docs/reference/${name}`, 'utf8')
  let modules: Module[]
  beforeAll(() => {
    modules = readModules()
  }, 120_000)

  it('is current; if not, run `npm run reference`', () => {
    const pages = createPages(modules)
    expect(readdirSync('docs/reference').sort()).toEqual([...pages.keys()].sort())
    expect([...pages.keys()].filter((name) => read(name) !== pages.get(name))).toEqual([])
  })

  it('refuses an export without a docstring', () => {
    const [root, ...others] = modules
    const bare = { ...root.exports[0], name: 'bare', doc: { text: '', tags: [] } }
    expect(() => createPages([{ ...root, exports: [bare] }, ...others])).toThrow('bare in src/')
  })

  it('has a heading for every value that the root exports', async () => {
    const headings = readdirSync('docs/reference').flatMap(
      (name) => read(name).match(/(?<=^### (class )?)\w+$/gm) ?? [],
    )
    const names = Object.keys(await import('../../../src/lightcone.ts'))
    expect(names.filter((name) => !headings.includes(name))).toEqual([])
  })

  it('does not link a type to another of the same name', () => {
    expect(read('two-phase-commit.md')).toContain('LogRecord')
    expect(read('two-phase-commit.md')).not.toContain('histories.md#type-logrecord')
  })

  it('lists a name that no guide uses after the types', () => {
    const headings = read('debugging.md').match(/^##.*/gm)
    const listed = ['### shrink', '## Types', '## Names that no guide uses', '### shivizLog']
    expect(headings.filter((heading) => listed.includes(heading))).toEqual(listed)
  })

  it('describes every member of ctx', () => {
    expect(read('context.md')).not.toContain('|  |')
  })

  it('has the planted bugs that the command line lists', async () => {
    const command = new BuiltCommand()
    const { out } = await command.run(['list', '--bugs', '--json'])
    command.remove()
    const listed = out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).name)
    expect(
      read('planted-bugs.md')
        .match(/(?<=^\| \[?`)[^`]+/gm)
        .sort(),
    ).toEqual(listed.sort())
  })
})
