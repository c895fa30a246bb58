import { spawnSync } from 'node:child_process'
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { episodes } from '../../../src/front-ends/simulated/suites/key-value/episodes.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'

const guides = [
  { path: 'docs/key-value.md', example: 'key-value', findingCount: 1 },
  { path: 'docs/membership.md', example: 'ring', findingCount: 2 },
].map(({ path, example, findingCount }) => {
  const page = readManual().find((other) => other.path === path)!
  const readExample = (name: string) => readFileSync(`examples/${example}/${name}`, 'utf8')
  const blocks = [{ info: 'js server.mjs', text: readExample('server.mjs') }, ...page.blocks]
  const [broken, fixed] = extractExamples({ ...page, blocks }, 'cumulative')
  return { path, findingCount, page, blocks, broken, fixed, adapter: readExample('check.mjs') }
})

test.each(guides)('$path shows the shipped adapter', ({ broken, adapter }) => {
  expect(broken.files['check.mjs']).toBe(adapter)
})

test('the guides list every episode', () => {
  const names = guides.flatMap(({ page: { text } }) =>
    text.slice(text.indexOf('| Episode |')).match(/(?<=^\| `|^\| `[\w-]+`, `)[\w-]+/gm),
  )
  expect(names.toSorted()).toEqual(Object.keys(episodes).toSorted())
})

test.each(guides)(
  'the example of $path fails as shown, and its fix passes the saved failure',
  { tags: 'slow' },
  ({ blocks, broken, fixed, findingCount }) => {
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
    expectExcerpt(stdout, fixed.output)
  },
)
