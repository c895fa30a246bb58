import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'
import {
  setInterval as beats,
  setImmediate as breathe,
  setTimeout as sleep,
} from 'node:timers/promises'
import { promisify } from 'node:util'
import { each, event, failure } from '../cases.mjs'

/** Counts the microtasks until a promise settles. The count is negative for a rejection. */
async function turns(make) {
  let count = 0
  let at
  make().then(
    () => (at = count),
    () => (at = -count),
  )
  while (at === undefined) count = (await count) + 1
  return at
}

await each({
  async 'ticks, microtasks and immediates'(see) {
    setTimeout(() => {
      setImmediate(() => {
        see('immediate')
        process.nextTick(see, 'its tick')
      })
      setImmediate(see, 'second')
      Promise.resolve().then(() => {
        see('promise')
        process.nextTick(see, 'late tick')
      })
      queueMicrotask(() => see('microtask'))
      process.nextTick(() => process.nextTick(see, 'inner tick'))
    })
    await sleep(1)
    await breathe()
  },
  async 'microtasks that promises take'(see) {
    const one = () => Promise.resolve(1)
    for (const make of [
      async () => 1,
      async () => one(),
      async () => await one(),
      async () => await { then: (go) => go() },
      async () => {
        throw 1
      },
      () => one().finally(() => {}),
      () => Promise.all([1, one()]),
      () => Promise.race([one()]),
      () => Promise.any([Promise.reject(1)]),
      () => Promise.allSettled([Promise.reject(1)]),
    ])
      see(await turns(make))
  },
  async 'microtasks that async generators take'(see) {
    async function* two() {
      yield 1
      yield Promise.resolve(2)
      return 3
    }
    async function* outer() {
      yield* two()
    }
    for (const source of [two, outer, () => [1, 2]])
      see(
        await turns(async () => {
          for await (const _ of source());
        }),
      )
    see(
      await turns(async () => {
        for await (const _ of two()) break
      }),
    )
    const steps = two()
    return Promise.all([steps.next(), steps.next(), steps.return(9), steps.next()])
  },
  async 'generators are closed and thrown into'(see) {
    async function* inner() {
      try {
        yield 1
      } catch (error) {
        yield error
      } finally {
        see(await 'closed')
      }
    }
    async function* outer() {
      yield* inner()
    }
    const steps = outer()
    see(await steps.next(), await steps.throw('in'), await steps.return(5))
    return failure(async () => {
      for await (const _ of inner()) throw new RangeError()
    })
  },
  async 'subclasses and cycles'() {
    class Own extends Promise {}
    const cycle = Promise.resolve().then(() => cycle)
    return [
      await failure(() => cycle),
      Own.resolve(1).then() instanceof Own,
      await Own.all([1]),
      `${cycle}`,
      Promise.name,
    ]
  },
  async 'timers keep their order, and can be cleared'(see) {
    for (const name of 'abc') setTimeout(see, 2, name)
    clearTimeout(setTimeout(see, 1, 'never'))
    clearTimeout(+setTimeout(see, 1, 'never'))
    clearImmediate(setImmediate(see, 'never'))
    await promisify(setTimeout)(2)
    return [setTimeout(see, 1e6).unref().hasRef(), await failure(() => setTimeout('code'))]
  },
  async 'intervals and refresh'(see) {
    let count = 0
    await new Promise((done) =>
      setInterval(function () {
        if (++count === 3) done(clearInterval(this))
      }),
    )
    await new Promise((done) =>
      setTimeout(function () {
        ++count < 6 ? this.refresh() : done()
      }),
    )
    for await (const beat of beats(1, 'beat')) if (see(beat) || ++count === 8) break
    return count
  },
  'waits are aborted': () => failure(() => sleep(1e6, 0, { signal: AbortSignal.timeout(1) })),
  async 'polling lets time pass'() {
    let isDue = false
    setTimeout(() => (isDue = true), 2)
    while (!isDue) await breathe()
    return isDue
  },
  async 'unhandled rejections and exceptions'(see) {
    const late = Promise.reject('handled in time')
    process.nextTick(() => late.catch(see))
    Promise.reject('unhandled')
    see(await event(process, 'unhandledRejection'))
    setTimeout(() => {
      throw 'uncaught'
    })
    return event(process, 'uncaughtException')
  },
  async 'async local storage'() {
    const storage = new AsyncLocalStorage()
    const later = async () => (await sleep(1), storage.getStore())
    const bound = storage.run('c', () => AsyncResource.bind(later))
    return Promise.all([storage.run('a', later), storage.run('b', later), bound(), later()])
  },
})
process.once('beforeExit', () => setTimeout(() => console.log('once more: []')))
process.on('exit', (code) => console.log(`exit: [${code}]`))
