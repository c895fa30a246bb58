import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import type { Operation } from '../../../../src/simulator/checkers/history.ts'
import { checkLinearizability } from '../../../../src/simulator/checkers/linearizability/check.ts'
import { impossible, type Model } from '../../../../src/simulator/checkers/linearizability/model.ts'
import { cases } from '../../../cases.ts'
import { isLinearizableByDefinition } from './by-definition.ts'

type Input = { f: 'put' | 'has'; value: string }
type Call = [f: Input['f'], value: string, output?: boolean]

/** The calls of one round are concurrent, and return before the next round begins. */
function createHistory(...rounds: Call[][]): Operation<Input, boolean>[] {
  return rounds.flatMap((calls, round) =>
    calls.map(([f, value, output], index) => ({
      process: `c${index}`,
      input: { f, value },
      ...(f === 'has' && { output }),
      outcome: 'ok' as const,
      invoked: 100 * round + index,
      returned: 100 * round + 50 + index,
    })),
  )
}

const containers = {
  Set: { pack: (keys) => new Set(keys), unpack: (state) => [...state] },
  Map: {
    pack: (keys) => new Map(keys.map((key) => [key, 1])),
    unpack: (state) => [...state.keys()],
  },
  object: { pack: (keys) => Object.fromEntries(keys.map((key) => [key, 1])), unpack: Object.keys },
}

/** A cache that evicts its oldest key. */
function createCache({ pack, unpack }, capacity: number): Model<unknown, Input, boolean> {
  return {
    name: 'cache',
    initial: () => pack([]),
    step(state, { f, value }, output) {
      const keys = unpack(state)
      if (f === 'put') return pack([...new Set([...keys, value])].slice(-capacity))
      return output === undefined || output === keys.includes(value) ? state : impossible
    },
  }
}

const put = (keys: string) => [...keys].map((key): Call => ['put', key])

describe.each(Object.entries(containers))(
  'a model that depends on the order of a %s',
  (_, container) => {
    const model = createCache(container, 2)

    test('either of two concurrent insertions may be the older', () => {
      for (const key of 'ab') {
        const history = createHistory(put('ab'), put('c'), [['has', key, true]])
        expect(checkLinearizability(history, model).verdict).toBe('linearizable')
      }
    })

    test('an earlier state with the same keys does not excuse a wrong eviction', () => {
      // The keys are first a, b and later b, a, so d evicts b.
      const history = createHistory(...[...'abcdbad'].map(put), [['has', 'b', true]])
      const result = checkLinearizability(history, model)
      expect(result).toMatchObject({ verdict: 'not-linearizable' })
      expect(JSON.stringify(result)).not.toContain('identity')
    })

    test('the verdict matches the definition', async () => {
      const call = fc.tuple(
        fc.constantFrom('put', 'put', 'has'),
        fc.constantFrom(...'abc'),
        fc.boolean(),
      )
      const round = fc.array(call, { minLength: 1, maxLength: 3 })
      await fc.assert(
        fc.property(fc.array(round, { minLength: 3, maxLength: 5 }), (rounds) => {
          const history = createHistory(...(rounds as Call[][]))
          expect(checkLinearizability(history, model).verdict).toBe(
            isLinearizableByDefinition(history, model) ? 'linearizable' : 'not-linearizable',
          )
        }),
        { numRuns: cases(200) },
      )
    })
  },
)

describe('a model that ignores the order of a Set', () => {
  const model = createCache(containers.Set, Infinity)

  test('a violation after 6¹⁰ orders is decided, and names its assumption', {
    tags: 'slow',
  }, () => {
    const rounds = 'abcdefghijklmnopqrstuvwxyzABCD'.match(/.../g)!.map(put)
    const history = createHistory(...rounds, [['has', 'a', false]])
    expect(checkLinearizability(history, model, { budget: 2_000 })).toMatchObject({
      verdict: 'not-linearizable',
      violation: { explanation: expect.stringContaining('identity') },
    })
  })

  test('stop ends the confirmation of a violation', { tags: 'slow' }, () => {
    const rounds = 'abcdefghijklmnopqrstuvwxyzABCD'.match(/.../g)!.map(put)
    const history = createHistory(...rounds, [['has', 'a', false]])
    // The first search ends before it polls `stop`.
    const merging = { ...model, identity: (keys) => [...keys].sort().join() }
    const stop = () => true
    expect(checkLinearizability(history, merging, { stop }).verdict).toBe('not-linearizable')
    expect(checkLinearizability(history, model, { stop }).verdict).toBe('unknown')
  })

  test('a violation names no assumption if the state has no order to vary', () => {
    const list = createCache({ pack: (keys) => ({ keys }), unpack: ({ keys }) => keys }, 3)
    const history = createHistory(put('abcde'), put('fghij'), [['has', 'a', true]])
    const result = checkLinearizability(history, list)
    expect(result).toMatchObject({ violation: { explanation: expect.any(String) } })
    expect(JSON.stringify(result)).not.toContain('identity')
  })

  test('a read may return a copy of the state in another order', () => {
    const reversing: typeof model = {
      ...model,
      isRead: ({ f }) => f === 'has',
      step(state, input, output) {
        const after = model.step(state, input, output) as Set<string> | typeof impossible
        return after === impossible ? after : new Set([...after].reverse())
      },
    }
    const history = createHistory(put('ab'), [['has', 'a', true]], [['has', 'a', false]])
    expect(checkLinearizability(history, reversing).verdict).toBe('not-linearizable')
  })
})
