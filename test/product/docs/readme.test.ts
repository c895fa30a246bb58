import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

const page = readManual().find(({ path }) => path === 'README.md')
const [{ files }] = extractExamples(page, 'independent')
const getOnlyTest = (results) => results.testResults[0].assertionResults[0]

test('the first test fails with the report that is shown', { tags: 'slow' }, () => {
  const [report] = getOnlyTest(createVitestProject()(files, 'bank.test')).failureMessages
  expectExcerpt(report, page.blocks.find(({ info }) => info === 'text failure').text)
  const [message, firstFrame] = report.split(/\n(?= +at )/)
  expect(message.split('\n').length).toBeLessThanOrEqual(18)
  expect(firstFrame).toContain('bank.test.ts')
})

test('the test of Raft passes', { tags: 'slow' }, () => {
  expect(getOnlyTest(createVitestProject()(files, 'raft.test')).status).toBe('passed')
})

test("the command replays the failure of Raft's planted bug", { tags: 'slow' }, () => {
  const project = new BuiltCommand()
  const [withBug] = page.text.match(/raft\(\{ bug: .*?\)/)
  const changed = { ...files, 'raft.ts': files['raft.ts'].replace('raft()', withBug) }
  const variables = {}
  const runTests = createVitestProject(project, variables)
  const [report] = getOnlyTest(runTests(changed, 'raft.test')).failureMessages
  expect(report).toContain('2 times, after 1 append')
  const [, shown] = page.text.match(/^ {4}LIGHTCONE_REPLAY=lc1_… (.*)/m)
  const [, token, command] = report.match(/^Replay: LIGHTCONE_REPLAY=(\S+) (.*)/m)
  expect(command).toBe(shown)
  rmSync(join(project.folder, 'corpus'), { recursive: true })
  variables.LIGHTCONE_REPLAY = token
  const [replayed] = getOnlyTest(runTests({}, 'raft.test')).failureMessages
  expect(replayed).toMatch(/2 times, after 1 append.*The given token fails/s)
})

test('the adapter is the example that key-value.test.ts runs', () => {
  expect(files['check.mjs']).toBe(readFileSync('examples/key-value/check.mjs', 'utf8'))
})

test.for([
  ['Elections, 3,000 seeds.*madsim', /election protocol take ([\d.]+)/],
  ['Elections, 100 seeds.*madsim', /100 seeds ([\d.]+)/],
  ['10,340,352 states.*Stateright', /([\d.]+) times Stateright/],
  ['1,745,408 states.*Stateright', /1\.7 million, with ([\d.]+)/],
])('the ratio for %s is that of the benchmarks', ([row, quoted]) => {
  const [, ratio] = readFileSync('bench/README.md', 'utf8').match(`${row} \\| ([\\d.]+)`)
  expect(page.text.match(quoted)[1]).toBe(Number(ratio).toFixed(1))
})
