// Crosses each way to keep a failure with what may happen afterwards.

import { cpSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { type FileResult, VitestProject } from './vitest-project.ts'

const changes = {
  'an unrelated edit': { CHANGE: 'edit' },
  'a rename': { CHANGE: 'rename' },
  'a change of the time zone': { TZ: 'Asia/Tokyo' },
  'the fix': { CHANGE: 'fix' },
  'the fix, in another time zone': { CHANGE: 'fix', TZ: 'Asia/Tokyo' },
}

const outcomes = {
  fails: { errors: expect.stringMatching(/still fails|given token fails/) },
  silent: { errors: '', notes: '' },
  orphaned: { notes: expect.stringContaining('[orphaned-failure:') },
  refused: { errors: expect.stringContaining('No test took') },
  'compares the runs': { errors: '', notes: expect.stringMatching(/Its run.*\[passing-replay:/) },
}

interface Way {
  readonly test: 'testScenario' | 'testInline'
  /** What the user takes from the report, and the option or variable that gets it. */
  readonly keeps?: readonly ['token' | 'file', 'token' | 'replay' | 'LIGHTCONE_REPLAY']
  /** One for each of `changes`. */
  readonly expected: readonly (keyof typeof outcomes)[]
}

const keptLine = ['fails', 'fails', 'fails', 'silent', 'silent'] as const
const passes = ['fails', 'compares the runs', 'compares the runs'] as const
const byOption = ['fails', 'fails', ...passes] as const
const byVariable = ['fails', 'refused', ...passes] as const

const ways: Record<string, Way> = {
  corpus: { test: 'testScenario', expected: ['fails', 'fails', 'fails', 'silent', 'silent'] },
  'uphold-token': { test: 'testScenario', keeps: ['token', 'token'], expected: keptLine },
  'uphold-file': { test: 'testScenario', keeps: ['file', 'replay'], expected: keptLine },
  'failures-folder': {
    test: 'testInline',
    expected: ['fails', 'orphaned', 'fails', 'silent', 'silent'],
  },
  'option-token': { test: 'testInline', keeps: ['token', 'replay'], expected: byOption },
  'option-file': { test: 'testInline', keeps: ['file', 'replay'], expected: byOption },
  'variable-token': {
    test: 'testInline',
    keeps: ['token', 'LIGHTCONE_REPLAY'],
    expected: byVariable,
  },
  'variable-file': {
    test: 'testInline',
    keeps: ['file', 'LIGHTCONE_REPLAY'],
    expected: byVariable,
  },
}

describe('a kept failure', { tags: 'slow' }, () => {
  let project: VitestProject

  function writeTest(name: string, { LIGHTCONE_REPLAY = '', ...options }: Record<string, unknown>) {
    const { test } = ways[name]!
    const lines = [
      `import { ${test} } from './mirror.mjs'`,
      `process.env.LIGHTCONE_REPLAY = '${LIGHTCONE_REPLAY}'`,
      `${test}(${JSON.stringify(options)})`,
    ]
    project.write(`${name}.test.mjs`, lines.join('\n'))
  }

  beforeAll(() => {
    project = new VitestProject()
    cpSync('test/platform/corpus/kept-failures.mjs', join(project.folder, 'mirror.mjs'))
    for (const [name, { keeps }] of Object.entries(ways))
      writeTest(name, keeps?.[0] === 'token' ? { corpus: false } : { save: true })
    const { files } = project.runTests()
    for (const [name, { keeps }] of Object.entries(ways)) {
      const pattern = keeps?.[0] === 'token' ? /lc1_[\w-]+/ : /(?:corpus|__failures__)\/\S+\.json/
      const [kept] = files[name]!.errors.match(pattern)!
      writeTest(name, { save: false, seeds: 20, budget: 1, ...(keeps && { [keeps[1]]: kept }) })
    }
    return () => project.remove()
  })

  describe.each(Object.entries(changes))('after %s', (change, env) => {
    const column = Object.keys(changes).indexOf(change)
    let files: Record<string, FileResult>

    beforeAll(() => {
      const readFiles = () =>
        ['corpus', '__failures__'].map((name) => readCorpus(join(project.folder, name)))
      const before = readFiles()
      files = project.runTests(env).files
      expect(readFiles()).toEqual(before)
    })

    it.each(Object.entries(ways).map(([name, way]) => [name, way.expected[column]!] as const))(
      '%s: %s',
      (name, outcome) => {
        expect(files[name]).toMatchObject(outcomes[outcome])
      },
    )
  })
})
