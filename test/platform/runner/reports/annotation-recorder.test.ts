import { always, defineNode, explain, ms, planOf, scenario } from 'lightcone'
import { expect, it } from 'vitest'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import { findRecordedState } from '../../../../src/front-ends/viewer/model/recorded-states.ts'
import { assignLogs } from '../../../../src/front-ends/viewer/model/summary-steps.ts'
import { Timeline } from '../../../../src/front-ends/viewer/model/timeline.ts'
import { annotateRecording } from '../../../../src/platform/runner/reports/annotation-recorder.ts'
import { serialize } from '../../../../src/simulator/data/serialize.ts'
import { readPageOfTest } from './page-data.ts'

const counterClass = `class Counter {
  #count = 0
  add() {
    console.log('count', ++this.#count)
  }
}`

it("a page has each step's private fields, variables, saved values and logs", {
  tags: 'slow',
}, () => {
  const { failure, recording } = readPageOfTest(
    counterClass,
    `sim.node('a', (node) => {
      const counter = new Counter()
      let last = ''
      node.onMessage((word) => {
        node.save('previous', last)
        last = word
        counter.add()
      })
      return counter
    })
    await sim.call('a', 'one')
    await sim.call('a', 'two')
    await sim.inject(crash('a'))
    assert.fail()`,
  )
  const annotations = recording.annotations!
  const { steps } = failure.overview
  const indexes = ['"one"', '"two"', 'a crashes'].map((word) =>
    steps.findIndex(({ text }) => text.includes(word)),
  )
  const states = indexes.map((index) => findRecordedState(annotations, 'a', steps[index]!.event))
  expect(states.map((each) => [each!.up, each!.state])).toEqual([
    [true, { '#count': 1, last: 'one', saved: { previous: '' } }],
    [true, { '#count': 2, last: 'two', saved: { previous: 'one' } }],
    [false, { saved: { previous: 'one' } }],
  ])
  const logs = assignLogs(steps, recording.logs!)
  expect(indexes.map((index) => logs.get(index)?.[0]?.text)).toEqual([
    'count 1',
    'count 2',
    undefined,
  ])
  const timeline = new Timeline(recording)
  const events = [...timeline.times.keys()].map((entry) => timeline.describe(entry)).join('\n')
  expect(events).toContain('a crashes')
  expect(events).not.toMatch(/no-crash|test crashes/)
})

it("the page of a scenario's test has the states of its handlers", () => {
  const clock = defineNode('clock', {
    initial: () => ({ ticks: 0 }),
    boot: (_state, ctx) => ctx.after(ms(1), 'tick'),
    timeout: {
      tick: (state) => {
        state.ticks++
      },
    },
  })
  const holds = [always('idle', clock, ([{ ticks }]) => ticks === 0)]
  const world = scenario({ title: 'A clock', nodes: { n1: clock() }, until: ms(5), holds })
  const explanation = explain(world, planOf(world, 1), 'idle')
  const recording = annotateRecording(world, explanation, recordRun(world, explanation.plan))
  const { event } = explanation.overview.steps.at(-1)!
  const states = [event - 1, event].map((at) => findRecordedState(recording.annotations!, 'n1', at))
  expect(states.map((each) => each!.state)).toEqual([{ ticks: 0 }, { ticks: 1 }])
})

it('a large run with a large state has bounded annotations', { tags: 'slow' }, () => {
  const { failure, recording } = readPageOfTest(
    '',
    `sim.node('a', () => {
      const state = { entries: [], count: 0 }
      setInterval(() => {
        state.entries.push(String(state.count++).padEnd(1_000, '.'))
        console.log('tick')
      }, 1)
      return state
    })
    await sim.sleep(ms(700))
    assert.fail()`,
  )
  const annotations = recording.annotations!
  expect(serialize(annotations).length).toBeLessThan(700_000)
  expect(recording.logs!.length).toBeLessThan(600)
  expect(serialize(failure).length).toBeLessThan(300_000)
  expect(failure.isStoryCut).toBe(true)
  const ticks = failure.overview.steps.filter(({ node }) => node === 'a')
  expect(ticks.at(-1)!.at).toBeGreaterThan(ms(500))
  for (const { event, at } of ticks)
    expect(findRecordedState(annotations, 'a', event)!.state).toMatchObject({ count: at / ms(1) })
})
