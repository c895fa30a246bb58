import { ms } from 'lightcone'
import { describe, expect, test } from 'vitest'
import chain from '../../../../../scenarios/chain-replication/bugs/sends-nothing-again.ts'
import kafka from '../../../../../scenarios/kafka/bugs/hands-out-the-old-epoch.ts'
import paxos from '../../../../../scenarios/paxos/bugs/forgets-its-promise.ts'
import forgetsItsVote from '../../../../../scenarios/raft/bugs/forgets-its-vote.ts'
import { findMarkAt } from '../../../../../src/front-ends/viewer/model/lane-marks.ts'
import { findImportantStep } from '../../../../../src/front-ends/viewer/model/summary-steps.ts'
import {
  findStepAt,
  getDistance,
} from '../../../../../src/front-ends/viewer/summary/diagram/selection.ts'
import { drawScenario, drawTest } from './drawing.ts'

const sleep = (millis: number) => `await sim.sleep(ms(${millis}));`

describe('the diagram of a summary', { tags: 'slow', timeout: 120_000 }, () => {
  test('has the role that a node takes in the failing step', () => {
    const { layout, written } = drawScenario(forgetsItsVote)
    const last = layout.points.at(-1)
    const after = written.filter(({ x, y }) => x > last.x && y < last.y && y > last.y - 20)
    expect(after.map(({ text }) => text)).toEqual([expect.stringMatching(/^leader, term \d+$/)])
  })

  test('has no role where no state was recorded', () => {
    const { layout, texts } = drawTest(
      'seeds: 1',
      `sim.node('a', () => {
        const state = { role: 'leader' }
        let ticks = 0
        setInterval(() => { if (++ticks === 300) state.role = 'follower' }, 1)
        return state
      })
      ${sleep(1000)} assert.fail()`,
    )
    const { marks, run } = layout.scene
    const own = marks[run.recording.nodes.findIndex(({ id }) => id === 'a')]
    expect(own[0].role).toBe('leader')
    expect(findMarkAt(own, ms(10))?.role).toBe('leader')
    for (const time of [350, 500, 900]) expect(findMarkAt(own, ms(time))?.role).not.toBe('leader')
    expect(own[0].end.isUnrecorded).toBe(true)
    expect(texts).toContain('role not recorded')
  })

  test('names every recipient that misses a broadcast', () => {
    const { layout } = drawTest(
      'network: { loss: percent(50) }',
      `let received = 0
      for (const id of ['a', 'c', 'd']) sim.node(id, (node) => node.onMessage(() => void received++))
      sim.node('b', (node) => { for (const id of ['a', 'c', 'd']) node.send(id, { type: 'ping' }) })
      ${sleep(200)} assert.ok(received > 0)`,
    )
    expect(layout.faults.map(({ text }) => text)).toEqual(['ping from b to a, c and d is lost'])
  })

  test('has each lost message that the steps only count', () => {
    const { layout } = drawTest(
      'network: { loss: percent(50) }',
      `let received = 0
      sim.node('a', (node) => node.onMessage(() => void received++))
      sim.node('b', (node) => { setInterval(() => node.send('a', { type: 'ping' }), 10) })
      ${sleep(65)} assert.ok(received > 0)`,
    )
    expect(layout.faults.map(({ text }) => text)).toEqual(Array(6).fill('ping from b to a is lost'))
    expect(layout.lines.filter(({ flight }) => flight.isHit)).toHaveLength(6)
  })

  test('shows a lost reply as one fault, names its request, and selects its call', () => {
    const { layout, texts, click } = drawTest(
      "faults: [serviceFaults({ include: ['drop'] })]",
      `const db = sim.fake('db', { stock: 5, async take() { return --this.stock }, async log() {} })
      await db.log().catch(() => {})
      await db.take().catch(() => db.take().then((left) => assert.equal(left, 4), () => {}))`,
    )
    expect(layout.faults).toHaveLength(1)
    expect(layout.lines.flatMap(({ flight }) => (flight.isHit ? flight.noun : []))).toEqual([
      'the reply to take()',
    ])
    expect(click('the reply to take() is lost')).toMatch(/take\(\) → 4/)
    expect(texts).toContain('→ 3')
    expect(texts.join()).not.toContain('undefined')
  })

  test('marks a delayed request, however long its reply takes', () => {
    const { layout } = drawTest(
      'seeds: 1, network: { latency: uniform(ms(50), ms(51)) }',
      `const db = sim.fake('db', { async read() { return 1 } })
      await db.read()
      await sim.inject(clog(['test'], ['db'], { lasts: ms(60) }))
      await db.read()
      assert.fail()`,
    )
    expect(layout.lines.flatMap(({ flight }) => (flight.isHit ? flight.noun : []))).toEqual([
      'read()',
    ])
  })

  test('has the messages that a partition drops, and no fault for its end', () => {
    const { layout, texts } = drawTest(
      'seeds: 1',
      `sim.node('a', (node) => node.onMessage(() => {}))
      sim.node('b', (node) => {
        setTimeout(() => node.send('a', { type: 'add', item: 1 }), 10)
        setTimeout(() => { for (const item of [2, 3]) node.send('a', { type: 'add', item }) }, 20)
      })
      await sim.inject(partition([['a'], ['b']]))
      ${sleep(50)} await sim.inject(heal())
      await sim.inject(crash('a')); ${sleep(5)} await sim.inject(restart('a'))
      ${sleep(5)} assert.fail()`,
    )
    expect(layout.lines.filter(({ flight }) => flight.status === 'lost')).toHaveLength(3)
    expect(texts).toContain('add is lost (2 times)')
    expect(layout.faults.map(({ text, isRecovery }) => [text.split(' ')[0], isRecovery])).toEqual([
      ['partition', false],
      ['heal', true],
      ['a', false],
    ])
  })

  test('has the lost retries that the steps mention only as sent', () => {
    const { layout } = drawTest(
      'seeds: 1',
      `sim.node('a', (node) => node.onMessage(() => {}))
      sim.node('b', (node) => {
        const state = {}
        for (const [index, name] of ['first', 'second', 'third'].entries())
          setTimeout(() => {
            state[name] = true
            for (let copy = 0; copy < 3; copy++) node.send('a', { type: 'add' })
          }, 10 * index + 10)
        return state
      })
      await sim.inject(partition([['a'], ['b']]))
      ${sleep(50)} assert.fail()`,
    )
    expect(layout.contents.steps.flatMap(({ arrows }) => arrows).length).toBeLessThan(9)
    expect(layout.lines.filter(({ flight }) => flight.isHit)).toHaveLength(9)
  })

  test('has the message on a connection that a crash loses', () => {
    const { layout, texts, click } = drawScenario(chain)
    expect(texts).toContain('update has not arrived')
    expect(click('update has not arrived')).toMatch(/sends update/)
    const [{ textLeft, left }] = layout.faults
    expect(textLeft).toBeGreaterThan(left)
  })

  test('has a bar for each operation that the report gives as evidence', () => {
    const { layout, texts, summary } = drawScenario(kafka)
    const drawn = layout.operations.map(({ shown }) => layout.scene.run.operations.indexOf(shown))
    expect(summary.diagram.evidence).toHaveLength(summary.conflict.length)
    expect(drawn).toEqual(expect.arrayContaining([...summary.diagram.evidence]))
    expect(texts.join()).not.toContain('[object Object]')
  })

  test('writes what a step did only where no other step is nearer', () => {
    const { layout, written } = drawTest(
      'seeds: 1',
      `sim.node('a', () => {
        const state = {}
        for (let index = 0; index < 14; index++)
          setTimeout(() => void (state['abcdefghijklmn'[index]] = 1), 10 * index + 10)
        return state
      })
      ${sleep(200)} assert.fail()`,
    )
    const effects = written.filter(({ text }) => text.startsWith('setTimeout'))
    expect(effects.length).toBeGreaterThan(3)
    for (const label of effects) {
      const distances = layout.points.map((point) => getDistance(point, label))
      const nearest = layout.contents.steps[distances.indexOf(Math.min(...distances))]
      expect(nearest.label).toBe(label.text)
    }
  })

  test('names no message beside a step that its line only passes', () => {
    const { texts } = drawTest(
      'seeds: 1',
      `const state = { isDone: false }
      sim.node('a', (node) => void setTimeout(() => node.send('c', { type: 'far' }), 10))
      sim.node('b', () => {
        setTimeout(() => void (state.isDone = true), 10)
        return state
      })
      sim.node('c', (node) => node.onMessage(() => {}))
      ${sleep(20)} assert.fail()`,
    )
    expect(texts).not.toContain('far')
  })

  test('selects the step of each label, and none far from everything', () => {
    const { layout, labels, steps } = drawScenario(paxos)
    expect(labels.length).toBeGreaterThan(5)
    for (const { box, step } of labels) {
      const point = { x: box.left + 1, y: (box.top + box.bottom) / 2 }
      expect(findStepAt(layout, labels, point, null)).toBe(step)
    }
    expect(findStepAt(layout, labels, { x: 1, y: 1 }, null)).toBe(-1)

    const faults = [...steps.keys()].filter((index) => steps[index].isFault)
    expect(findImportantStep(steps, null, 1)).toBe(faults[0])
    expect(findImportantStep(steps, faults[0], 1)).toBe(faults[1])
    expect(findImportantStep(steps, faults[1], -1)).toBe(faults[0])
    expect(findImportantStep(steps, faults[0], -1)).toBe(-1)
  })
})
