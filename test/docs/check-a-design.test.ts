import { spawnSync } from 'node:child_process'
import { resolve } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../cli/built-command.ts'
import { builtPackage } from '../cli/built-package.ts'
import { extractExamples } from './examples.ts'
import { readManual } from './pages.ts'

test("the guide's code follows its model, until it is changed", { tags: 'slow' }, () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  project.link('node_modules/lightcone', builtPackage())
  project.link('node_modules/vitest', 'node_modules/vitest')
  project.write('package.json', '{ "type": "module" }')
  project.write(
    'vitest.config.mjs',
    'export default { test: { server: { deps: { external: [/dist/] } } } }',
  )
  const page = readManual().find(({ path }) => path === 'docs/check-a-design.md')
  const [correct, changed] = extractExamples(page, 'independent').map(({ files }) => {
    for (const [name, text] of Object.entries(files)) project.write(name, text)
    const vitest = [resolve('node_modules/vitest/vitest.mjs'), 'run', '--reporter=json']
    const { stdout } = spawnSync(process.execPath, vitest, {
      cwd: project.folder,
      encoding: 'utf8',
    })
    return JSON.parse(stdout).testResults[0].assertionResults[0]
  })
  expect(correct.status).toBe('passed')
  expect(changed.failureMessages[0]).toContain('to be undefined')
})

test("the guide's actions are fair, unless they are offered as unfair", {
  tags: 'slow',
}, async () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  const page = readManual().find(({ path }) => path === 'docs/tla-and-quint.md')
  project.write('actions.ts', extractExamples(page, 'independent')[0].files['actions.ts'])
  project.write(
    'stops.ts',
    `import { eventually, scenario, seconds } from 'lightcone'
import { defineActions } from './actions.js'
const design = defineActions(() => ({ fair: false, unfair: false }), (state, offer) => {
  if (!state.fair) offer('fair', () => (state.fair = true))
  if (!state.unfair) offer('unfair', () => (state.unfair = true), { isFair: false })
})
const holds = ['fair', 'unfair'].map((name) => eventually(name, design, ([state]) => state[name]))
export default scenario({ title: 'Stops', nodes: { design: design() }, until: seconds(1), verify: {}, holds })`,
  )
  const { out } = await project.run(['verify', 'stops.ts', '--json', '--jobs', '1'])
  expect(JSON.parse(out).verdicts).toMatchObject({ fair: 'verified', unfair: 'violated' })
})
