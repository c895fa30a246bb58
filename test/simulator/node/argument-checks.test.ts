import {
  always,
  defineNode,
  defineProgram,
  ms,
  percent,
  scenario,
  simulate,
  uniform,
  verify,
} from 'lightcone'
import { describe, expect, test } from 'vitest'

function createScenario(node) {
  const holds = [always('anything', node, () => true)]
  return scenario({ title: 'A call', nodes: { a: node() }, until: ms(9), holds, verify: {} })
}

const inHandler = (call) =>
  createScenario(
    defineNode('a', {
      initial: () => ({}),
      boot(_state, ctx) {
        call(ctx)
      },
      timeout: { tick() {} },
    }),
  )

const inGenerator = (wait) =>
  createScenario(
    defineProgram('a', {
      initial: () => ({}),
      *run(_state, ctx) {
        yield* wait(ctx)
      },
    }),
  )

describe.each([
  ['a run', (tested) => simulate(tested, { seed: 1 })],
  ['verify', (tested) => verify(tested)],
])('in %s', (_, execute) => {
  const readError = (tested) => execute(tested).violations[0]?.message

  test.each([
    ['chance', [0.1], 'chance(0.1, 1)'],
    ['chance', [], 'with numbers'],
    ['chance', ['0.1'], "got ('0.1', undefined)"],
    ['chance', [Number.NaN, 2], 'with numbers'],
    ['chance', [1, Number.NaN], 'with numbers'],
    ['chance', [1, null], 'with numbers'],
    ['chance', [1, -2], 'with numbers'],
    ['int', [0, null], 'whole numbers'],
    ['pick', [], 'got (undefined)'],
    ['pick', [[]], 'at least one item'],
    ['pick', [new Set([1])], 'got (Set)'],
    ['sample', [[1, 2]], 'a count of 0 or more'],
    ['sample', [[1, 2], -1], 'a count of 0 or more'],
    ['sample', [1, [2]], 'a count of 0 or more'],
  ])('random.%s refuses %j', (method, args, message) => {
    const error = readError(inHandler(({ random }) => random[method](...args)))
    expect(error).toContain(`UsageError: Expected random.${method}(`)
    expect(error).toContain(message)
  })

  test('certain chances, fractions of a given whole, strings and sets are accepted', () => {
    const draw = ({ random }) => {
      const chances = [[0], [percent(100)], [0.5, 0.5], [-1, 2], [3, 2]]
      const results = chances.map((args) => random.chance(...args))
      expect(results).toEqual([false, true, true, false, true])
      expect([random.pick('a'), random.shuffle(new Set([1]))]).toEqual(['a', [1]])
      expect([random.sample([1], 0), random.sample(new Set([1]), 2)]).toEqual([[], [1]])
    }
    expect(readError(inHandler(draw))).toBeUndefined()
  })

  const delays = [undefined, null, '100', [1], [1, 2, 3], [2, 1], [-1, ms(9)], uniform(1, 2)]

  test.each(delays.map((delay) => [delay]))('a timer and a sleep refuse the delay %j', (delay) => {
    expect(readError(inHandler((ctx) => ctx.after(delay, 'tick')))).toContain(
      "UsageError: Expected ctx.after(delay, 'tick') with a delay",
    )
    expect(readError(inGenerator((ctx) => ctx.sleep(delay)))).toContain(
      'UsageError: Expected ctx.sleep(delay) with a delay',
    )
  })

  test.each([
    [[ms(1)], 'the name of a handler'],
    [['tick', ms(1)], 'the name of a handler'],
    [[ms(1), 'tick', { id: 1 }], 'a string as the key'],
  ])('a timer refuses the arguments %j', (args, message) => {
    expect(readError(inHandler((ctx) => ctx.after(...args)))).toContain(message)
  })
})
