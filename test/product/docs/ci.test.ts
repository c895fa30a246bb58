import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { VitestProject } from '../../platform/corpus/vitest-project.ts'
import { extractFiles, type Page, readManual } from './pages.ts'
import { createVitestProject } from './vitest-project.ts'

const [page, runnersPage] = ['docs/ci.md', 'docs/test-runners.md'].map(
  (name) => readManual().find(({ path }) => path === name)!,
)

const readFile = (from: Page, file: string) =>
  extractFiles(from).find(({ name }) => name === file)!.text

const imports = `import { chaos, races, serviceFaults } from 'lightcone'
import { simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
`

/** Has the guide's configuration, and runs its files in the order of their names. */
function createProject(): VitestProject {
  const project = new VitestProject()
  onTestFinished(() => project.remove())
  project.write('guide.mjs', readFile(page, 'vitest.config.ts'))
  project.write(
    'vitest.config.mjs',
    `import guide from './guide.mjs'
    class Sequencer { sort = (files) => files.sort((a, b) => a.moduleId.localeCompare(b.moduleId)) }
    export default { test: {
      ...guide.test,
      server: { deps: { external: [/dist/] } },
      reporters: ['default', ['json', { outputFile: 'report.json' }]],
      maxWorkers: 1,
      sequence: { sequencer: Sequencer },
    } }`,
  )
  return project
}

it('the tests for seeds and for shared processes pass', { tags: 'slow' }, () => {
  const files = {
    'seeds.ts': readFile(page, 'seeds.ts'),
    'echo.sim.test.ts': readFile(page, 'echo.sim.test.ts'),
    'stock.sim.test.ts': readFile(runnersPage, 'stock.sim.test.ts'),
  }
  const flags = ['--no-isolate', '--maxWorkers=1', '--testTimeout=300000']
  expect(createVitestProject()(files, ...flags)).toMatchObject({ success: true, numPassedTests: 2 })
})

describe('a quick suite', { tags: 'slow' }, () => {
  it('shares modules, and keeps saved failures and other projects apart', () => {
    const project = createProject()
    const writeTest = (file: string, title: string) =>
      project.write(
        `${file}.sim.test.mjs`,
        `${imports}import { loaded } from './state.mjs'
        loaded.push('${file}')
        test('${title}', () => simulated({ seeds: 1, budget: 1 }, async () => expect(loaded).toEqual(['a'])))`,
      )
    project.write('state.mjs', 'export const loaded = []')
    project.write(
      'real.test.mjs',
      `import { Worker } from 'node:worker_threads'
      import { test } from 'vitest'
      test('may start a thread', () => new Worker('', { eval: true }).terminate())`,
    )
    for (const file of ['a', 'b', 'c']) writeTest(file, 'old')
    const first = project.runTests().files
    expect(first).toMatchObject({ 'a.sim': { errors: '' }, real: { errors: '' } })
    expect(first['b.sim']!.errors).toContain("expected [ 'a', 'b' ]")

    rmSync(join(project.folder, 'real.test.mjs'))
    writeTest('c', 'new')
    const second = project.runTests({ LIGHTCONE_FOR: '1s' }).files
    expect(second['b.sim']!.errors).toMatch(/saved failure .*b\.sim\.test\.mjs/i)
    const hasOrphan = (file: string) => second[file]!.notes.includes('orphaned-failure')
    expect(Object.keys(second).filter(hasOrphan)).toEqual(['c.sim'])

    const token = /lc1_[\w-]+/.exec(first['c.sim']!.errors)![0]
    const replay = project.runTests({ LIGHTCONE_REPLAY: token }, '-t', 'old')
    expect(replay.stderr).toContain('No test took')
  })

  it('limits every kind of run with LIGHTCONE_FOR', () => {
    const project = createProject()
    // Each run takes at least 100 ms, so a slow machine only makes fewer of them.
    project.write(
      'slow.sim.test.mjs',
      `${imports}test.for([serviceFaults(), races(), chaos()])('faults %#', async (faults) => {
        let runCount = 0
        await simulated({ faults: [faults] }, async (sim) => {
          runCount++
          Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100)
          sim.node('server', (node) => node.onMessage((message) => message))
          await Promise.allSettled([1, 2, 3].map((n) => sim.call('server', n, 100_000)))
          await sim.sleep(20_000_000)
        })
        expect(runCount).toBeLessThan(20)
      })`,
    )
    const [, limit] = /^LIGHTCONE_FOR=(\w+)/m.exec(page.text)!
    expect(project.runTests({ LIGHTCONE_FOR: limit! })).toMatchObject({
      status: 0,
      files: { 'slow.sim': { errors: '' } },
    })
  })
})
