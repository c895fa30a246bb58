import {
  alwaysWithMemory,
  defineNode,
  type Scenario,
  scenario,
  seconds,
  type VerifyBounds,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import {
  runParallelSearch,
  type SearchState,
} from '../../../../src/platform/runner/verify/parallel-search.ts'

const sender = defineNode('sender', {
  initial: () => ({}),
  boot(_state, ctx) {
    for (let index = 0; index < ctx.options.count; index++) ctx.send('b', { type: 'data', index })
  },
  on: {},
})

/** Discards a message that arrives early. */
const receiver = defineNode('receiver', {
  initial: () => ({ next: 0 }),
  persistent: ['next'],
  on: {
    data(state, { index }) {
      if (index === state.next) state.next++
    },
  },
})

const transfer = (count: number, bounds: VerifyBounds, overrides: Partial<Scenario> = {}) =>
  scenario({
    title: 'A transfer without retries',
    nodes: { a: sender({ count }), b: receiver() },
    until: seconds(1),
    verify: { mayEnd: ({ b }) => b.next === count, ...bounds },
    ...overrides,
  })

describe.each(['breadth', 'depth'] as const)('a search in the order %s', (order) => {
  const check = (model: Scenario) => verify(model, { order }).verdicts.deadlock

  it('finds the deadlock after a message that arrives early', () => {
    expect(check(transfer(2, {}))).toBe('violated')
    expect(check(transfer(2, { network: 'ordered' }))).toBe('verified')
  })

  it('finds the deadlock after a message to a node that is down', () => {
    expect(check(transfer(1, { crashes: 1, mayCrash: ['b'] }))).toBe('violated')
    expect(check(transfer(1, { crashes: 1, mayCrash: ['b'], network: 'set' }))).toBe('verified')
  })

  it('finds a deadlock that a crash would end', () => {
    const waiter = defineNode('waiter', {
      initial: () => ({ boots: 0 }),
      persistent: ['boots'],
      boot(state) {
        state.boots++
      },
      on: {},
    })
    const bounds = { crashes: 1, mayEnd: ({ a }) => a.boots > 1 }
    expect(check(transfer(0, bounds, { nodes: { a: waiter() } }))).toBe('violated')
  })

  it('finds a deadlock in which redeliveries change only the memory of a property', () => {
    const parity = alwaysWithMemory(
      'parity',
      receiver,
      () => ({ isOdd: false }),
      (memory) => {
        memory.isOdd = !memory.isOdd
        return true
      },
    )
    const bounds = { network: 'set', mayEnd: () => false } as const
    expect(check(transfer(1, bounds, { holds: [parity] }))).toBe('violated')
  })
})

it('refuses a bound whose result is truthy, but no verdict', () => {
  expect(() => verify(transfer(1, { mayEnd: () => [true] }))).toThrow(/'mayEnd' to return true/)
  const within = ({ b }) => b.next === 0 || b.next
  expect(() => verify(transfer(2, { within }))).toThrow(/'within' to return true.*returned 1/)
})

describe('a checkpoint of a search with mayEnd', () => {
  const search = (model: Scenario, bounds: VerifyBounds, from: SearchState | null, save = null) =>
    runParallelSearch(model, {
      seed: '1',
      order: 'breadth',
      walks: 1,
      bounds,
      reductions: {},
      vitals: new Int32Array(2),
      links: [],
      startWorkers() {},
      forceParallel: false,
      from,
      save,
      progress() {},
      stop: () => null,
    })

  it('is resumed, unless an older version wrote it', async () => {
    // Without `mayEnd`, the search leaves early messages in flight, as older versions did.
    const saved: SearchState[] = []
    await search(transfer(2, { mayEnd: undefined }), { depth: 1 }, null, (state) =>
      saved.push(state),
    )
    const { parts, levels } = saved[0]!
    const { findsAllDeadlocks: _, ...older } = levels
    expect((await search(transfer(2, {}), {}, { parts, levels: older })).verdict).toBe('violated')
    expect((await search(transfer(2, {}), {}, { parts, levels })).verdict).toBe('verified')
  })
})
