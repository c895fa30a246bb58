import { always, cluster, defineNode, explain, ms, planOf, scenario } from 'lightcone'
import { expect, it } from 'vitest'
import { createSummaryDiagram } from '../../../../src/failures/diagram/summary-diagram.ts'
import {
  assignLogs,
  findOpeningStep,
  findSummaryStep,
  matchSummarySteps,
} from '../../../../src/front-ends/viewer/model/summary-steps.ts'

it.each([
  ['the last marked step', [{ departure: 'a' }, { departure: 'b' }, {}], 1],
  ['the last cited step', [{ isCited: true }, { isCited: true }, {}], 1],
  ['a marked step rather than a cited one', [{ departure: 'a' }, { isCited: true }], 0],
  ['the last step that is not incidental', [{}, {}, { isIncidental: true }], 1],
  ['the last step if all are incidental', [{ isIncidental: true }, { isIncidental: true }], 1],
])('a summary opens on %s', (_name, steps, index) => {
  expect(findOpeningStep({ steps })).toBe(index)
})

it('only a liveness failure opens on its first fault, if it has one', () => {
  const steps = [{}, { isFault: true }, { isFault: true }]
  expect(findOpeningStep({ steps, isLiveness: true })).toBe(1)
  expect(findOpeningStep({ steps })).toBe(2)
  expect(findOpeningStep({ steps: [{}, {}], isLiveness: true })).toBe(1)
})

it('the step at the cursor is the selected one only if it has that event', () => {
  const summary = [{ event: 2 }, { event: 5 }, { event: 5 }]
  expect([2, 3, 5].map((entry) => findSummaryStep(summary, entry, 2))).toEqual([0, -1, 2])
  expect(findSummaryStep(summary, 5, null)).toBe(1)
})

it('a repeated step of the trace does not take the number of a later repetition', () => {
  const trace = [{ entry: 2, at: 10, events: [2, 3, 5] }]
  expect([...matchSummarySteps(trace, [{ event: 5, at: 20 }], null)]).toEqual([])
  expect([...matchSummarySteps(trace, [{ event: 3, at: 10 }], null)]).toEqual([[0, 0]])
})

it("a step of the trace that stands for several of the summary has the selected one's number", () => {
  const trace = [
    { entry: 1, events: [1] },
    { entry: 2, events: [2, 5] },
  ]
  const summary = [{ event: 0 }, { event: 2 }, { event: 5 }]
  expect([...matchSummarySteps(trace, summary, 0)]).toEqual([[1, 1]])
  expect([...matchSummarySteps(trace, summary, 2)]).toEqual([[1, 2]])
})

it('the diagram hides no long change or output behind a timestamp or a counter', () => {
  const worker = defineNode('worker', {
    initial: () => ({ steps: 0, renewedAt: 0, owned: {}, isDone: false }),
    boot: (_state, ctx) => ctx.after(ms(1), 'balance'),
    timeout: {
      balance(state, ctx) {
        state.steps++
        ctx.output({ type: 'balances' })
        ctx.broadcast({ type: 'grant' })
      },
      work(state) {
        state.isDone = true
      },
    },
    on: {
      grant(state, _message, ctx) {
        state.steps++
        state.renewedAt = ctx.steadyNow
        state.owned.shard = { epoch: 1, offset: null, isDraining: false }
        ctx.after(ms(1), 'work')
      },
    },
  })
  const holds = [always('idle', worker, (all) => !all.some(({ isDone }) => isDone))]
  const world = scenario({ title: 'Shards', nodes: cluster(2, worker()), until: ms(100), holds })
  const { overview } = explain(world, planOf(world, 1), 'idle')
  const notes = createSummaryDiagram(overview.steps, [], []).notes.map(({ label }) => label)
  expect(notes.join()).toContain('owned.shard = {epoch: 1, offset: null, isDraining: false}')
  expect(notes.join()).toContain('timeout balance: steps: 0 → 1; outputs balances')
})

it('a log line goes to the call whose reply printed it, or else to the step before it', () => {
  const steps = [
    { event: 2, node: 'a', arrows: [{ to: 'a', ended: { event: 9 } }] },
    { event: 5, node: 'b', arrows: [] },
  ]
  const logs = [1, 7, 9].map((event) => ({ event }))
  expect([...assignLogs(steps, logs).keys()]).toEqual([-1, 1, 0])
})
