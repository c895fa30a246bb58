// Tries a sample of the cells of docs/combinations.md. test/product/exhaustive/combinations tries all.

import { describe, expect, it, onTestFinished } from 'vitest'
import * as conformance from '../../src/entries/conformance.ts'
import { simulatedShape } from '../../src/front-ends/simulated/simulated-options.ts'
import { checkOptions, problemNames } from '../../src/front-ends/simulated/suites/adapter.ts'
import { testCells } from './combinations/cell-tests.ts'
import {
  frontEndsBySuite,
  kindsBySuite,
  listCells,
  nameCell,
  optionsBySuite,
} from './combinations/cells.ts'
import { optionCases } from './combinations/project/option-cases.mjs'
import { UserProject } from './combinations/user-project.ts'

const quickSample = [
  'run, generators',
  'verify, handlers',
  'verify, replicatedLogSuite, handlers',
  'run, atomicCommitSuite, programs',
]

/** The further cells start vitest once per stage, which takes seconds. */
const slowSample = [
  'testSuite, consensusSuite, handlers',
  'simulated, async code',
  'toUphold, async code',
  'simulated, placementSuite',
  "checkConformance, checkConformance('sync'), handlers",
]

/** Reads the options of a function from its error for an unknown one. */
function listValidOptions(call: (options: object) => unknown): string[] {
  try {
    call({ unknown: true })
  } catch (error) {
    return /Valid options: (.*)\./.exec(`${error}`)![1]!.split(', ')
  }
  throw new Error('An unknown option was accepted.')
}

describe('the manual', () => {
  const suites = Object.entries(conformance)

  it('has the cells of the sample', () => {
    expect(listCells().map(nameCell)).toEqual(
      expect.arrayContaining([...quickSample, ...slowSample]),
    )
  })

  it('has a row for each suite', () => {
    expect(Object.keys(frontEndsBySuite).sort()).toEqual(suites.map(([name]) => name).sort())
    expect(Object.keys(kindsBySuite)).toEqual(
      expect.arrayContaining(problemNames.map((name) => `checkConformance('${name}')`)),
    )
  })

  it.each(suites)('lists every option of %s', (name, createSuite) => {
    expect(optionsBySuite[name]).toEqual(listValidOptions((options) => createSuite(null, options)))
  })

  it.each(Object.entries(optionsBySuite))(
    'lists no option of %s without a case',
    (name, listed) => {
      const tried = Object.values(optionCases[name]).flatMap(([options]) => Object.keys(options))
      expect(new Set(tried)).toEqual(new Set(listed))
    },
  )

  it('lists every option of checkConformance that simulated lacks, and addons', () => {
    const own = listValidOptions((options) => checkOptions(options, 'checkConformance()')).filter(
      (name) => !(name in simulatedShape),
    )
    expect(optionsBySuite["checkConformance('sync')"]).toEqual([...own, 'addons'])
  })
})

it('a server that refuses a request of the administrator fails', { tags: 'slow' }, async () => {
  const project = new UserProject()
  onTestFinished(() => project.remove())
  const subject = { suite: 'replicatedLogSuite', kind: 'handlers', optionCase: 'admin' }
  const cell = { ...subject, frontEnd: 'testSuite', bug: 'refuses changes', alternative: null }
  const { failedTests, text } = (await project.run([cell], 'find')).get(cell)!
  expect(failedTests).toEqual(['reaches its goals'])
  expect(text).toContain('a membership change is accepted')
  expect(text).not.toContain('a leadership transfer is accepted')
})

const findCells = (names: readonly string[]) =>
  listCells().filter((cell) => names.includes(nameCell(cell)))

describe('a combination', () => testCells(findCells(quickSample)))
describe('a combination in vitest', { tags: 'slow' }, () => testCells(findCells(slowSample)))
