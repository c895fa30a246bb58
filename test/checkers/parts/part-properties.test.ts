import { expect, test } from 'vitest'
import { createMemoryProperty } from '../../../src/checkers/property.ts'
import {
  type AnyMessage,
  always,
  defineNode,
  ms,
  type Property,
  part,
  scenario,
  simulate,
  summed,
} from '../../../src/index.ts'

/** Takes a token at a set time; only a `durable` holder has to wait for its disk. */
const holder = defineNode<{ tokens: number }, AnyMessage, HolderOptions, 'take' | 'drop'>(
  'holder',
  {
    initial: () => ({ tokens: 0 }),
    persistent: ({ durable }) => (durable ? ['tokens'] : []),
    boot(_state, ctx) {
      ctx.after(ctx.options.at, 'take')
      ctx.after(ctx.options.at + ms(1), 'drop')
    },
    timeout: {
      take: (state) => state.tokens++,
      drop(state, ctx) {
        if (!ctx.options.durable) state.tokens--
      },
    },
  },
)
interface HolderOptions {
  at: number
  durable: boolean
}

const host = defineNode<object, AnyMessage, HolderOptions>('host', {
  initial: () => ({}),
  parts: [part('lock', holder, { options: (options: HolderOptions) => options })],
})

function findViolations(node: typeof host | typeof holder, property: Property) {
  const nodes = {
    n1: node({ at: ms(10), durable: true }),
    n2: node({ at: ms(12), durable: false }),
  }
  const storage = { persist: ms(5) }
  const world = scenario({ title: 'tokens', nodes, storage, until: ms(50), holds: [property] })
  return simulate(world, { seed: 1 }).violations
}

test("an incremental predicate sees a part's change while it is being written, as a node's", () => {
  const oneToken = always(
    'one token',
    holder,
    summed(
      ({ tokens }: { tokens: number }) => ({ tokens }),
      ({ tokens }) => tokens <= 1,
    ),
  )
  expect(findViolations(holder, oneToken)).toMatchObject([{ at: ms(12) }])
  expect(findViolations(host, oneToken)).toMatchObject([{ at: ms(12) }])
})

test('the final check of a property with a memory also applies to parts', () => {
  const failsAtEnd = createMemoryProperty('fails at the end', [holder.kind], {
    memory: () => ({}),
    observer: () => () => true,
    ending: () => () => 'it failed',
  })
  expect(findViolations(host, failsAtEnd)).toMatchObject([{ message: 'lock: it failed' }])
})
