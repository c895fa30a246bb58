// Failures that are found in Tokyo with a German locale, and replayed in UTC with an English one.

import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { readCorpus } from '../../../../src/platform/corpus/corpus.ts'
import { VitestProject } from '../vitest-project.ts'

const there = { TZ: 'Asia/Tokyo', LC_ALL: 'de_DE.UTF-8' }
const here = { TZ: 'UTC', LC_ALL: 'en_US.UTF-8' }

const tests = {
  inline: `import { simulated } from 'lightcone/inline'
    test('bills', () => simulated({ seeds: 2, diagnostics: { 'identical-runs': 'off' } }, async () => expect(isCorrect(true)).toBe(true)))`,
  uphold: `import 'lightcone/vitest'
    test('bills', () => expect(billing).toUphold({ save: true, file: 'billing.mjs' }))`,
}

function createProject(): VitestProject {
  const project = new VitestProject()
  cpSync('test/platform/corpus/region/local-day.mjs', join(project.folder, 'billing.mjs'))
  const header = `import { afterAll, expect, test } from 'vitest'
    import billing, { isCorrect, midnight } from './billing.mjs'
    const read = () => new Date(2025, 0).toLocaleString() + new Date(2025, 0).getTime() + midnight.getTime()
    const before = read()
    afterAll(() => { if (read() !== before) throw new Error('The region has leaked.') })\n`
  for (const [name, test] of Object.entries(tests)) project.write(`${name}.test.mjs`, header + test)
  return project
}

describe('a failure from another region', { tags: ['slow', 'posix'] }, () => {
  let project: VitestProject

  beforeAll(() => {
    project = createProject()
    project.runTests({ ...there, BY: 'zone' })
    return () => project.remove()
  })

  const run = (env: Record<string, string>, pool = 'forks') =>
    Object.values(project.runTests({ ...here, ...env }, `--pool=${pool}`).files)

  it.each([
    ['zone', 'forks'],
    ['construction', 'threads'],
    ['locale', 'threads'],
    ['temporal', 'threads'],
    ['navigator', 'forks'],
  ])('that depends on the %s still fails in the pool %s', (BY, pool) => {
    const errors = expect.stringMatching(/(?:still fails|saved before).*Tokyo and the locale de-DE/)
    expect(run({ BY }, pool)).toMatchObject([{ errors }, { errors }])
  })

  it.each([
    ['zone', 'threads'],
    ['date', 'forks'],
  ])('that depended on the %s passes silently once it is fixed', (BY, pool) => {
    const silent = { errors: '', notes: '' }
    expect(run({ BY, FIXED: '1' }, pool)).toEqual([silent, silent])
  })

  it.each([
    ['a format', { BY: 'format' }, 'forks'],
    ['a fixture', { BY: 'fixture', FIXED: '1' }, 'forks'],
    ['a date', { BY: 'date' }, 'forks'],
    ['a copied date', { BY: 'copy' }, 'threads'],
  ])('passes with a note if %s from a module has the settings of the machine', (_, env, pool) => {
    const noted = { errors: '', notes: expect.stringContaining('TZ=Asia/Tokyo LC_ALL=de_DE.UTF-8') }
    expect(run(env, pool)).toEqual([noted, noted])
  })

  it.each([
    [['run', 'billing.mjs'], 1, /still does not hold/],
    [['corpus', 'list'], 0, /'bills once' still fails/],
    [['replay', '<file>'], 1, /bills once/],
    [['replay', '<file>', '--expect-pass'], 1, /bills once/],
    [['explain', '<file>', '--no-corpus'], 1, /bills once/],
  ])('fails in %j, which also loads the modules there', async (words, code, text) => {
    const { path } = readCorpus(join(project.folder, 'corpus')).saved[0]!
    const args = words.map((word) => word.replace('<file>', path))
    expect(await project.runInNewProcess(args, { env: { ...here, BY: 'format' } })).toMatchObject({
      code,
      out: expect.stringMatching(text),
    })
  })

  it('leaves the seeds of run in the machine’s region', async () => {
    const env = { ...here, BY: 'zone' }
    const { out } = await project.runInNewProcess(['run', 'billing.mjs', '--json'], { env })
    expect(out).toContain('"outcome":"reproduced"')
    expect(out).toContain('"failed":0')
  })
})
