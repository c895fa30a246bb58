// Each probe gives the same result on Node.js, on an inline node and in a program. Results depend
// only on orders that Node.js guarantees, however slow the machine is.

import * as promises from 'node:timers/promises'
import { promisify } from 'node:util'

const { setTimeout: sleep, scheduler } = promises
const period = 5
const ignore = () => {}

/** Resolves with the first `count` values that `start` passes to its argument. */
const collect = (count, start) =>
  new Promise((resolve) => {
    const seen = []
    start((value) => seen.push(value) === count && resolve([...seen]))
  })

/** The order of an interval's two ticks, and of a timer that the first sets. */
const raceWithNextTick = (setTimer) =>
  collect(3, (see) => {
    let tickCount = 0
    const interval = setInterval(() => {
      see('tick')
      if (++tickCount === 1) setTimer(() => see('timer'))
      else clearInterval(interval)
    }, period)
  })

async function describeOutcome(call) {
  let phase = 'throws'
  try {
    const result = call()
    phase = 'rejects'
    await result
    return 'accepted'
  } catch (error) {
    return `${phase} ${error.name} ${error.code}`
  }
}

const tryEach = (values, call) =>
  Promise.all(values.map((value) => describeOutcome(() => call(value))))

async function takeFirstTick(...args) {
  for await (const value of promises.setInterval(...args)) return value
}

const delays = [-1, -0, 0, 1, 1.5, Number.NaN, '1', null, undefined, 1n]
const waitOptions = [undefined, {}, null, 5, [], { signal: null }, { signal: {} }, { ref: 1 }]

const probes = {
  'a timeout of one period that a tick sets': () =>
    raceWithNextTick((fire) => setTimeout(fire, period)),
  'a signal of one period that a tick creates': () =>
    raceWithNextTick((fire) => AbortSignal.timeout(period).addEventListener('abort', fire)),
  'a sleep of one period that a tick starts': () =>
    raceWithNextTick((fire) => sleep(period).then(fire)),
  'a timeout of one period that a microtask of a tick sets': () =>
    raceWithNextTick((fire) => queueMicrotask(() => setTimeout(fire, period))),
  'a sleep of one period in a loop over an interval': () =>
    collect(3, async (see) => {
      let pause
      for await (const tick of promises.setInterval(period, 'tick')) {
        see(tick)
        if (pause) break
        pause = sleep(period, 'timer').then(see)
      }
    }),
  'timers of one duration, with their microtasks': () =>
    collect(6, (see) => {
      for (const name of ['a', 'b'])
        setTimeout(() => {
          queueMicrotask(() => see(`microtask ${name}`))
          process.nextTick(see, `tick ${name}`)
          see(name)
        }, period)
    }),
  'delays that count as 1 ms': () =>
    collect(6, (see) => {
      for (const delay of [1.9, 1, '1', 0, null, undefined]) setTimeout(see, delay, `${delay}`)
    }),
  'a refreshed timer': () =>
    collect(2, (see) => {
      const first = setTimeout(see, period, 'refreshed')
      setTimeout(see, period, 'other')
      first.refresh()
    }),
  'refreshing a timer that has fired, or was cleared': () =>
    collect(2, async (see) => {
      const fired = setTimeout(see, 1, 'fired')
      const cleared = setTimeout(see, 1, 'cleared')
      clearTimeout(cleared)
      await sleep(1)
      cleared.refresh()
      fired.refresh()
    }),
  'clearing by an id, or by the function for intervals': () =>
    collect(1, (see) => {
      clearTimeout(Number(setTimeout(see, 1, 'number')))
      clearTimeout(String(setTimeout(see, 1, 'string')))
      clearInterval(setTimeout(see, 1, 'interval'))
      setTimeout(see, 1, 'last')
    }),
  'clearTimeout of an immediate': () =>
    collect(1, (see) => {
      clearTimeout(setImmediate(see, 'first'))
      setImmediate(see, 'second')
    }),
  'nested immediates': () =>
    collect(2, (see) => {
      setImmediate(() => setImmediate(see, 'inner'))
      clearImmediate(setImmediate(see, 'cleared'))
      setImmediate(see, 'outer')
    }),
  'the receiver and the arguments of a callback': () =>
    collect(1, (see) => {
      function callback(...args) {
        see([this === timer, args, timer.hasRef(), timer.unref().hasRef()])
        clearInterval(timer)
      }
      const timer = setInterval(callback, 1, 'a', 'b')
    }),
  'promisified timers': async () => [
    await promisify(setTimeout)(1, 'a'),
    await promisify(setImmediate)('b'),
  ],
  'callbacks that are not functions': () =>
    tryEach([setTimeout, setInterval, setImmediate], (set) => set('code')),
  'delays of setTimeout': () => tryEach(delays, (delay) => setTimeout(ignore, delay)),
  'delays of AbortSignal.timeout': () =>
    tryEach([...delays, 2 ** 32, Infinity], (delay) => AbortSignal.timeout(delay)),
  'delays of a sleep': () => tryEach(delays, sleep),
  'delays of scheduler.wait': () => tryEach(delays, (delay) => scheduler.wait(delay)),
  'delays of a loop over an interval': () => tryEach(delays, takeFirstTick),
  'options of a sleep': () => tryEach(waitOptions, (options) => sleep(1, null, options)),
  'options of an awaited immediate': () =>
    tryEach(waitOptions, (options) => promises.setImmediate(null, options)),
  'options of a loop over an interval': () =>
    tryEach(waitOptions, (options) => takeFirstTick(1, null, options)),
  'waits that are aborted': () =>
    Promise.all(
      [AbortSignal.abort(), AbortSignal.timeout(1)].flatMap((signal) =>
        [sleep, takeFirstTick].map((wait) =>
          wait(600_000, null, { signal }).catch(({ name, code, cause }) => [
            name,
            code,
            cause.name,
          ]),
        ),
      ),
    ),
}

export async function runProbes() {
  const results = {}
  for (const [name, probe] of Object.entries(probes)) results[name] = await probe()
  return results
}
