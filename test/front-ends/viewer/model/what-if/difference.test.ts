import { expect, it } from 'vitest'
import raftWorld from '../../../../../scenarios/raft/bugs/forgets-its-vote.ts'
import commitWorld from '../../../../../scenarios/two-phase-commit/all-vote-yes.ts'
import { liveScenario } from '../../../../../src/failures/recording/live-scenario.ts'
import { computeLaneMarks } from '../../../../../src/front-ends/viewer/model/lane-marks.ts'
import { createShownRun } from '../../../../../src/front-ends/viewer/model/shown-run.ts'
import {
  applyChanges,
  type Change,
} from '../../../../../src/front-ends/viewer/model/what-if/changes.ts'
import { describeDifference } from '../../../../../src/front-ends/viewer/model/what-if/difference.ts'
import { ms } from '../../../../../src/simulator/kernel/time.ts'
import { planOf } from '../../../../../src/simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../../../../src/simulator/simulation/scenario/scenario.ts'
import { inferStatus, type NodeStatus } from '../../../../../src/simulator/trace/node-status.ts'

function differenceAfter(scenario: Scenario, change: Change, divergedAt: number): string[] {
  const live = liveScenario(scenario, null)
  const plan = planOf(scenario, 1)
  const [after, before] = [applyChanges(plan, [change], live), plan].map((one) => {
    const run = createShownRun('', live.record(one), live)
    return {
      run,
      marks: computeLaneMarks(
        run,
        (_node, state) => inferStatus(state) ?? getFirstTransactionStatus(state),
      ),
    }
  })
  return describeDifference(after!, before!, divergedAt)
}

/** The status of a participant's first transaction. */
function getFirstTransactionStatus(state: unknown): NodeStatus {
  const { transactions = {} } = state as { transactions?: Record<string, { status: string }> }
  return { role: Object.values(transactions)[0]?.status ?? 'idle', epoch: '', isEmphasized: false }
}

const crash = (node: string, at: number): Change => ({
  type: 'inject',
  timed: { at, fault: { type: 'crash', node } },
})

it('reports that a property now holds, and the change of leader', { tags: 'slow' }, () => {
  expect(differenceAfter(raftWorld, crash('n1', ms(230)), ms(230)).slice(0, 2)).toEqual([
    'Nothing is violated any more.',
    'n3 becomes leader in term 3 instead of n1.',
  ])
})

it("reports a new violation and, without a leader, the nodes' final roles", () => {
  const [violated, ends, ...more] = differenceAfter(commitWorld, crash('alice', 1), 1)
  expect(violated).toMatch(
    /^Now “non-blocking” is violated, at 200 ms: no decision within 30 ms: carol is/,
  )
  expect(ends).toBe(
    'In the end alice is idle instead of commit, bob is uncertain instead of commit, and 1 more.',
  )
  expect(more).toEqual([])
})

it('does not present a branch that stops early as a pass', () => {
  const live = liveScenario(commitWorld, null)
  const recording = live.record({ ...planOf(commitWorld, 1), until: ms(1) })
  const stopped = { run: createShownRun('', recording, live), marks: null }
  expect(describeDifference(stopped, stopped, 0)).toEqual([expect.stringMatching(/^Undecided: /)])
})

it('reports a new violation after one that recurs', () => {
  const recording = liveScenario(commitWorld, null).record(planOf(commitWorld, 1))
  const violating = (...properties: string[]) => {
    const violations = properties.map((property) => ({ property, at: 1, message: 'wrong' }))
    const run = createShownRun('', { ...recording, violations } as typeof recording, null)
    return { run, marks: null }
  }
  expect(describeDifference(violating('expected', 'other'), violating('expected'), 0)).toEqual([
    expect.stringMatching(/^As before, “expected”/),
    expect.stringMatching(/^Now “other”/),
  ])
})
