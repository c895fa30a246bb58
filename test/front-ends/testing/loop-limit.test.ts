import * as fc from 'fast-check'
import { always, defineNode, defineProgram, ms, noCrash, part, scenario, simulate } from 'lightcone'
import { check, plans } from 'lightcone/fast-check'
import 'lightcone/vitest'
import { describe, expect, test } from 'vitest'
import { LoopLimit } from '../../../src/front-ends/testing/loop-limit.ts'
import { findUserFrames } from '../../../src/simulator/kernel/stack-frames.ts'
import { functionWatcher } from '../../../src/simulator/node/function-watcher.ts'
import { getRunningPart } from '../../../src/simulator/node/parts/task-queue.ts'
import { serviceWatcher, withServiceWatcher } from '../../../src/simulator/node/service.ts'
import { withDeterminismGuard } from '../../../src/simulator/simulation/determinism-guard.ts'
import { loopInterrupter } from '../../../src/simulator/simulation/made-up-runs.ts'
import { createCorpus } from './temporary-corpus.ts'

/** Uses no processor time. */
const block = (timeMs: number) =>
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, timeMs)

function loop(): never {
  for (;;) block(20)
}

/** Every generated run begins with `setup`. A run without it loops. */
const server = defineNode('server', {
  initial: () => ({ isReady: false, isDone: false }),
  on: {
    setup(state) {
      state.isReady = true
    },
    work(state) {
      if (!state.isReady) loop()
      state.isDone = true
    },
  },
})

const client = defineProgram('client', {
  initial: () => ({}),
  operations: () => ['setup', 'work'],
  *run(_state, ctx) {
    for (const type of ctx.operations) {
      yield* ctx.sleep(ms(100))
      ctx.send('server', { type })
    }
  },
})

const createScenario = (nodes, holds = []) =>
  scenario({ title: 'Spins', nodes, until: ms(900), holds })

describe('a run that loops', { tags: 'slow' }, () => {
  const nodes = { client: client(), server: server() }

  test('does not keep toUphold from its report', () => {
    const tested = createScenario(nodes, [always('idle', server, ([{ isDone }]) => !isDone)])
    expect(() => expect(tested).toUphold({ seeds: 1 })).toThrow(
      /idle is violated.*gets setup.*A handler loops/s,
    )
  })

  test('does not keep toUphold from saving a further failure', () => {
    const fragile = defineNode('fragile', {
      initial: () => ({ isReady: false }),
      on: {
        setup: (state) => (state.isReady = true),
        work(state, _message, ctx) {
          if (!state.isReady) loop()
          throw ctx.random.chance(1, 2) ? new TypeError('one') : new RangeError('another')
        },
      },
    })
    const tested = createScenario({ ...nodes, server: fragile() }, [noCrash])
    const { corpus, readPlans } = createCorpus()
    const options = { seeds: 10, corpus, save: true, file: 'fragile.ts', budget: 0 }
    expect(() => expect(tested).toUphold(noCrash, options)).toThrow('A different failure')
    expect(readPlans()).toHaveLength(2)
  })

  test("is no counterexample for fast-check's shrinker", () => {
    const tested = createScenario(nodes)
    const lists = fc.nat().map((count) => (count === 0 ? ['work'] : ['setup', 'work']))
    const plan = plans(tested, { operations: { client: fc.noBias(lists) } })
    const assert = (run) => !run.states.server.isDone
    expect(() => check(tested, { plan, assert, seed: 1 })).toThrow(/returned false.*setup/s)
  })

  test('leaves no state of its handler behind', () => {
    const inner = defineNode('inner', {
      initial: () => ({}),
      boot: () => withServiceWatcher({}, () => withDeterminismGuard(loop)),
    })
    const outer = defineNode('outer', { initial: () => ({}), parts: [part('inner', inner)] })
    const tested = createScenario({ outer: outer() })
    const { now } = Date
    expect(() => new LoopLimit(tested).apply(() => simulate(tested, { seed: 1 }))).toThrow('loops')
    expect([getRunningPart(), serviceWatcher, functionWatcher]).toEqual(['', null, null])
    expect(Date.now).toBe(now)
  })
})

test('the timeout grows with the time of the failing run', { tags: 'slow' }, () => {
  const slow = defineNode('slow', {
    initial: () => ({}),
    boot() {
      block(3_100)
    },
  })
  const tested = createScenario({ slow: slow() })
  const limit = new LoopLimit(tested)
  limit.calibrate(() => block(500))
  expect(limit.apply(() => simulate(tested, { seed: 1 })).verdict).toBe('passed')
})

test("the timeout's own frame is not taken for the user's", () => {
  const limit = new LoopLimit(createScenario({ server: server() }))
  const { stack } = limit.apply(() => loopInterrupter(() => new Error('inside')))
  expect(findUserFrames(stack).filter(({ path }) => !path.includes('/'))).toEqual([])
})
