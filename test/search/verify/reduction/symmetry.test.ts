import * as fc from 'fast-check'
import {
  always,
  cluster,
  defineNode,
  scenario,
  seconds,
  type VisitedState,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { cases } from '../../../cases.ts'
import { createScenario, symmetricProtocol, tableNode } from '../random-protocol.ts'

describe('symmetry', () => {
  it('gives the same verdict at the same depth, and visits at least one state of each orbit', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(symmetricProtocol, fc.nat(4), (protocol, sum) => {
        const ids = protocol.tables.map((_, index) => `n${index + 1}`)
        const modes = always(
          'not these modes',
          tableNode({ rows: [], fuel: 0 }),
          (states) => states.reduce((all, { mode }) => all + mode, 0) !== sum + 2,
        )
        const model = createScenario(
          {
            ...protocol,
            bounds: { ...protocol.bounds, timeouts: Math.min(1, protocol.bounds.timeouts) },
          },
          { holds: [modes] },
        )
        const seen = new Set<string>()
        const all = verify(model, {
          bounds: { states: 2_000 },
          visit: (state) => seen.add(toOrbitKey(state, ids)),
        })
        fc.pre(all.verdict !== 'undecided')
        const reduced = verify(model, { bounds: { symmetry: [ids] } })
        expect(reduced.verdict).toBe(all.verdict)
        expect(reduced.depth).toBe(all.depth)
        expect(reduced.violations.map(({ depth, replays }) => ({ depth, replays }))).toEqual(
          all.violations.map(({ depth }) => ({ depth, replays: true })),
        )
        if (all.verdict === 'verified' && model.verify!.network !== 'ordered')
          expect(reduced.states).toBeGreaterThanOrEqual(seen.size)
        expect(reduced.states).toBeLessThanOrEqual(all.states)
      }),
      { numRuns: cases(100) },
    )
  })

  it('is rejected if a handler depends on node names', () => {
    const leader = defineNode<{ isFirst: boolean }, { type: 'go' }>('leader', {
      initial: () => ({ isFirst: false }),
      boot: (state, ctx) => {
        state.isFirst = ctx.nodes[0] === ctx.self
      },
    })
    const model = scenario({
      title: 'The first one leads',
      nodes: cluster(2, leader()),
      until: seconds(1),
      verify: { symmetry: [['n1', 'n2']] },
    })
    expect(() => verify(model)).toThrow(
      /what n2 does on its boot is not what n1 does on its boot; does a handler compare names/,
    )
    expect(verify(model, { reductions: { symmetry: false } }).verdict).toBe('verified')
  })

  it('is rejected among nodes with different options', () => {
    const node = defineNode<{ value: number }, { type: 'go' }, { value: number }>('node', {
      initial: ({ value }) => ({ value }),
    })
    const model = scenario({
      title: 'Two differ',
      nodes: { n1: node({ value: 1 }), n2: node({ value: 2 }) },
      until: seconds(1),
      verify: { symmetry: [['n1', 'n2']] },
    })
    expect(() => verify(model)).toThrow(
      /n1 is node with {"value":1} and n2 is node with {"value":2}/,
    )
  })
})

/** Returns a key that is the same for all permutations of a state. */
function toOrbitKey({ nodes, messages }: VisitedState, ids: readonly string[]): string {
  const texts = permutations(ids).map((order) => {
    const name = (id: string) => ids[order.indexOf(id)]!
    const sent = messages.map(
      ({ from, to, message }) => `${name(from)}>${name(to)} ${JSON.stringify(message)}`,
    )
    return JSON.stringify([order.map((id) => nodes[id]), sent.sort()])
  })
  return texts.sort()[0]!
}

function permutations(items: readonly string[]): string[][] {
  if (items.length === 0) return [[]]
  return items.flatMap((first) =>
    permutations(items.filter((item) => item !== first)).map((rest) => [first, ...rest]),
  )
}
