// Tests the tarball with the newest releases of Node and of the tools around it, whatever ranges
// package.json declares, and then with the lowest Node and the older majors that it allows.
// `.ci/run long newest` runs this file each night.

import { mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, inject, it } from 'vitest'
import { extractFastCheckExamples } from '../../product/docs/fast-check-examples.ts'
import { extractFiles, readManual } from '../../product/docs/pages.ts'
import {
  createGuardProject,
  importOrders,
  runners,
} from '../../real-code/inline/globals/guard-project.ts'
import { Consumer, lowestNodeVersion } from './consumer.ts'

const tools = ['jest', 'typescript', '@types/node']
const readPage = (name: string) => readManual().find(({ path }) => path === name)!

let consumer: Consumer

function writeFiles(files: Record<string, string>): void {
  for (const [name, text] of Object.entries(files)) consumer.write(name, text)
}

/** Runs test files under vitest, and returns the message of each test's failure, or `passed`. */
function listOutcomes(filter: string): string[] {
  return consumer
    .vitestReport(filter)
    .testResults.flatMap(({ assertionResults }) => assertionResults)
    .map(({ failureMessages }) => failureMessages[0] ?? 'passed')
}

describe.each([
  { node: 'latest', vitest: 'latest', fastCheck: 'latest' },
  { node: lowestNodeVersion, vitest: '4', fastCheck: '4' },
])('on Node $node with vitest $vitest and fast-check $fastCheck', ({ node, vitest, fastCheck }) => {
  beforeAll(() => {
    consumer = new Consumer()
    consumer.useNode(consumer.installNode(node))
    const packages = [
      `vitest@${vitest}`,
      `fast-check@${fastCheck}`,
      ...tools.map((name) => `${name}@latest`),
    ]
    consumer.run('npm', 'install', '--ignore-scripts', inject('tarball'), ...packages)
    return () => consumer.remove()
  })

  it('the declarations compile without skipLibCheck', () => {
    const entries = ['', '/inline', '/host', '/databases', '/external', '/fast-check', '/vitest']
    consumer.write('types.ts', entries.map((entry) => `import 'lightcone${entry}'`).join('\n'))
    const options = ['--noEmit', '--strict', '--module', 'nodenext', '--types', 'node']
    expect(consumer.run('node', 'node_modules/typescript/bin/tsc', ...options, 'types.ts')).toBe('')
  })

  it('a further process takes runs of an inline test', () => {
    consumer.copy('test/front-ends/simulated/jobs/processes.mjs', 'processes.mjs')
    mkdirSync(join(consumer.folder, 'log'))
    consumer.write(
      'jobs.test.mjs',
      `import { createPacer } from './processes.mjs'
    import { simulated } from 'lightcone/inline'
    import { expect, test } from 'vitest'
    test('shares its runs', { timeout: 600_000 }, async () => {
      const pace = createPacer('jobs')
      await simulated({ seeds: 300, jobs: 2 }, pace)
      expect(pace()).toBeLessThan(300)
    })`,
    )
    expect(listOutcomes('jobs.test')).toEqual(['passed'])
  })

  it('reports give the source lines of methods and handlers', () => {
    consumer.copy(
      'test/environments/installed/source-lines.ts.txt',
      'my tests/source-lines.test.ts',
    )
    expect(listOutcomes('source-lines')).toEqual([
      expect.stringContaining('(onIncrement, source-lines.test.ts:17)'),
      expect.stringMatching(/gets increment .*source-lines\.test\.ts:36\)/),
    ])
  })

  describe('fast-check', () => {
    it("passes the guide's tests, and finds the bug that it plants", () => {
      const { correct, buggy } = extractFastCheckExamples()
      writeFiles(correct.files)
      const tests = Object.keys(correct.files).filter((name) => name.includes('.test.'))
      expect(tests.flatMap(listOutcomes)).toEqual(Array(5).fill('passed'))
      writeFiles(buggy.files)
      expect(listOutcomes('deposits')).toEqual([expect.stringContaining(buggy.failure.trim())])
    })

    it('runs, shrinks and gives up within check', () => {
      consumer.copy('test/environments/installed/fast-check-runner.mjs', 'runner.test.mjs')
      expect(listOutcomes('runner')).toEqual(Array(5).fill('passed'))
    })

    it('replays the commands, dates and bigints that were saved with version 4', () => {
      const release = 'test/released/e3e495e9'
      const source = readFileSync(`${release}/operations.test.ts.txt`, 'utf8')
      consumer.copy(`${release}/__failures__`, '__failures__')
      consumer.write('operations.test.ts', source.replace('import fc', 'import * as fc'))
      expect(listOutcomes('operations')).toEqual(
        Array(2).fill(expect.stringMatching(/saved failure.* fails/i)),
      )
    })
  })

  it("the README's first test finds its bug", () => {
    const [{ name, text }] = extractFiles(readPage('README.md'))
    consumer.write(name, text)
    expect(listOutcomes(name)).toEqual([expect.stringContaining('balance: 10 → 20')])
  })

  describe.each(Object.entries(runners))('under %s', (_, { preamble, args }) => {
    it.each(importOrders)('no import %s lightcone reaches a real file', (order) => {
      writeFiles(createGuardProject(preamble, (...args) => consumer.run('node', ...args)))
      expect(() => consumer.run('node', ...args, `${order}.test.mjs`)).not.toThrow()
    })
  })
})
