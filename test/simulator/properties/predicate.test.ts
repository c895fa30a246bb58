import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { upgrade } from '../../../src/simulator/faults/fault.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'
import { uniform } from '../../../src/simulator/network/latency.ts'
import { cluster, defineNode } from '../../../src/simulator/node/define-node.ts'
import { always } from '../../../src/simulator/properties/always.ts'
import { each } from '../../../src/simulator/properties/each.ts'
import { eventually } from '../../../src/simulator/properties/eventually.ts'
import { createEvaluator, createKindReader } from '../../../src/simulator/properties/predicate.ts'
import type { CheckResult, NodeView, Property } from '../../../src/simulator/properties/property.ts'
import { allEqual } from '../../../src/simulator/properties/replicas/all-equal.ts'
import { sometimes } from '../../../src/simulator/properties/sometimes.ts'
import { summed } from '../../../src/simulator/properties/summed.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import { simulate } from '../../../src/simulator/simulation/simulate.ts'
import { type Counter, counter, views } from './properties.ts'

const nodes = 70

type Holds = (states: readonly Counter[], nodes: readonly NodeView<Counter>[]) => CheckResult

/** Hides that a predicate is incremental, so that it gets all states every time. */
const inFull =
  (holds: Holds): Holds =>
  (states, nodes) =>
    holds([...states], nodes)

/** Requires distinct counts, which cannot be checked on one node alone. */
const distinct = () => {
  const seen = new Set<number>()
  return ({ count }: Counter) => count === 0 || (!seen.has(count) && seen.add(count).size > 0)
}

const seen = new Set<number>()
const forget = (answer: boolean) => {
  seen.clear()
  return answer
}

const predicates: Record<string, Holds> = {
  every: (all) => all.every(({ count }) => count < 8) || 'somebody has 8',
  'not some': (all) => !all.some(({ count }) => count === 8),
  filter: (all) => all.filter(({ count }) => count > 4).length < 20,
  'filter, told of': (all) =>
    all
      .filter((one) => one.count > 6)
      .map(({ count }) => count)
      .join() || true,
  'every with a memory of its own': (all) => all.every(distinct()),
  'every with a memory outside': (all) =>
    all.every(({ count }) => count === 0 || (!seen.has(count) && seen.add(count)))
      ? forget(true)
      : forget(false),
  'every in a block': (all) => {
    const least = all[0]!.count
    return all.every(({ count }) => count >= least)
  },
  'every that can not judge some': (all) =>
    all.every(({ count }) => {
      if (count === 8) throw new Error('8')
      return count < 7
    }),
  each: each(({ count }, { id }) => count < 8 || `${id} has ${count}`),
  allEqual: allEqual(({ count }) => Math.max(count, 6)),
  summed: summed(
    ({ count }) => ({ all: count, [`had ${count}`]: 1 }),
    ({ all, 'had 8': high = 0 }) => (all! < 400 && high < 2) || `${high} have 8, and all ${all}`,
  ),
}

const captureResult = (ask: () => unknown) => {
  try {
    return ask()
  } catch (error) {
    return error
  }
}

describe('a predicate among many nodes', () => {
  const change = fc.record({ node: fc.nat(nodes - 1), to: fc.nat(8), unseen: fc.boolean() })
  it.each(Object.entries(predicates))(
    'of the form %s gives the same result as a full evaluation',
    async (_form, holds) => {
      await fc.assert(
        fc.property(fc.array(change, { maxLength: 60 }), fc.nat(20), (changes, heals) => {
          const all = views(...Array.from({ length: nodes }, () => 0))
          const properties = (holds: Holds): Property[] => [
            always('x', counter, holds),
            eventually('x', counter, holds),
            sometimes('x', counter, holds as () => boolean),
          ]
          const monitors = (holds: Holds) =>
            properties(holds).map((property) => property.monitor(all))
          const [quick, slow] = [monitors(holds), monitors(inFull(holds))]
          for (const [at, { node, to, unseen }] of changes.entries()) {
            all[node]!.state = { count: to }
            const answers = (evaluated: typeof quick) =>
              evaluated.map((monitor) => {
                if (at === heals) monitor.healed?.(at)
                if (monitor.isAttentive?.() === false) return monitor.exercised()
                return unseen ? monitor.missed?.(all[node]!) : monitor.changed!(all[node]!, at)
              })
            const result = captureResult(() => answers(quick))
            expect(result).toEqual(captureResult(() => answers(slow)))
            // The run is over.
            if (result instanceof Error) return
          }
          const ending = { at: 1000, history: [], notes: new Map() }
          const ends = (evaluated: typeof quick) =>
            evaluated.map((monitor) => [monitor.ended?.(ending), monitor.exercised()])
          expect(ends(quick)).toEqual(ends(slow))
        }),
        { numRuns: 30 },
      )
    },
  )

  it('re-evaluates only the changed nodes', () => {
    const evaluated: string[] = []
    const all = views(...Array.from({ length: nodes }, () => 0))
    const property = always(
      'x',
      counter,
      each((_state, { id }) => evaluated.push(id) > 0),
    )
    const monitor = property.monitor(all)
    monitor.changed!(all[3]!, 0)
    evaluated.length = 0
    monitor.changed!(all[5]!, 0)
    monitor.missed!(all[6]!)
    monitor.changed!(all[7]!, 0)
    expect(evaluated).toEqual(['n6', 'n7', 'n8'])
  })

  it('sums under the name of an inherited field', () => {
    const isTwo = summed(
      () => ({ constructor: 1 }),
      (sums) => sums.constructor === 2,
    )
    expect(isTwo([{}, {}], views(1, 1))).toBe(true)
  })

  it('sums only integers', () => {
    const property = always(
      'x',
      counter,
      summed(
        ({ count }) => ({ count: count / 2 }),
        () => true,
      ),
    )
    expect(() => property.monitor(views(1)).changed!(views(1)[0]!, 0)).toThrow(
      'Expected summed(…) to be given whole numbers, got 0.5 as count.',
    )
  })
})

it('changes during a disk write or an upgrade are detected at the same event as by a plain predicate', () => {
  const walker = (start: number) =>
    defineNode<{ steps: number; start: number }, { type: 'step' }>('walker', {
      initial: () => ({ steps: 0, start }),
      persistent: ['steps'],
      boot: (_state, ctx) => ctx.send(ctx.randomPeer(), { type: 'step' }),
      on: {
        step(state, _message, ctx) {
          state.steps++
          ctx.send(ctx.randomPeer(), { type: 'step' })
        },
      },
    })
  const kind = walker(0)
  const both = (name: string, holds: (state: { steps: number; start: number }) => boolean) => [
    always(`${name}, of changes`, kind, each(holds)),
    always(`${name}, of all`, kind, (all) => all.every(holds)),
  ]
  const { violations } = simulate(
    scenario({
      title: 'Steps with slow persistence',
      nodes: cluster(nodes, kind()),
      versions: { later: walker(1)() },
      storage: { persist: ms(5) },
      network: { latency: uniform(ms(1), ms(3)) },
      faults: [{ at: ms(200), fault: upgrade('n4', 'later', { lasts: ms(100) }) }],
      until: seconds(1),
      violates: [
        ...both('few steps', ({ steps }) => steps < 9),
        ...both('one version', ({ start }) => start === 0),
      ],
    }),
    { seed: 1 },
  )
  expect(violations).toHaveLength(4)
  const places = (which: string) =>
    violations
      .filter(({ property }) => property.endsWith(which))
      .map(({ property, node, at, event }) => [property.split(',')[0], node, at, event])
  expect(places('of changes')).toEqual(places('of all'))
})

it('reads the same nodes as a new evaluator after each change of membership', () => {
  const createNode = (kind: string, index: number) => ({
    id: `n${index}`,
    index,
    kind,
    up: true,
    isThere: true,
    state: { index },
  })
  const nodes = ['bank', 'shop', 'bank', 'client'].map(createNode)
  const kinds = { banks: { kind: 'bank' }, shops: { kind: 'shop' } }
  const read = createKindReader(kinds, nodes)
  const evaluate = () => createEvaluator(kinds, (states, views) => ({ states, views }), nodes)()
  const first = read()
  expect(first).toEqual(evaluate())
  nodes[0]!.isThere = false
  nodes.push(createNode('shop', 4))
  expect(read()).toEqual(evaluate())
  expect(first.states).toEqual({ banks: [{ index: 0 }, { index: 2 }], shops: [{ index: 1 }] })
})
