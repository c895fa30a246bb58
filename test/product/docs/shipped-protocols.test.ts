import { expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { type Example, extractExamples } from './examples.ts'
import { expectExcerpt } from './excerpt.ts'
import { readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

// manual.test.ts runs the examples as they are written.

const page = readManual().find(({ path }) => path === 'docs/shipped-protocols.md')!
const [asWritten, bank, trips] = extractExamples(page, 'independent') as [Example, Example, Example]
const applyLocation = /\(apply,\s+bank\.ts:9\)/

function createProject({ files }: Pick<Example, 'files'>): BuiltCommand {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  for (const [name, text] of Object.entries(files)) project.write(name, text)
  return project
}

test("explain reports the bank's bug as shown", { tags: 'slow' }, async () => {
  const [, command] = page.text.match(/`npx lightcone (explain .*?)`/)!
  const { out } = await createProject(bank).run(command!.split(' '))
  expectExcerpt(out, bank.failure!)
})

test('the same bug is reported on Multi-Paxos', { tags: 'slow' }, async () => {
  const args = ['explain', 'on-both.ts', '--param', 'log=paxos', '--seed', '1']
  const { out } = await createProject(bank).run(args)
  expect(out).toContain('the internal steps of Multi-Paxos')
  expect(out).toMatch(applyLocation)
})

test('the table of both logs passes, and names the same line of the bug', { tags: 'slow' }, () => {
  const listResults = ({ files }: Example) =>
    createVitestProject()(files).testResults[0].assertionResults
  expect(listResults(asWritten)).toMatchObject([{ status: 'passed' }, { status: 'passed' }])
  const failed = { failureMessages: [expect.stringMatching(applyLocation)] }
  expect(listResults(bank)).toMatchObject([failed, failed])
})

test('the missing lock is reported as shown', { tags: 'slow' }, async () => {
  const { out } = await createProject(trips).run(['explain', 'trips.ts', '--seed', '8'])
  expectExcerpt(out, trips.failure!)
})

test("verify's counterexample names a resource's function", { tags: 'slow' }, async () => {
  const source = `import { always, scenario, seconds } from 'lightcone'
import { coordinator, participant } from 'lightcone/two-phase-commit'
const resource = { initial: () => ({ left: 0 }), locks: () => [], canPromise: () => true, read: () => null,
  apply: (stock) => void stock.left-- }
export default scenario({
  title: 'One sale',
  nodes: { hub: coordinator({ participants: ['shop'] }), shop: participant({ resource }) },
  until: seconds(1),
  verify: { timeouts: 0 },
  holds: [always('in stock', participant, ([{ database }]) => database.left >= 0)],
})`
  const { out } = await createProject({ files: { 'sale.ts': source } }).run(['verify', 'sale.ts'])
  expect(out).toMatch(/canPromise,\s+sale\.ts:3/)
  expect(out).toMatch(/gets commit .*\(apply,\s+sale\.ts:4/)
})
