import * as fc from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import { PolledMatcher } from '../../../../src/front-ends/simulated/vitest/polled-matcher.ts'
import { cases } from '../../../cases.ts'
import { runOnce } from '../../../real-code/inline/run-once.ts'

const createMatcher = (chain: string, ...args: unknown[]) =>
  new PolledMatcher(expect, { path: chain.split('.'), args }, 'label')

function catchError(attempt: () => unknown): Error | undefined {
  try {
    attempt()
    return undefined
  } catch (error) {
    return error as Error
  }
}

it('reuses the error for equal plain data', () => {
  const matcher = createMatcher('toContain', 'b')
  const [first, second] = [['a'], ['a']].map((value) =>
    catchError(() => matcher.matchOrReuseError(value)),
  )
  expect(first?.message).toBe("label: expected [ 'a' ] to include 'b'")
  expect(second).toBe(first)
})

it('agrees with the plain matcher on series of similar values', async () => {
  const item = { a: 1 }
  const similarValues = [
    [0, -0, 0n, '0', Number.NaN, null, undefined],
    [item, { a: 1 }, { b: 1 }, 1, Object.defineProperty({}, 'a', { value: 1 })],
    [{}, { a: undefined }, { [Symbol('a')]: 1 }, Object.create(null), []],
    [[item], [{ a: 1 }], item, [undefined], new Array(1)],
    [new Set([1]), new Set([2]), new Date(1), new Date(2)],
  ]
  const series = fc
    .constantFrom(...similarValues)
    .chain((values) => fc.array(fc.constantFrom<unknown>(...values), { minLength: 8 }))
  const names = fc.constantFrom('toBe', 'toEqual', 'toStrictEqual', 'toContain', 'toMatchObject')
  await fc.assert(
    fc.property(fc.constantFrom('', 'not.'), names, series, (not, name, [expected, ...values]) => {
      const matcher = createMatcher(not + name, expected)
      for (const value of values)
        expect(catchError(() => matcher.matchOrReuseError(value))?.message).toBe(
          catchError(() => matcher.match(value))?.message,
        )
    }),
    { numRuns: cases(1200) },
  )
})

const registry = Reflect.get(globalThis, Symbol.for('$$jest-matchers-object'))

it.each<[string, (state: { n: number }) => [value: unknown, matcher: PolledMatcher]]>([
  ['the value', (state) => [[state], createMatcher('toEqual', [{ n: 1 }])]],
  ['the argument', (state) => [{ n: 1 }, createMatcher('toEqual', state)]],
  [
    'a getter',
    (state) => [
      Object.defineProperty({}, 'n', { get: () => state.n }),
      createMatcher('toHaveProperty', 'n', 1),
    ],
  ],
  [
    'a proxy',
    (state) => [
      new Proxy({ n: 0 }, { get: (_, key) => state[key] }),
      createMatcher('toHaveProperty', 'n', 1),
    ],
  ],
  [
    'an asymmetric matcher',
    (state) => {
      const asymmetric = expect.toSatisfy(() => state.n === 1)
      return [[0], createMatcher('toEqual', [asymmetric])]
    },
  ],
  [
    'a custom matcher',
    (state) => {
      const toHaveChanged = () => {
        expect(state.n).toBe(1)
        return { pass: true, message: () => '' }
      }
      expect.extend({ toHaveChanged })
      return [0, createMatcher('toHaveChanged')]
    },
  ],
  [
    'a replaced matcher',
    (state) => {
      for (const owner of [registry.matchers, Object.getPrototypeOf(expect(0))]) {
        const { toBeNull } = owner
        onTestFinished(() => {
          owner.toBeNull = toBeNull
        })
      }
      expect.extend({ toBeNull: () => ({ pass: state.n === 1, message: () => '' }) })
      return [0, createMatcher('toBeNull')]
    },
  ],
  [
    'an equality tester',
    (state) => {
      expect.addEqualityTesters([() => state.n === 1])
      onTestFinished(() => registry.customEqualityTesters.pop())
      return [0, createMatcher('toEqual', 1)]
    },
  ],
])('notices a change in %s', (_, create) => {
  const state = { n: 0 }
  const [value, matcher] = create(state)
  expect(() => matcher.matchOrReuseError(value)).toThrow()
  state.n = 1
  expect(() => matcher.matchOrReuseError(value)).not.toThrow()
})

it('a poll counts as one assertion, as in vitest, and reports its last value', () =>
  runOnce(async () => {
    const values: object[] = []
    const read = () => values[values.push({ n: 0 }) - 1]
    const { assertionCalls } = expect.getState()
    const poll = expect.poll(read, { timeout: 200 }).toEqual({ n: 1 })
    const { actual } = await poll.catch((error) => error)
    const count = expect.getState().assertionCalls - assertionCalls
    expect([count, values.length]).toEqual([1, 4])
    expect(actual).toBe(values.at(-1))
    await expect(poll).rejects.toThrow('to deeply equal')
  }))
