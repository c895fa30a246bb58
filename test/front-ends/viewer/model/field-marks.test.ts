import { expect, it } from 'vitest'
import raftWorld from '../../../../scenarios/raft/leader-crashes.ts'
import { liveScenario } from '../../../../src/failures/recording/live-scenario.ts'
import { listFieldChanges } from '../../../../src/front-ends/viewer/model/field-changes.ts'
import { computeFieldMarks } from '../../../../src/front-ends/viewer/model/field-marks.ts'
import { createShownRun } from '../../../../src/front-ends/viewer/model/shown-run.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'

const live = liveScenario(raftWorld, null)
const run = createShownRun('original', live.record(planOf(raftWorld, 1)), live)
const marks = computeFieldMarks(run, { node: 0, path: ['votedFor'] })

it('marks exactly the lanes of nodes that have the field', () => {
  for (const [node, { kind }] of run.recording.nodes.entries())
    expect(marks[node]!.length > 0).toBe(kind === 'raft')
  const changes = listFieldChanges(run, { node: 1, path: ['votedFor'] })
  expect(marks[1]!.map(({ entry }) => entry)).toEqual(changes.map(({ entry }) => entry))
})

it('gives equal values the same colour at every node', () => {
  const colours = new Map<string, Set<number | undefined>>()
  for (const { role, colour } of marks.flat())
    colours.set(role, (colours.get(role) ?? new Set()).add(colour))
  expect(colours.size).toBeGreaterThan(1)
  expect([...colours.values()].every(({ size }) => size === 1)).toBe(true)
})
