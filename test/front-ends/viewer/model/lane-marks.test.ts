import { expect, it } from 'vitest'
import raftWorld from '../../../../scenarios/raft/leader-crashes.ts'
import bank from '../../../../scenarios/sharded-bank/a-shard-joins-under-chaos.ts'
import { liveScenario } from '../../../../src/failures/recording/live-scenario.ts'
import { listFieldChanges } from '../../../../src/front-ends/viewer/model/field-changes.ts'
import { computeLaneMarks, findMarkAt } from '../../../../src/front-ends/viewer/model/lane-marks.ts'
import { createShownRun } from '../../../../src/front-ends/viewer/model/shown-run.ts'
import { ms } from '../../../../src/simulator/kernel/time.ts'
import { defineNode } from '../../../../src/simulator/node/define-node.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { Simulation } from '../../../../src/simulator/simulation/simulation.ts'
import { getStatusFromFields, inferStatus } from '../../../../src/simulator/trace/node-status.ts'

const live = liveScenario(raftWorld, null)
const plan = planOf(raftWorld, 1)
const run = createShownRun('original', live.record(plan), live)
const marks = computeLaneMarks(run, (_node, state) => inferStatus(state))

it("marks give each node's role at any time", () => {
  const simulation = new Simulation(raftWorld, { plan })
  for (const time of [0, 100_000, 400_000, 1_000_000, 3_000_000, 7_000_000]) {
    simulation.runUntil(time)
    for (const { id, index, state } of simulation.hosts) {
      const { role, currentTerm } = state as { role?: { type: string }; currentTerm?: number }
      const mark = findMarkAt(marks[index]!, time)
      expect([id, mark?.role, mark?.epoch]).toEqual([id, role?.type, currentTerm?.toString()])
    }
  }
})

it("a leader's marks are emphasized", () => {
  for (const mark of marks.flat()) expect(mark.isEmphasized).toBe(mark.role === 'leader')
})

it("a field's changes list its values over time", () => {
  const terms = listFieldChanges(run, { node: 0, path: ['currentTerm'] }).map(({ value }) => value)
  expect(terms.length).toBeGreaterThan(1)
  expect(terms).toEqual([...new Set(terms)].sort())
  const last = run.rewinder!.getSnapshots(run.recording.steps.length - 1)[0]!.state
  expect(terms.at(-1)).toBe((last as { currentTerm: number }).currentTerm)
  expect(listFieldChanges(run, { node: 0, path: ['none'] })).toEqual([])
})

it("marks use the fields that a node's definition names", () => {
  const lamp = defineNode<
    { light: 'off' | 'on'; turns: number },
    { type: 'turn' },
    Record<never, never>,
    'turn'
  >('lamp', {
    initial: () => ({ light: 'off', turns: 0 }),
    lane: ['light', 'turns'],
    boot: (_state, ctx) => ctx.after(ms(10), 'turn'),
    timeout: {
      turn(state, ctx) {
        state.light = state.light === 'off' ? 'on' : 'off'
        state.turns++
        ctx.after(ms(10), 'turn')
      },
    },
  })
  const world = scenario({ title: 'A lamp', nodes: { n1: lamp() }, until: ms(35) })
  const lit = liveScenario(world, null)
  const shown = createShownRun('original', lit.record(planOf(world, 1)), lit)
  const seen = computeLaneMarks(shown, ({ lane }, state) =>
    getStatusFromFields(lane!, state),
  )[0]!.map(({ from, role, epoch }) => [from, role, epoch])
  expect(seen).toEqual([
    [0, 'off', '0'],
    [ms(10), 'on', '1'],
    [ms(20), 'off', '2'],
    [ms(30), 'on', '3'],
  ])
})

it.each([
  [
    { isLeader: true, term: 3 },
    { role: 'leader', epoch: '3', isEmphasized: true },
  ],
  [
    { leader: 'n1', viewNumber: 2 },
    { role: 'leader', epoch: '2', isEmphasized: true },
  ],
  [
    { leader: 'n2', epoch: 2 },
    { role: 'follower', epoch: '2', isEmphasized: false },
  ],
  [
    { state: 'leading', ballot: { round: 4 } },
    { role: 'leading', epoch: '4', isEmphasized: true },
  ],
  [{ count: 1 }, null],
])('infers the role and term of n1 from %j', (state, status) => {
  expect(inferStatus(state, 'n1')).toEqual(status)
})

it('each protocol of a composed system has its own name for an epoch', () => {
  const live = liveScenario(bank, null)
  const run = createShownRun('', live.record({ ...planOf(bank, 1), until: ms(500) }), live)
  const marks = computeLaneMarks(run, (_node, state) => inferStatus(state))
  const findName = (id: string) =>
    marks[run.recording.nodes.findIndex((it) => it.id === id)]![0]!.epochName
  expect(['m1', 'a1'].map(findName)).toEqual(['ballot', 'term'])
})
