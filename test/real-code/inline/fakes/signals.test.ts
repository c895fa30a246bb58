import timers from 'node:timers/promises'
import { crash, ms, races, serviceFaults, uniform } from 'lightcone'
import { type Sim, simulated } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'
import { runScript } from '../programs/scripts.ts'
import { catchFailure, runOnce } from '../run-once.ts'
import { Database, Store, search, sleep } from './stores.ts'

test.for<[string, (signal: AbortSignal) => unknown]>([
  ['an argument', (signal) => signal],
  ['the field signal', (signal) => ({ signal })],
  ['the field abortSignal', (abortSignal) => ({ abortSignal })],
  ['a part of a Request', (signal) => new Request('http://db/', { signal })],
])(
  'a signal as %s rejects a pending call, which still takes effect',
  { tags: 'slow' },
  ([, wrap]) =>
    runOnce(async (sim) => {
      const db = sim.fake('db', new Store<unknown>())
      const controller = new AbortController()
      const pending = db.put('a', wrap(controller.signal))
      controller.abort('stop')
      await expect(pending).rejects.toBe('stop')
      await expect(db.put('b', wrap(controller.signal))).rejects.toBe('stop')
      await sleep(1_000)
      expect([db.peek('a'), db.peek('b')].map(Boolean)).toEqual([true, false])
    }),
)

test('a timeout bounds a call under all faults', { tags: 'slow' }, () =>
  search(serviceFaults(), async (sim) => {
    const db = sim.fake('db', new Store<unknown>())
    const start = Date.now()
    await db.put('a', AbortSignal.timeout(1_000)).catch(() => {})
    expect(Date.now() - start).toBeLessThan(2_000)
    await sim.endFaults()
  }),
)

test('a signal that a query builder was given rejects the query', () =>
  runOnce(async (sim) => {
    // biome-ignore lint/suspicious/noThenProperty: it is a query builder
    const query = { then() {}, abortSignal: (_: AbortSignal) => query, limit: () => query }
    const db = sim.fake('db', { from: () => query })
    const result = Promise.resolve(db.from().abortSignal(AbortSignal.timeout(100)).limit())
    await expect(result).rejects.toMatchObject({ name: 'TimeoutError' })
  }))

test('the connection in the reply to an aborted call is released', () =>
  runOnce(async (sim) => {
    const database = new Database()
    const db = sim.fake('db', { connect: async (_?: AbortSignal) => database.getConnection() })
    await expect(db.connect(AbortSignal.timeout(1))).rejects.toThrow()
    await sleep(1_000)
    expect(await (await db.connect()).list()).toEqual([])
  }))

test('a signal that fires after the reply leaves the hash as it is', async () => {
  const run = (fires: boolean) =>
    runOnce(async (sim) => {
      const db = sim.fake('db', new Store<unknown>())
      const controller = new AbortController()
      await sim.node('api', () => {}).run(() => db.put('a', controller.signal))
      if (fires) controller.abort()
    })
  expect((await run(true))[0].hash).toBe((await run(false))[0].hash)
})

test('a signal does not resume a caller that has crashed', () =>
  runOnce(async (sim) => {
    const db = sim.fake('db', { wait: async (_: AbortSignal) => sleep(5_000) })
    const controller = new AbortController()
    const errors: unknown[] = []
    sim.node('api', () => db.wait(controller.signal).catch((error) => errors.push(error)))
    await sleep(100)
    await sim.inject(crash('api'))
    controller.abort()
    await sleep(100)
    expect(errors).toEqual([])
  }))

test("a test that fails with a signal's reason has its code", () =>
  expect(runOnce(() => AbortSignal.abort().throwIfAborted())).rejects.toHaveProperty('code', 20))

const wait = (millis: number, signal: AbortSignal) => timers.setTimeout(millis, 'done', { signal })
const createSdkError = () => Object.assign(new Error('Request aborted'), { name: 'SdkError' })

/** The connection takes a round trip, so a request arrives after 300 ms. */
const slowNetwork = { network: { latency: uniform(ms(100), ms(100)) } }

/** For a method of 100 ms: before the call, and during its request, its method and its reply. */
const abortTimes = [0, 250, 350, 450]

function abortAfter(millis: number): AbortSignal {
  return millis > 0
    ? AbortSignal.timeout(millis)
    : AbortSignal.abort(new DOMException('', 'TimeoutError'))
}

const atOnce = (name: string) => abortTimes.map((time) => `${name} ${time}`)

test.for<[string, (signal: AbortSignal) => Promise<unknown>, string[]]>([
  ['ignores its signal', async () => sleep(100), atOnce('TimeoutError')],
  ['only stores it', async (signal) => [signal, await sleep(100)], atOnce('TimeoutError')],
  [
    'checks it first',
    async (signal) => [signal.throwIfAborted(), await sleep(100)],
    atOnce('TimeoutError'),
  ],
  [
    'throws its own error first',
    async (signal) => (signal.aborted ? Promise.reject(createSdkError()) : sleep(100)),
    atOnce('SdkError'),
  ],
  [
    'stops listening',
    async (signal) => wait(20, signal).then(() => timers.setTimeout(80, 'done')),
    ['AbortError 0', 'AbortError 250', 'done 500', 'AbortError 450'],
  ],
  ['passes it to a timer', async (signal) => wait(100, signal), atOnce('AbortError')],
  [
    'derives a signal',
    async (signal) => wait(100, AbortSignal.any([signal])),
    atOnce('AbortError'),
  ],
  [
    'only listens',
    (signal) =>
      new Promise((resolve, reject) => {
        signal.onabort = () => reject(new DOMException('', 'AbortError'))
        setTimeout(resolve, 100)
      }),
    atOnce('AbortError'),
  ],
  [
    'cancels its work and never ends',
    (signal) =>
      new Promise((resolve) => {
        const timer = setTimeout(resolve, 100)
        signal.addEventListener('abort', () => clearTimeout(timer))
      }),
    atOnce('TimeoutError'),
  ],
  [
    'checks it last',
    async (signal) => {
      await sleep(100)
      if (signal.aborted) throw createSdkError()
    },
    ['SdkError 0', 'SdkError 250', 'SdkError 400', 'SdkError 450'],
  ],
  [
    'resolves on it',
    async (signal) => wait(100, signal).catch(() => 'empty'),
    ['empty 400', 'empty 400', 'empty 450', 'done 500'],
  ],
  [
    'resolves in a listener',
    (signal) =>
      new Promise((resolve) => signal.addEventListener('abort', () => resolve('stopped'))),
    ['stopped 400', 'stopped 400', 'stopped 450', 'stopped 550'],
  ],
])(
  'a method that %s has its outcome in each phase of a call',
  { tags: 'slow' },
  async ([, method, expected]) => {
    const outcomes: string[] = []
    for (const [index, time] of abortTimes.entries())
      await runOnce(async (sim) => {
        const start = Date.now()
        const result = await sim
          .fake('api', { method })
          .method(abortAfter(time))
          .catch(({ name }) => name)
        outcomes[index] = `${result} ${Date.now() - start}`
      }, slowNetwork)
    expect(outcomes).toEqual(expected)
  },
)

/** Uses the signal only if it must wait. */
class Mutex {
  isHeld = false

  async acquire(signal: AbortSignal) {
    while (this.isHeld) await wait(10, signal)
    this.isHeld = true
    await sleep(100)
    return () => {
      this.isHeld = false
    }
  }

  async lock(signal: AbortSignal) {
    return { release: await this.acquire(signal) }
  }

  async request(signal: AbortSignal, work: () => Promise<unknown>) {
    while (this.isHeld) await wait(10, signal)
    this.isHeld = true
    await work()
    this.isHeld = false
  }
}

describe.for<
  [string, (mutex: Mutex, signal: AbortSignal, work: () => Promise<unknown>) => Promise<unknown>]
>([
  ['a callback', (mutex, signal, work) => mutex.request(signal, work)],
  [
    'a function',
    (mutex, signal, work) => mutex.acquire(signal).then((release) => work().then(release)),
  ],
  [
    'a handle',
    (mutex, signal, work) => mutex.lock(signal).then((lock) => work().then(lock.release)),
  ],
])('a lock with %s', { tags: 'slow' }, ([, withLock]) => {
  test.for([...abortTimes, 550])('is either granted or free after an abort at %i ms', (time) =>
    runOnce(async (sim) => {
      const mutex = new Mutex()
      let hasWorked = false
      const work = async () => {
        hasWorked = true
        await sleep(100)
      }
      const isGranted = await withLock(sim.fake('locks', mutex), abortAfter(time), work).then(
        () => true,
        () => false,
      )
      await sleep(1_000)
      expect([hasWorked, mutex.isHeld]).toEqual([isGranted, false])
      if (time > 400) expect(isGranted).toBe(true)
    }, slowNetwork),
  )
})

const createQueue = () => ({
  async consume(handle: () => Promise<unknown>, { signal }: { signal: AbortSignal }) {
    while (!signal.aborted) await Promise.all([handle(), sleep(20)])
  },
  receive: async ({ abortSignal }: { abortSignal: AbortSignal }) => wait(20_000, abortSignal),
  fetch: async () => sleep(1_000),
})

test('a consumer that is stopped finishes its job, unless the handler does not await it', {
  tags: 'slow',
}, async () => {
  const stopConsumer = (awaitsJob: boolean) =>
    search(races(), async (sim) => {
      let running = 0
      const work = async () => [running++, await sleep(100), running--]
      const handle = async () => {
        const job = work()
        if (awaitsJob) await job
      }
      await sim.fake('queue', createQueue()).consume(handle, { signal: AbortSignal.timeout(50) })
      expect(running, 'running jobs').toBe(0)
    })
  await stopConsumer(true)
  await expect(stopConsumer(false)).rejects.toThrow('running jobs')
})

test("a callback's own use of the signal is not the fake's", () =>
  runOnce(async (sim) => {
    const db = sim.fake('db', {
      run: async (options: { work(): unknown; signal: AbortSignal }) => options.work(),
    })
    const signal = AbortSignal.timeout(100)
    const work = async () => [signal.throwIfAborted(), await sleep(1_000)]
    await expect(db.run({ work, signal })).rejects.toHaveProperty('name', 'TimeoutError')
  }))

test('the reply to the commit of a transaction can time out', () =>
  runOnce(async (sim) => {
    const controller = new AbortController()
    const db = sim.fake('db', {
      async transaction(work: (tx: Store) => Promise<void>, signal: AbortSignal) {
        signal.throwIfAborted()
        await work(new Store())
        setTimeout(() => controller.abort('late'), 50)
      },
    })
    await expect(db.transaction((tx) => tx.put('a', 1), controller.signal)).rejects.toBe('late')
  }, slowNetwork))

const retryCharge = (isIdempotent: boolean) => async (sim: Sim) => {
  class RequestAborted extends Error {}
  const charges: number[] = []
  const payments = sim.fake('payments', {
    async charge(key: number, signal: AbortSignal) {
      if (signal.aborted) throw new RequestAborted('aborted', { cause: signal.reason })
      if (!charges.includes(key)) charges.push(key)
    },
  })
  for (const key of [1, isIdempotent ? 1 : 2]) {
    const signal = AbortSignal.timeout(200)
    const error = await payments.charge(key, signal).catch((thrown) => thrown)
    if (error === undefined) break
    expect(error).toBeInstanceOf(RequestAborted)
    expect(error.cause).toBe(signal.reason)
    expect(error.message).toBe('aborted')
    error.message = 'changed by its caller'
  }
  expect(charges.length, 'charges').toBeLessThan(2)
}

test("a retry after the fake's own error charges twice, also in a replay, unless it has a key", {
  tags: 'slow',
}, async () => {
  await search(races(), retryCharge(true))
  const { message, plan, hash } = Object(await catchFailure(search(races(), retryCharge(false))))
  expect(message).toMatch(/^charges/)
  const replay = simulated(
    { corpus: false, budget: 0, faults: [races()], plan },
    retryCharge(false),
  )
  expect((await catchFailure(replay)).hash).toBe(hash)
})

test("neither an invariant nor the body's end cuts a probe short", async () => {
  let name = ''
  await runOnce(async (sim) => {
    let starts = 0
    const api = sim.fake('api', {
      send: async (signal: AbortSignal) => [starts++, await sleep(2_000), await wait(1, signal)],
    })
    sim.always(() => starts <= 1)
    sim.node('client', () => api.send(abortAfter(250)).catch((error) => ({ name } = error)))
    await sleep(500)
  }, slowNetwork)
  expect(name).toBe('AbortError')
})

test('a method that cannot read its signal is not probed', async () => {
  let sendCount = 0
  await runOnce((sim) => {
    const api = sim.fake('api', { send: async (_: AbortSignal) => sendCount++ })
    return api.send(abortAfter(0)).catch(() => {})
  })
  expect(sendCount).toBe(0)
})

test("a program's signals have the same effects", async () => {
  const seen = await runScript(
    createQueue,
    `const seeName = ({ name }) => see(name)
    for (const delay of [1, 100]) await db.receive({ abortSignal: AbortSignal.timeout(delay) }).catch(seeName)
    await db.consume(async () => see(await sleep(200, 'job')), { signal: AbortSignal.timeout(100) })
    await db.fetch(new Request('http://db/', { signal: AbortSignal.timeout(100) })).catch(seeName)`,
  )
  expect(seen).toEqual(['AbortError', 'AbortError', 'job', 'TimeoutError'])
})

test('a method that skips a repeated request has its error when its reply times out', () =>
  runOnce(async (sim) => {
    const keys = new Set<string>()
    const api = sim.fake('api', {
      put: async (key: string, signal: AbortSignal) =>
        keys.has(key) || (keys.add(key) && wait(100, signal)),
    })
    await expect(api.put('a', abortAfter(450))).rejects.toHaveProperty('name', 'AbortError')
  }, slowNetwork))

test('a method that ignores the signal of its first call is probed again', () =>
  runOnce(async (sim) => {
    const api = sim.fake('api', {
      get: async (isSlow: boolean, signal: AbortSignal) => isSlow && wait(100, signal),
    })
    await api.get(false, abortAfter(1_000))
    await expect(api.get(true, abortAfter(50))).rejects.toHaveProperty('name', 'AbortError')
  }, slowNetwork))

test('each command has its own reaction, and a count outside the body causes no warning', () => {
  class PollCommand {}
  class PutCommand {}
  const totals = { sends: 0 }
  const send = async (command: object, signal: AbortSignal) => {
    totals.sends++
    return command instanceof PollCommand
      ? wait(100, signal).catch(() => 'empty')
      : wait(100, signal)
  }
  return runOnce(
    async (sim) => {
      const api = sim.fake('api', { send })
      expect(await api.send(new PollCommand(), abortAfter(50))).toBe('empty')
      await expect(api.send(new PutCommand(), abortAfter(50))).rejects.toHaveProperty(
        'name',
        'AbortError',
      )
    },
    { ...slowNetwork, diagnostics: 'error' },
  )
})

test('a failure survives a probe that only its shrinking needs', async () => {
  let hasProbed = false
  const body = async (sim: Sim) => {
    const api = sim.fake('api', {
      async put(signal: AbortSignal) {
        hasProbed ||= signal.aborted
      },
    })
    const start = Date.now()
    await api.put(abortAfter(5_000))
    // Shrinking replaces the random latencies by 1 ms.
    if (Date.now() - start === 4) await api.put(abortAfter(0))
    throw new Error('planted')
  }
  await expect(runOnce(body)).rejects.toThrow(/^planted/)
  expect(hasProbed).toBe(true)
})

test('a signal under another name than the method reads has no effect', () =>
  runOnce(async (sim) => {
    const api = sim.fake('api', {
      strict: async ({ abortSignal }: Record<string, AbortSignal>) => wait(1_000, abortSignal),
      lenient: async ({ abortSignal, signal }: Record<string, AbortSignal>) =>
        wait(1_000, abortSignal ?? signal),
    })
    for (const time of [0, 500]) {
      expect(await api.strict({ signal: abortAfter(time) })).toBe('done')
      await expect(api.strict({ abortSignal: abortAfter(time) })).rejects.toThrow('aborted')
      await expect(api.lenient({ signal: abortAfter(time) })).rejects.toThrow('aborted')
    }
  }))

test('only a running method that ignores its signal gets a note', async () => {
  const run = (method: (signal: AbortSignal) => Promise<unknown>, time: number) =>
    runOnce(
      (sim) => expect(sim.fake('api', { method }).method(abortAfter(time))).rejects.toThrow(),
      {
        ...slowNetwork,
        diagnostics: { 'ignored-signal': 'error' },
      },
    )
  await expect(run(async () => sleep(100), 350)).rejects.toThrow('[ignored-signal:api.method]')
  await run(async () => sleep(100), 450)
  await run(async (signal) => wait(100, signal), 350)
})

describe('a retry that counts twice after the timeout of a method with an async callback', () => {
  const countVisit = (checksSignal: boolean) =>
    search(serviceFaults({ kinds: ['delay'] }), async (sim) => {
      let visits = 0
      type Change = (value: number) => Promise<number>
      const db = sim.fake('db', {
        async update(change: Change, { signal }: { signal: AbortSignal }) {
          if (checksSignal) signal.throwIfAborted()
          visits = await change(visits)
        },
      })
      const increment = () => db.update(async (n) => n + 1, { signal: AbortSignal.timeout(1_000) })
      await increment().catch(() => increment().catch(() => {}))
      await sim.endFaults()
      expect(visits).toBeLessThan(2)
    })

  test('is found if the method ignores its signal', { tags: 'slow' }, () =>
    expect(countVisit(false)).rejects.toThrow('expected 2 to be less than 2'),
  )

  test('is undecided if the method checks its signal first, as a lock does', { tags: 'slow' }, () =>
    expect(countVisit(true)).rejects.toThrow(/undecided.*ignored-signal:db.update\/callback/s),
  )
})

test('a call that outlasts its signal is undecided only if its callback is taken for a lock', async () => {
  type Method = (signal: AbortSignal, work: () => Promise<unknown>) => Promise<unknown>
  const run = (method: Method, time: number, diagnostics = {}) =>
    runOnce((sim) => sim.fake('api', { method }).method(abortAfter(time), () => sleep(100)), {
      ...slowNetwork,
      diagnostics,
    })
  const checkFirst: Method = async (signal, work) => [signal.throwIfAborted(), await work()]
  await expect(run(checkFirst, 350)).rejects.toThrow('[ignored-signal:api.method/callback]')
  await run(checkFirst, 350, { 'ignored-signal:api.method/callback': 'off' })
  await run(checkFirst, 5_000)
  const listenFirst: Method = async (signal, work) => [await wait(1, signal), await work()]
  await expect(run(listenFirst, 450)).rejects.toThrow('[ignored-signal:api.method/callback]')
  await run(async (signal, work) => [signal.addEventListener('abort', () => {}), await work()], 350)
  await run(async (signal, work) => [signal.aborted, await work(), signal.aborted], 350)
})
