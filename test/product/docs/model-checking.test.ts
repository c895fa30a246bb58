import { expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { extractExamples } from './examples.ts'
import { readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

test("the guide's code follows its model, until it is changed", { tags: 'slow' }, () => {
  const runVitest = createVitestProject()
  const page = readManual().find(({ path }) => path === 'docs/model-checking.md')
  const [correct, changed] = extractExamples(page, 'independent').map(
    ({ files }) => runVitest(files).testResults[0].assertionResults[0],
  )
  expect(correct.status).toBe('passed')
  expect(changed.failureMessages[0]).toContain('to be undefined')
})

const toggle = '() => (s.x = 1 - s.x)'
const finish = '() => (s.y = 1)'
/** By name: the offers in the state `s`, and the verdict on whether it eventually finishes. */
const actionCases = {
  fair: [`offer('a', ${toggle}); offer('b', ${finish})`, 'verified'],
  unfair: [`offer('b', ${finish}, { isFair: false })`, 'violated'],
  'same-name': [`offer('a', ${toggle}); offer('a', ${finish})`, 'violated'],
  'same-name-reversed': [`offer('a', ${finish}); offer('a', ${toggle})`, 'violated'],
  group: [
    `offer('a', ${toggle}, { group: 'g' }); offer('b', ${finish}, { group: 'g' })`,
    'violated',
  ],
  'group-stays-enabled': [
    `offer('a', ${toggle}); offer('b' + s.x, ${finish}, { group: 'g' })`,
    'verified',
  ],
  'two-groups': [
    `offer('a', ${toggle}, { group: 'g' }); for (const group of ['g', 'b']) offer('b', ${finish}, { group })`,
    'verified',
  ],
  weak: [`offer('a', ${toggle}); if (s.x) offer('b', ${finish})`, 'violated'],
  strong: [`offer('a', ${toggle}); if (s.x) offer('b', ${finish}, { isStrong: true })`, 'verified'],
  'mixed-group': [`offer('b', ${finish}); offer('b', ${finish}, { isStrong: true })`, 'violated'],
}

test("the guide's actions have the fairness with which they are offered", {
  tags: 'slow',
}, async () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  const page = readManual().find(({ path }) => path === 'docs/tla-and-quint.md')
  project.write('actions.ts', extractExamples(page, 'independent')[0].files['actions.ts'])
  for (const [name, [offers]] of Object.entries(actionCases))
    project.write(
      `${name}.ts`,
      `import { eventually, scenario, seconds } from 'lightcone'
import { defineActions } from './actions.js'
const design = defineActions(() => ({ x: 0, y: 0 }), (s, offer) => { ${offers} })
const holds = [eventually('finishes', design, ([{ y }]) => y === 1)]
const verify = { stronglyFair: ['strong'] }
export default scenario({ title: '${name}', nodes: { design: design() }, until: seconds(1), verify, holds })`,
    )
  const files = Object.keys(actionCases).map((name) => `${name}.ts`)
  const { out } = await project.run(['verify', ...files, '--json', '--jobs', '1'])
  const results = out
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line))
  for (const [name, [, verdict]] of Object.entries(actionCases))
    expect(
      results.find(({ scenario }) => scenario === name),
      name,
    ).toMatchObject({ verdict })
})
