import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { hostname } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { crash, ms, seconds } from 'lightcone'
import { describe, expect, it } from 'vitest'
import { runOnce } from '../run-once.ts'

function createStack(...callbacks: (() => unknown)[]): AsyncDisposableStack {
  const stack = new AsyncDisposableStack()
  for (const callback of callbacks) stack.defer(callback as () => void)
  return stack
}

/** A module whose export `g` calls its import `m.f` twice. */
const wasm = new WebAssembly.Module(
  Buffer.from(
    '0061736d01000000010401600000020701016d0166000003020100070501016700010a08010600100010000b',
    'hex',
  ),
)

/** Each calls `step` twice, and waits for its results. */
describe.each<[string, (step: () => unknown) => Promise<unknown>]>([
  ['the mapper of Array.fromAsync', (step) => Array.fromAsync([1, 2], step)],
  ['the mapper of an array-like', (step) => Array.fromAsync({ length: 2 }, step)],
  [
    'the generator of Array.fromAsync',
    (step) =>
      Array.fromAsync(
        (async function* () {
          yield step()
          yield step()
        })(),
      ),
  ],
  ['disposeAsync', (step) => createStack(step, step).disposeAsync()],
  [
    'await using of a stack',
    async (step) => {
      await using _ = createStack(step, step).move()
    },
  ],
  [
    'WebAssembly.promising',
    (step) => {
      const { Suspending, promising } = Object(WebAssembly)
      const imports = { m: { f: new Suspending(async () => step()) } }
      return promising(new WebAssembly.Instance(wasm, imports).exports.g)()
    },
  ],
])('%s', (_, runTwice) => {
  it('writes to a socket', () =>
    runOnce(async (sim) => {
      let text = ''
      sim.node('log', () =>
        createServer((peer) => peer.on('data', (data) => (text += data))).listen(80),
      )
      const socket = connect(80, 'log')
      await once(socket, 'connect')
      await runTwice(() => socket.write('release;'))
      await sim.sleep(seconds(1))
      expect(text).toBe('release;release;')
    }))

  it('keeps its node when another node wakes it', () =>
    runOnce(async (sim) => {
      const seen: string[] = []
      const gate = Promise.withResolvers<void>()
      const step = () => seen.push(hostname()) && gate.promise
      for (const name of ['a', 'b']) sim.node(name, () => [runTwice(step)])
      await sim.sleep(ms(5))
      gate.resolve()
      await sim.sleep(ms(5))
      expect(seen.toSorted()).toEqual(['a', 'a', 'b', 'b'])
    }))

  it('runs to its end if the body does not await it', async () => {
    const [run] = await runOnce(() => [runTwice(() => delay(5))])
    expect(run!.endedAt).toBe(ms(10))
  })
})

it('Array.fromAsync closes its iterator after an error', () =>
  runOnce(async () => {
    const items = (async function* () {
      yield* [1, 2]
    })()
    await expect(Array.fromAsync(items, () => Promise.reject(new Error('no')))).rejects.toThrow(
      'no',
    )
    expect(await items.next()).toEqual({ done: true, value: undefined })
  }))

it('waking the stack of a crashed node is refused', async () => {
  const failure = runOnce(async (sim) => {
    const gate = Promise.withResolvers<void>()
    const release = () => delay(1)
    sim.node('a', () => [createStack(release, () => gate.promise).disposeAsync()])
    await sim.sleep(ms(5))
    await sim.inject(crash('a'))
    gate.resolve()
  })
  await expect(failure).rejects.toThrow("woke code of 'a' after that node had crashed")
})

const repeat = (next: () => Promise<IteratorResult<number>>) =>
  Array.fromAsync({ [Symbol.asyncIterator]: () => ({ next }) })
const disposeForEver = () => [createStack(disposeForEver, () => {}).disposeAsync()]

it.each<[string, () => unknown]>([
  ['an iterator', () => repeat(async () => ({ value: 1 }))],
  [
    'an iterator with one promise',
    (result = Promise.resolve({ value: 1 })) => repeat(() => result),
  ],
  ['a mapper', () => Array.fromAsync({ length: 1e7 }, async () => {})],
  ['stacks', () => disposeForEver() && delay(1)],
])('an endless loop of %s fails the run', { tags: 'slow' }, async (_, loop) => {
  const failure = runOnce(() => loop(), { continuations: 1_000, budget: 0 })
  await expect(failure).rejects.toThrow('never lets time advance')
})
