import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { readCorpus } from '../../../../src/platform/corpus/corpus.ts'
import { VitestProject } from '../../../platform/corpus/vitest-project.ts'

const source = `import { expect, test } from 'vitest'
import { simulated } from 'lightcone/inline'

test('skips at once', ({ skip }) => simulated({ seeds: 3 }, async () => skip()))
test('skips later', (context) => simulated({ seeds: 3 }, async (sim) => {
  await sim.sleep(1000)
  context.skip(true, 'not today')
}))
test('annotates', async ({ annotate, task, onTestFinished }) => {
  onTestFinished(() => expect(task.annotations.map((it) => it.message)).toEqual(['one', 'two']))
  await simulated({ seeds: 3 }, async (sim) => {
    await annotate('one')
    await sim.sleep(1000)
    expect(await annotate('two', 'warning')).toMatchObject({ message: 'two', type: 'warning' })
  })
})
test('fails', ({ skip }) => simulated({ seeds: 1, operations: () => [1, 2] }, async (sim) => {
  await sim.sleep(1000)
  skip(sim.operations.length === 0)
  throw new Error('planted')
}))
`

describe('a body that uses the context of its test', { tags: 'slow' }, () => {
  let project: VitestProject
  let statuses: Record<string, string>

  beforeAll(() => {
    project = new VitestProject()
    project.write('context.test.mjs', source)
    project.runTests()
    const [{ assertionResults }] = JSON.parse(String(project.read('report.json'))).testResults
    const results: { title: string; status: string }[] = assertionResults
    statuses = Object.fromEntries(results.map(({ title, status }) => [title, status]))
    return () => project.remove()
  })

  it('can skip it, which saves no failure', () => {
    expect(statuses).toMatchObject({ 'skips at once': 'skipped', 'skips later': 'skipped' })
    const { saved } = readCorpus(join(project.folder, '__failures__'))
    expect(saved.map(({ failure }) => failure.test)).toEqual(['fails'])
  })

  it('can await an annotation, which vitest gets once', () => {
    expect(statuses.annotates).toBe('passed')
  })

  it('fails although a smaller plan would skip it', () => {
    expect(statuses.fails).toBe('failed')
  })
})
