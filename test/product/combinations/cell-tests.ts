// Tries cells as a user would: find the bug, replay its saved failure, and pass the fix.

import { afterAll, beforeAll, describe, expect, it, TestRunner } from 'vitest'
import { groupBy } from '../../../src/simulator/data/collections.ts'
import { type Cell, nameCell } from './cells.ts'
import { isCommand, isInline, type Outcome, type Stage, UserProject } from './user-project.ts'

/** How front ends report a failure that comes from the corpus. */
const savedBefore = /still does not hold|The saved failure .* (?:still fails|fails in this test)/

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

/** Tests the cells of each suite in a project of their own, and reports them before the next. */
export function testCellsBySuite(cells: readonly Cell[]): void {
  for (const [name, group] of groupBy(cells, ({ suite }) => suite ?? 'a scenario'))
    describe(name, () => testCells(group))
}

/**
 * Fills an empty `describe` with a test for each cell. One hook runs all that `-t` selects, to start
 * vitest less often.
 */
export function testCells(cells: readonly Cell[]): void {
  const tests = TestRunner.getCurrentSuite().tasks
  let project: UserProject
  let first: Map<Cell, StageResult>
  let second: Map<Cell, Outcome>
  let fixed: Map<Cell, StageResult>

  beforeAll(async () => {
    const selected = cells.filter((_, index) => tests[index]!.mode === 'run')
    const accepted = selected.filter(({ alternative }) => alternative === null)
    project = new UserProject()
    first = await runStage(project, selected, 'find')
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
    expect(code, text).toBe(isCommand(cell) ? 64 : 1)
    expect(text.split(/\n +at /)[0]).toMatch(new RegExp(`[Uu]se ${cell.alternative}\\b`))
  }
}
