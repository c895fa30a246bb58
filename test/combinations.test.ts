// Tries the cells of docs/combinations.md as a user would: a sample, or in the exhaustive mode all.
// LIGHTCONE_CELLS selects cells by a regular expression, such as '^testSuite.*admin'.

import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import * as conformance from '../src/entries/conformance.ts'
import { simulatedShape } from '../src/inline/simulated-options.ts'
import { checkOptions, problemNames } from '../src/inline/suites/adapter.ts'
import {
  type Cell,
  frontEndsBySuite,
  kindsBySuite,
  listCells,
  nameCell,
  optionsBySuite,
} from './combinations/cells.ts'
import { optionCases } from './combinations/project/option-cases.mjs'
import { isInline, type Outcome, type Stage, UserProject } from './combinations/user-project.ts'

const quickSample = [
  'run, generators',
  'verify, handlers',
  'verify, replicatedLogSuite, handlers',
  'run, atomicCommitSuite, programs',
]

/** The further cells start vitest once per stage, which takes seconds. */
const sample = [
  ...quickSample,
  'testSuite, consensusSuite, handlers',
  'simulated, async code',
  'toUphold, async code',
  'simulated, placementSuite',
  "checkConformance, checkConformance('sync'), handlers",
]

/** How front ends report a failure that comes from the corpus. */
const savedBefore = /still does not hold|saved before|saved failure .* still fails/

function isSelected(cell: Cell): boolean {
  const { LIGHTCONE_CELLS: pattern, MODE } = process.env
  if (pattern !== undefined) return new RegExp(pattern).test(nameCell(cell))
  return MODE === 'exhaustive' || sample.includes(nameCell(cell))
}

/** What a cell's front end, and the replay of its first saved failure, did in one stage. */
interface StageResult extends Outcome {
  readonly saved: readonly string[]
  readonly replayed: Outcome | undefined
}

async function runStage(project: UserProject, cells: readonly Cell[], stage: Stage) {
  const stages = new Map<Cell, StageResult>()
  for (const [cell, outcome] of await project.run(cells, stage)) {
    const saved = project.listSavedFailures(cell)
    const replayed = saved[0] && !isInline(cell) ? await project.replay(saved[0]) : undefined
    stages.set(cell, { ...outcome, saved, replayed })
  }
  return stages
}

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
    expect(listCells().map(nameCell)).toEqual(expect.arrayContaining(sample))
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

  it('lists every option of checkConformance that simulated lacks', () => {
    const own = listValidOptions((options) => checkOptions(options, 'checkConformance()')).filter(
      (name) => !(name in simulatedShape),
    )
    expect(optionsBySuite["checkConformance('sync')"]).toEqual(own)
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

for (const isQuick of [true, false]) {
  const cells = listCells()
    .filter(isSelected)
    .filter((cell) => quickSample.includes(nameCell(cell)) === isQuick)
  const tags = isQuick ? [] : ['slow']
  if (cells.length > 0) describe('a combination', { tags }, () => testCells(cells))
}

function testCells(cells: readonly Cell[]): void {
  const accepted = cells.filter(({ alternative }) => alternative === null)
  let project: UserProject
  let first: Map<Cell, StageResult>
  let second: Map<Cell, Outcome>
  let fixed: Map<Cell, StageResult>

  beforeAll(async () => {
    project = new UserProject()
    first = await runStage(project, cells, 'find')
    second = await project.run(
      accepted.filter(({ frontEnd }) => frontEnd !== 'verify'),
      'replay',
    )
    fixed = await runStage(project, accepted, 'fix')
  }, 0)

  afterAll(() => project.remove())

  for (const cell of cells)
    if (cell.alternative === null) it(`works: ${nameCell(cell)}`, () => expectCycle(cell))
    else it(`is refused: ${nameCell(cell)}`, () => expectRefusal(cell))

  function expectCycle(cell: Cell): void {
    const [found, again, passed] = [first.get(cell)!, second.get(cell), fixed.get(cell)!]
    expect(found.code, found.text).toBe(1)
    expect(found.saved, found.text).not.toEqual([])
    // `verify` reads no saved failures, and `explain` is given the file.
    if (again !== undefined) expect(again.code, again.text).toBe(1)
    if (again !== undefined && cell.frontEnd !== 'explain') expect(again.text).toMatch(savedBefore)
    expect(passed.code, passed.text).toBe(0)
    if (isInline(cell)) return
    expect(found.replayed!.code, found.replayed!.text).toBe(1)
    expect(passed.replayed!.code, passed.replayed!.text).toBe(0)
  }

  function expectRefusal(cell: Cell): void {
    const { code, text } = first.get(cell)!
    expect(code, text).toBe(['run', 'explain', 'verify'].includes(cell.frontEnd) ? 64 : 1)
    expect(text.split(/\n +at /)[0]).toMatch(new RegExp(`[Uu]se ${cell.alternative}\\b`))
  }
}
