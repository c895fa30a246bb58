import { describe, expect, it } from 'vitest'
import { explain } from '../../../../src/failures/explain/explain.ts'
import { at, crash, type TimedFault } from '../../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { constant } from '../../../../src/simulator/network/latency.ts'
import { defineNode } from '../../../../src/simulator/node/define-node.ts'
import type { NodeSpec } from '../../../../src/simulator/node/definition.ts'
import { always } from '../../../../src/simulator/properties/always.ts'
import type { Property } from '../../../../src/simulator/properties/property.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { simulate } from '../../../../src/simulator/simulation/simulate.ts'

type Offer = { type: 'offer'; list: number[] }
type Timeout = 'offer' | 'change'

/** Repeatedly sends its own list; a `fickle` one mutates the list while it is in flight. */
const giver = defineNode<
  { mine: number[] },
  Offer,
  { fickle?: boolean; copies?: boolean },
  Timeout
>('giver', {
  initial: () => ({ mine: [2, 1] }),
  boot: (_state, ctx) => ctx.after(ms(1), 'offer'),
  timeout: {
    offer({ mine }, ctx) {
      ctx.send('taker', { type: 'offer', list: ctx.options.copies ? [...mine] : mine })
      ctx.after(ms(50), 'offer')
      if (ctx.options.fickle) ctx.after(ms(1), 'change')
    },
    change({ mine }, ctx) {
      mine.push(3)
      ctx.cancel('offer')
    },
  },
})

type Use = 'reads' | 'changes' | 'keeps' | 'keeps and changes'

const taker = defineNode<{ got: number[] }, Offer, { use: Use }, 'change'>('taker', {
  initial: () => ({ got: [] }),
  persistent: ['got'],
  boot({ got }) {
    if (got.length > 0) got.push(9)
  },
  on: {
    offer(state, { list }, ctx) {
      const { use } = ctx.options
      if (use === 'changes') list.push(9)
      state.got = use === 'reads' ? [...list] : list
      if (use === 'keeps and changes') ctx.after(ms(1), 'change')
    },
  },
  timeout: {
    change({ got }) {
      got.push(9)
    },
  },
})

const stays = always('stays', giver, ([first]) => first!.mine.length === 2)
const arrives = always('arrives', taker, ([first]) => first!.got.length <= 2)

function createScenario(
  nodes: Record<string, NodeSpec>,
  holds: Property[],
  faults: readonly TimedFault[] = [],
) {
  const network = { latency: constant(ms(5)) }
  return scenario({
    title: 'Lists are given away',
    nodes,
    network,
    faults,
    until: seconds(1),
    holds,
  })
}

describe('a violation caused by mutating a sent message names the node responsible', () => {
  const crashes = [at(ms(20), crash('taker', { lasts: ms(5) }))]
  it.each([
    [
      'its receiver',
      { use: 'changes' },
      {},
      stays,
      [],
      "taker, .* as it handled 'offer' from giver",
    ],
    [
      'a receiver that keeps it',
      { use: 'keeps and changes' },
      {},
      stays,
      [],
      "taker, .* in its timeout 'change'",
    ],
    [
      'its sender',
      { use: 'reads' },
      { fickle: true },
      arrives,
      [],
      "giver, .* in its timeout 'change'",
    ],
    [
      'a restart, over what was kept',
      { use: 'keeps' },
      {},
      stays,
      crashes,
      'taker, .* as it started',
    ],
  ] as const)('%s', (_, taking, giving, property, faults, who) => {
    const shared = createScenario(
      { giver: giver(giving), taker: taker(taking) },
      [property],
      faults,
    )
    const run = simulate(shared, { seed: 1 })
    const [violation] = run.violations
    expect(violation).toMatchObject({ property: property.name, node: property.kinds[0] })
    expect(violation!.message).toMatch(
      new RegExp(
        `\nThis is caused by ${who} \\(message-mutation\\.test\\.ts:\\d+\\): .* Change a copy`,
      ),
    )
    // A recorded run gives the same diagnosis.
    expect(simulate(shared, { seed: 1, record: true })).toMatchObject({
      hash: run.hash,
      violations: [{ message: violation!.message }],
    })
    expect(explain(shared, run.plan, property.name).violation.message).toMatch(
      `This is caused by ${property === arrives ? 'giver' : 'taker'}`,
    )
  })
})

describe('a harmless message mutation', () => {
  const nodes = { giver: giver({ copies: true }), taker: taker({ use: 'changes' }) }

  it('is not a violation in any simulation mode', () => {
    const harmless = createScenario(nodes, [stays])
    const { hash, verdict } = simulate(harmless, { seed: 1 })
    expect(verdict).toBe('passed')
    for (const options of [{ record: true }, { states: 'immutable' }] as const)
      expect(simulate(harmless, { seed: 1, ...options })).toMatchObject({ hash, verdict })
  })

  it('is not blamed for other violations', () => {
    const [violation] = simulate(createScenario(nodes, [arrives]), { seed: 1 }).violations
    expect(violation!.message).toBe('arrives does not hold')
  })

  it('throws at the mutation if messages are frozen', () => {
    const [violation] = simulate(createScenario(nodes, [stays]), {
      seed: 1,
      freeze: true,
    }).violations
    expect(violation).toMatchObject({ property: 'no-crash', node: 'taker', at: ms(6) })
    expect(violation!.message).toContain('messages may be frozen')
    expect(violation!.stack).toContain('message-mutation.test.ts')
  })
})
