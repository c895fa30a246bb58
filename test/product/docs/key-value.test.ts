import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { episodes } from '../../../src/front-ends/simulated/suites/key-value/episodes.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'

const pages = readManual()
const guide = pages.find(({ path }) => path === 'docs/key-value.md')!
const reference = pages.find(({ path }) => path === 'docs/conformance.md')!

const ringStart = guide.text.indexOf('## Add and remove servers')
const ringBlocks = guide.blocks.filter(({ text }) => guide.text.indexOf(text) > ringStart)
const quorumBlocks = guide.blocks.filter((block) => !ringBlocks.includes(block))

const stores = [
  {
    example: 'key-value',
    blocks: quorumBlocks,
    findingCount: 1,
    summary: `Passed as 'linearizable': 2 seeds with … successful requests…
Not tried: … (add cas to the adapter); … other cluster sizes (set servers); membership changes …
Off by default: crashes, … (set tolerates.crashes to true)`,
  },
  {
    example: 'ring',
    blocks: ringBlocks,
    findingCount: 2,
    summary: `Passed as 'linearizable': … of membership.
…Not tried: … fewer members than at the start; requests to removed servers`,
  },
].map((store) => {
  const shipped = ['server.mjs', 'check.mjs'].map((name) => ({
    info: `js ${name}`,
    text: readFileSync(`examples/${store.example}/${name}`, 'utf8'),
  }))
  const diffs = store.blocks.filter(({ info }) => info.startsWith('diff'))
  const [broken, fixed] = extractExamples(
    { ...guide, blocks: [...shipped, ...diffs] },
    'cumulative',
  )
  return { ...store, broken, fixed }
})

test('the guide shows the shipped adapters', () => {
  const [quorum, ring] = stores.map(({ broken }) => broken.files['check.mjs'])
  expect(quorum).toBe(quorumBlocks[0]!.text)
  expect(ring).toContain(ringBlocks[0]!.text)
})

test('the reference lists every episode', () => {
  const names = reference.text
    .split('\n\n')
    .filter((paragraph) => paragraph.startsWith('| Episode |'))
    .flatMap((table) => table.match(/(?<=^\| `|^\| `[\w-]+`, `)[\w-]+/gm))
  expect(names.toSorted()).toEqual(Object.keys(episodes).toSorted())
})

test.each(stores)(
  'the example $example fails as shown, and its fix passes the saved failure',
  { tags: 'slow' },
  ({ example, blocks, broken, fixed, findingCount, summary }) => {
    const project = new BuiltCommand()
    onTestFinished(() => project.remove())
    const { folder, main } = project
    mkdirSync(join(folder, 'node_modules'))
    symlinkSync(resolve(main, '../../..'), join(folder, 'node_modules/lightcone'), 'junction')
    const run = ({ files }, options = '') => {
      project.write('server.mjs', files['server.mjs'])
      project.write('check.mjs', files['check.mjs'].replace('title:', `${options}title:`))
      return spawnSync(process.execPath, ['check.mjs'], { cwd: folder, encoding: 'utf8' })
    }
    const [notice, report] = run(broken).stderr.split('This is the run before shrinking')
    expect(notice).toContain('No single copy')
    expectExcerpt(report, blocks.find(({ info }) => info === 'text failure')!.text)
    // The finding is repeated only after a long timeline.
    expect(report.match(/No single copy/g)).toHaveLength(findingCount)
    const { status, stdout, stderr } = run(fixed, "seeds: 2, diagnostics: 'error', ")
    expect(status, stderr).toBe(0)
    expectExcerpt(stdout, summary)
    if (example === 'key-value') expect(stdout).not.toContain('had not answered')
  },
)
