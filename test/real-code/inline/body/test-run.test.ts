import { AsyncLocalStorage } from 'node:async_hooks'
import { setTimeout as delay } from 'node:timers/promises'
import {
  crash,
  delayMessages,
  heal,
  isolate,
  ms,
  pause,
  raft,
  restart,
  seconds,
  wipe,
} from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, it, onTestFinished } from 'vitest'
import { catchFailure, runOnce } from '../run-once.ts'

describe('an async node', () => {
  it(
    'loses its memory and continuations in a crash, and keeps what it saved',
    { tags: 'slow' },
    () =>
      runOnce(async (sim) => {
        const seen: string[] = []
        const a = sim.node('a', (node) => ({ memory: 0, disk: node.load('disk'), node }))
        const work = a.run(async (own) => {
          own.memory = 1
          own.node.save('disk', 1)
          try {
            await sim.sleep(ms(20))
          } finally {
            seen.push('finally')
          }
        })
        const outcome = work.catch((error) => error.name)
        await sim.sleep(ms(10))
        await sim.inject(crash('a'))
        expect(a.value).toBeUndefined()
        await sim.inject(restart('a'))
        await sim.sleep(ms(100))
        expect([seen, await outcome, a.value]).toMatchObject([
          [],
          'CrashError',
          { memory: 0, disk: 1 },
        ])
        await sim.inject(wipe('a', { lasts: ms(1) }))
        expect(await a.run(({ disk }) => disk)).toBeUndefined()
      }),
  )

  it('runs nothing while it is paused', { tags: 'slow' }, () =>
    runOnce(async (sim) => {
      const a = sim.node('a', () => Date.now())
      const waited = a.run((start) => delay(5).then(() => Date.now() - start))
      await sim.sleep(ms(1))
      await sim.inject(pause('a', { lasts: ms(99) }))
      expect(await waited).toBe(100)
    }),
  )

  it('exchanges copies of any data, and times out behind a partition', { tags: 'slow' }, () =>
    runOnce(async (sim) => {
      sim.node('echo', (node) => node.onMessage(async (message) => message))
      for (const value of [undefined, 'a', { type: 'x', $: 1 }, Buffer.of(1), new Map([[1, 2n]])])
        expect(await sim.call('echo', value)).toEqual(value)
      const message = { type: 'list', items: [1] }
      const reply = sim.call('echo', message)
      message.items.push(2)
      expect(await reply).toEqual({ type: 'list', items: [1] })
      await sim.inject(isolate('echo'))
      await expect(sim.call('echo', 1, ms(50))).rejects.toMatchObject({ name: 'TimeoutError' })
      await sim.inject(heal())
      expect(await sim.call('echo', 1)).toBe(1)
    }),
  )

  it('ignores the reply to a call of its previous incarnation', { tags: 'slow' }, () =>
    runOnce(async (sim) => {
      sim.node('slow', (node) => node.onMessage((value) => delay(50, value)))
      const a = sim.node('a', (node) => node)
      a.run((node) => node.call('slow', 'old')).catch(() => {})
      await sim.sleep(ms(10))
      await sim.inject(crash('a', { lasts: ms(1) }))
      expect(await a.run((node) => node.call('slow', 'new'))).toBe('new')
    }),
  )

  it('keeps AsyncLocalStorage values across timers', { tags: 'slow' }, () =>
    runOnce(async () => {
      const storage = new AsyncLocalStorage<number>()
      const read = () => new Promise((resolve) => setTimeout(() => resolve(storage.getStore()), 1))
      expect(await Promise.all([storage.run(1, read), storage.run(2, read)])).toEqual([1, 2])
      storage.disable()
    }),
  )
})

describe('a test', { tags: 'slow' }, () => {
  it('ends when its body returns, whatever timers remain', async () => {
    const [run] = await runOnce(async (sim) => {
      sim.node('a', () => setInterval(() => {}, 10))
      await sim.sleep(ms(25))
    })
    expect(run).toMatchObject({ verdict: 'passed', endedAt: ms(25) })
  })

  const throwError = () => {
    throw new Error('planted')
  }

  it.each<[string, (sim: Sim) => unknown]>([
    ['a node function', (sim) => sim.node('a', throwError)],
    ['an async node function', (sim) => sim.node('a', () => delay(1).then(throwError))],
    ['a timer', () => setTimeout(throwError, 1)],
    ['a tick', () => process.nextTick(throwError)],
    ['a microtask', () => queueMicrotask(throwError)],
    ['an unhandled rejection', () => Promise.resolve().then(throwError)],
    ['a message handler', (sim) => [sim.onMessage(async () => throwError()), sim.send('test', 1)]],
    ['a condition', (sim) => sim.until(() => performance.now() > 1_000 && throwError())],
    ['an invariant', (sim) => sim.always(() => performance.now() < 1_001 || throwError())],
  ])('fails on an error in %s', async (_, start) => {
    const test = runOnce(async (sim) => {
      start(sim)
      await sim.sleep(ms(500))
    })
    await expect(test).rejects.toThrow(/^planted/)
  })

  it('fails on an invariant that the last event breaks', async () => {
    const test = runOnce(async (sim) => {
      let count = 0
      sim.always(() => expect(count).toBe(0))
      await sim.sleep(ms(1))
      count++
    })
    await expect(test).rejects.toThrow(/expected 1 to be \+?0/)
  })

  it.each<[string, (sim: Sim) => unknown, RegExp]>([
    ['an assertion', () => expect(delay(5, 1)).resolves.toBe(2), /expected 1 to be 2/],
    [
      'an assertion on a node',
      (sim) => sim.node('a', () => [expect(delay(5, 1)).resolves.toBe(2)]),
      /expected 1 to be 2/,
    ],
    [
      'an assertion that never settles',
      () => expect(new Promise(() => {})).resolves.toBe(1),
      /still waiting/,
    ],
    ['a task', (sim) => sim.node('a', () => 0).run(() => delay(5)), /run\(\) on a was still/],
    ['a condition', (sim) => sim.until(() => false), /sim.until was still pending/],
  ])('fails if it does not await %s', async (_, start, message) => {
    await expect(runOnce((sim) => [start(sim)], { budget: 0 })).rejects.toThrow(message)
  })

  it.each([0, 1, 2, 3])('fails on an unawaited task that throws, after %i waits', async (count) => {
    const body = async (sim: Sim) => {
      const a = sim.node('a', () => 0)
      a.run(() => sim.sleep(0).then(throwError))
      for (let event = 0; event < count; event++) await sim.sleep(0)
    }
    await expect(runOnce(body, { budget: 0 })).rejects.toThrow(/^planted|still pending/)
  })

  it('may leave background work, and the loser of a race, unfinished', () =>
    runOnce(async (sim) => {
      const a = sim.node('a', () => 0)
      await a.run(() => [delay(50)])
      await Promise.race([a.run(() => delay(50)), sim.until(() => false), delay(1)])
    }))

  it('is not kept waiting by an abandoned asynchronous assertion', () =>
    runOnce(async (sim) => {
      const a = sim.node('a', () => 0)
      a.run(() => expect(delay(50)).resolves.toBe(1)).catch(() => {})
      await sim.sleep(ms(1))
      await sim.inject(crash('a'))
    }))

  it.each<[string, (sim: Sim) => unknown, RegExp]>([
    ['a late declaration', (sim) => sim.sleep(1).then(() => sim.node('a', () => 0)), /had waited/],
    ['a taken name', (sim) => sim.node('test', () => 0), /is taken/],
    ['an uncalled factory', (sim) => sim.node('a', raft as never), /second argument/],
    ['an unknown recipient', (sim) => sim.send('nobody', 1), /nobody/],
    ['a function in a message', (sim) => sim.send('test', { f() {} }), /a function at f/],
    ['an uncalled method', (sim) => sim.always(() => Math.random), /returned a function/],
    [
      'an async test of items',
      (sim) => sim.always(() => [1].every(async () => false)),
      /must be synchronous/,
    ],
    [
      'a generator as a check',
      (sim) =>
        sim.always(function* () {
          yield false
        }),
      /is a generator/,
    ],
    ['an async condition', (sim) => sim.until(async () => false), /must be synchronous/],
    ['a fault on an unknown node', (sim) => sim.inject(crash('nobody')), /nobody/],
    [
      'a fault after healAt',
      (sim) => sim.sleep(seconds(2)).then(() => sim.inject(heal())),
      /healAt/,
    ],
    [
      "a use of another node's transport",
      async (sim) => {
        const a = sim.node('a', (node) => node)
        await sim.sleep(1)
        a.value!.send('test', 1)
      },
      /'test' called node.send of 'a' at test-run.test.ts/,
    ],
    [
      'a promise that wakes a crashed node',
      async (sim) => {
        const gate = delay(10)
        sim.node('a', async () => await gate)
        await sim.inject(crash('a'))
        await gate
      },
      /woke code of 'a' after that node had crashed/,
    ],
  ])('is refused for %s, even if it catches the error', async (_, misuse, message) => {
    const test = runOnce((sim) => (async () => misuse(sim))().catch(() => {}), {
      healAt: seconds(1),
    })
    await expect(test).rejects.toMatchObject({
      name: 'UsageError',
      message: expect.stringMatching(message),
    })
  })
})

describe('a test fails', { tags: 'slow' }, () => {
  it.each(['two leaders', new Error('two leaders')])('if sim.always returns %s', (result) =>
    expect(runOnce((sim) => sim.always(() => result), { budget: 0 })).rejects.toThrow(
      /^two leaders/,
    ),
  )

  it('on a check in a hook that the body registers', async () => {
    const body = () => onTestFinished(async () => expect(await delay(5, 1)).toBe(2))
    await expect(runOnce(body, { budget: 0 })).rejects.toThrow(/expected 1 to be 2/)
  })

  it('if a fault selects no message', async () => {
    const delayType = (type: string) =>
      simulated({ seeds: 2, corpus: false }, async (sim) => {
        sim.node('echo', (node) => node.onMessage((value) => value))
        await sim.inject(delayMessages({ type, by: ms(5) }))
        await sim.call('echo', { body: { type: 'heartbeat' } })
      })
    await delayType('message')
    await expect(delayType('heartbeat')).rejects.toThrow(/selected no message/)
  })
})

it('hooks run at the end of each complete run, latest first', { tags: 'slow' }, async () => {
  const calls: number[] = []
  await runOnce(async () => {
    for (const id of [1, 2])
      onTestFinished(() => {
        calls.push(id)
      })
    await delay(1)
  })
  expect(calls).toEqual([2, 1, 2, 1])
})

it("a task's result waits until what it saved is durable", { tags: 'slow' }, () =>
  runOnce(
    async (sim) => {
      const store = sim.node('store', (node) => node)
      await store.run((node) => node.save('k', 1))
      await sim.inject(crash('store', { lasts: ms(1) }))
      const lost = store.run((node) => node.save('k', 2)).catch(({ name }) => name)
      await sim.sleep(ms(3))
      await sim.inject(crash('store', { lasts: ms(1) }))
      expect([await lost, await store.run((node) => node.load('k'))]).toEqual(['CrashError', 1])
    },
    { storage: { persist: ms(5) } },
  ),
)

it('sim.always fails on a list that contains false', { tags: 'slow' }, async () => {
  const body = (sim) => sim.always(() => [1, 2].map((value) => value === 1))
  await expect(runOnce(body, { budget: 0 })).rejects.toThrow(/returned false/)
})

it.for<[string, unknown]>([
  ['a promise as the operation', Promise.resolve(1)],
  ['an output that is not data', async () => () => 1],
])('record refuses %s, even if the caller catches errors', async ([, operation]) => {
  const body = (sim) => sim.record({ f: 'read' }, operation).catch(() => {})
  await expect(runOnce(body)).rejects.toThrow(/of node\.record/)
})

it('sim.until can wait for a stored callback', () =>
  runOnce(async (sim) => {
    let callback: unknown
    setTimeout(() => (callback = () => 1), 5)
    expect(await sim.until(() => callback)).toBe(callback)
  }))

it.for<[string, unknown[], RegExp]>([
  ['a message', ['two leaders'], /^two leaders/],
  ['a message beside true', [true, 'it moved'], /^it moved/],
  ['an error', [undefined, new Error('lost')], /^lost/],
  ['a record', [{ node: 'a' }], /the problem { node: 'a' }/],
  ['an id', [7], /the problem 7/],
  ['a nested list', [[], ['it moved']], /^it moved/],
])('sim.always fails on a list with %s', { tags: 'slow' }, ([, list, message]) =>
  expect(runOnce((sim) => sim.always(() => list), { budget: 0 })).rejects.toThrow(message),
)

it('sim.always accepts a list without a problem', () =>
  runOnce(async (sim) => {
    sim.always(() => [])
    sim.always(() => [true, undefined, null, 0, '', []])
    sim.always(() => [1, 2].map((value) => expect(value).toBeGreaterThan(0)))
  }))

it('a body that only returns a function is refused', async () => {
  await expect(runOnce(() => async () => {})).rejects.toThrow(/only returned a function/)
  await runOnce((sim) => sim.until(() => () => {}))
  await runOnce(() => {
    expect(new Date().getUTCFullYear()).toBe(2025)
    return () => {}
  })
})

it('the functions of sim can be callbacks that get further arguments', () =>
  runOnce(async (sim) => {
    sim.node('a', () => {})
    const start = Date.now()
    await Promise.all(Array.from([{ type: 'crash', node: 'a' }], sim.inject))
    await Promise.all(Array.from([ms(1), ms(2)], sim.sleep))
    expect(Date.now() - start).toBe(2)
  }))

it("a crash before its write is durable does not hide a task's failed assertion", {
  tags: 'slow',
}, async () => {
  const body = async (sim) => {
    const task = sim
      .node('a', (node) => node)
      .run((node) => {
        node.save('balance', -1)
        expect(node.load('balance')).toBe(0)
      })
      .catch((error) => expect(error.name).toBe('CrashError'))
    await sim.sleep(ms(1))
    await sim.inject(crash('a'))
    await task
  }
  const { message } = await catchFailure(runOnce(body, { storage: { persist: ms(5) } }))
  expect(message).toContain("expected 'AssertionError' to be 'CrashError'")
})
