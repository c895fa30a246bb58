// Failures that are found in Tokyo with a German locale, and replayed in UTC with an English one.

import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { readCorpus } from '../../../../src/platform/corpus/corpus.ts'
import { VitestProject } from '../vitest-project.ts'

const there = { TZ: 'Asia/Tokyo', LC_ALL: 'de_DE.UTF-8' }
const here = { TZ: 'UTC', LC_ALL: 'en_US.UTF-8' }

const tests = {
  inline: [
    `import { simulated } from 'lightcone/inline'`,
    `simulated({ seeds: 2, diagnostics: { 'identical-runs': 'off' } }, async () => expect(isCorrect(true)).toBe(true))`,
  ],
  uphold: [
    `import 'lightcone/vitest'`,
    `expect(billing).toUphold({ save: true, file: 'billing.mjs' })`,
  ],
  check: [
    `import { check } from 'lightcone/fast-check'; import audit from './audit.mjs'`,
    `check(audit, { save: true, file: 'audit.mjs', corpus: 'audits', runs: 2, assert: () => expect(isCorrect()).toBe(true) })`,
  ],
}

function createProject(): VitestProject {
  const project = new VitestProject()
  cpSync('test/platform/corpus/region/local-day.mjs', join(project.folder, 'billing.mjs'))
  project.write(
    'audit.mjs',
    `import billing from './billing.mjs'
    export default { ...billing, title: 'audit', holds: [] }`,
  )
  for (const [name, [entry, call]] of Object.entries(tests))
    project.write(
      `${name}.test.mjs`,
      `${entry}
      import { beforeAll, describe, expect, test } from 'vitest'
      import billing, { isCorrect } from './billing.mjs'
      const read = () => new Date(2025, 0).toLocaleString() + new Date(2025, 0).getTime()
      beforeAll(() => {
        const before = read()
        return () => { if (read() !== before) throw new Error('The region has leaked.') }
      })
      describe('billing', () => {
        if (process.env.BY === 'suite') read()
        test('bills', () => ${call})
      })`,
    )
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
    const errors = expect.stringMatching(/still fails.*Tokyo and the locale de-DE/)
    expect(run({ BY }, pool)).toMatchObject([{ errors }, { errors }, { errors }])
  })

  it.each([
    ['zone', 'threads'],
    ['date', 'forks'],
  ])('that depended on the %s passes silently once it is fixed', (BY, pool) => {
    const silent = { errors: '', notes: '' }
    expect(run({ BY, FIXED: '1' }, pool)).toEqual([silent, silent, silent])
  })

  it.each([
    ['a format', { BY: 'format' }, 'forks'],
    ['a fixture that fails there', { BY: 'fixture', FIXED: '1' }, 'forks'],
    ['a number', { BY: 'offset' }, 'threads'],
    ['a text in a describe block', { BY: 'suite' }, 'forks'],
  ])('is undecided if a module has computed %s with the machine’s settings', (_, env, pool) => {
    const errors = expect.stringMatching(
      /undecided.*\n +TZ=Asia\/Tokyo LC_ALL=de_DE.UTF-8 npx vitest run \w+.test.mjs -t bills/,
    )
    expect(run(env, pool)).toMatchObject([{ errors }, { errors }, { errors }])
  })

  it('is decided by the command that it prints', () => {
    const env = { ...here, BY: 'date' }
    const { errors } = project.runTests(env, 'uphold').files.uphold!
    const [, TZ, LC_ALL, words] = /TZ=(\S+) LC_ALL=(\S+) npx vitest run (.*)/.exec(errors)!
    const { files } = project.runTests({ ...env, TZ: TZ!, LC_ALL: LC_ALL! }, ...words!.split(' '))
    expect(files.uphold!.errors).toContain('still fails')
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
