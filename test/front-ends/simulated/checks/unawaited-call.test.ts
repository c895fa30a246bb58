// test/environments/installed has the same check for Jest.

import { spawnSync } from 'node:child_process'
import { expect, it, onTestFinished } from 'vitest'
import { createVitestProject } from '../../../product/docs/vitest-project.ts'
import { BuiltCommand } from '../../cli/built-command.ts'
import { builtPackage } from '../../cli/built-package.ts'

const importLine = "import { simulated } from 'lightcone/inline'\n"

function runInProject(source: string, args: readonly string[]) {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  project.link('node_modules/lightcone', builtPackage())
  project.link('node_modules/vitest', 'node_modules/vitest')
  const config = 'export default { test: { server: { deps: { external: [/dist/] } } } }'
  project.write('vitest.config.mjs', config)
  project.write('a.test.mjs', `${importLine}${source}`)
  return spawnSync(process.execPath, args, { cwd: project.folder, encoding: 'utf8' })
}

it('a test or file that ends before its simulation fails', { tags: 'slow' }, () => {
  const source = `import { test } from 'vitest'
    test('awaits', () => simulated({ seeds: 1 }, () => {}))
    test('forgets', () => void simulated({ seeds: 1e9 }, () => {}))
    test.concurrent('is unknown', () => void simulated({ title: 'last' }, () => {}))`
  const [file] = createVitestProject()({ 'a.test.mjs': `${importLine}${source}` }).testResults
  expect(file.assertionResults.map(({ status }) => status)).toEqual(['passed', 'failed', 'passed'])
  expect(file.assertionResults[1].failureMessages[0]).toContain('The test ended before')
  expect(file.message).toMatch(/The file ended before .*\('last'\)/)
})

it.for([
  ['', 1],
  ['await', 0],
] as const)(
  "a process that exits after '%s simulated' has the code %i",
  { tags: 'slow' },
  ([prefix, code]) => {
    const source = `${prefix} simulated({ seeds: 1 }, () => {}); process.exit(0)`
    const { status, stderr } = runInProject(source, ['a.test.mjs'])
    expect([status, stderr.includes('The process ended before')]).toEqual([code, code === 1])
  },
)
