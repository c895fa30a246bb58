import * as fc from 'fast-check'
import {
  always,
  type OrderName,
  type Scenario,
  scenario,
  seconds,
  sometimes,
  UsageError,
  type VisitedState,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { createOrder } from '../../../../src/search/verify/order/orders.ts'
import { Search } from '../../../../src/search/verify/search.ts'
import { cases } from '../../../cases.ts'
import { createScenario, randomProtocol, tableNode } from '../random-protocol.ts'
import { transactionCommit } from '../specifications.ts'
import { abdRegister, paxosRegister } from '../stateright-models.ts'

const exhaustive = ['depth', 'deepening'] as const

const modesOtherThan = (sum: number) =>
  always(
    'not these modes',
    tableNode({ rows: [], fuel: 0 }),
    (states) => states.reduce((all, { mode }) => all + mode, 0) !== sum + 2,
  )

/** The order of the message list is not part of a state. */
function toStateKey({ nodes, messages }: VisitedState): string {
  return JSON.stringify([nodes, messages.map((sent) => JSON.stringify(sent)).sort()])
}

describe('the search orders', () => {
  it('visit the same states, steps and terminal states', { tags: 'slow' }, async () => {
    await fc.assert(
      fc.property(randomProtocol, fc.boolean(), (protocol, isReduced) => {
        const search = (order: OrderName) => {
          const seen: string[] = []
          const { verdict, states, generated, unchanged, ends } = verify(createScenario(protocol), {
            order,
            ...(!isReduced && { reductions: { idle: false, unheard: false } }),
            bounds: { states: 1_000 },
            visit: (state) => seen.push(toStateKey(state)),
          })
          return { verdict, states, generated, unchanged, ends, seen: seen.sort() }
        }
        const expected = search('breadth')
        fc.pre(expected.verdict === 'verified')
        for (const order of exhaustive) expect(search(order)).toEqual(expected)
      }),
      { numRuns: cases(100) },
    )
  })

  it('visit everything within a depth bound, even if they first reach it by a longer path', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(randomProtocol, fc.nat(8), (protocol, depth) => {
        const search = (order: OrderName) => {
          const seen: string[] = []
          const { verdict, exhausted, states, ends } = verify(createScenario(protocol), {
            order,
            bounds: { depth },
            visit: (state) => seen.push(toStateKey(state)),
          })
          return { verdict, exhausted, states, ends, seen: seen.sort() }
        }
        const expected = search('breadth')
        for (const order of exhaustive) expect(search(order)).toEqual(expected)
      }),
      { numRuns: cases(100) },
    )
  })

  it('give the same verdict with replayable counterexamples, and deepening finds shortest ones', {
    tags: 'slow',
  }, async () => {
    await fc.assert(
      fc.property(randomProtocol, fc.nat(3), (protocol, sum) => {
        const model = createScenario(protocol, { holds: [modesOtherThan(sum)] })
        const search = (order: OrderName) => verify(model, { order, bounds: { states: 2_000 } })
        const { verdict, violations } = search('breadth')
        fc.pre(verdict === 'violated')
        const [shortest] = violations
        expect(search('deepening').violations).toMatchObject([
          { depth: shortest!.depth, replays: true },
        ])
        const deep = search('depth')
        expect(deep).toMatchObject({ verdict: 'violated', violations: [{ replays: true }] })
        expect(deep.violations[0]!.depth).toBeGreaterThanOrEqual(shortest!.depth)
        const walked = search('random')
        expect(walked.verdict).not.toBe('verified')
        for (const { replays } of walked.violations) expect(replays).toBe(true)
      }),
      { numRuns: cases(100) },
    )
  })

  it('shorten a depth-first trace under a depth bound, and report the shorter length', async () => {
    await fc.assert(
      fc.property(
        randomProtocol,
        fc.nat(3),
        fc.integer({ min: 1, max: 9 }),
        (protocol, sum, depth) => {
          const model = createScenario(protocol, { holds: [modesOtherThan(sum)] })
          const breadthFirst = verify(model, { bounds: { depth } })
          const deep = verify(model, { bounds: { depth }, order: 'depth' })
          expect(deep.verdict).toBe(breadthFirst.verdict)
          for (const violation of deep.violations) {
            expect(violation.depth).toBeLessThanOrEqual(depth)
            expect(violation.depth).toBe(
              violation.steps.filter(({ type }) => type !== 'begin').length,
            )
            expect(violation.replays).toBe(true)
          }
        },
      ),
      { numRuns: cases(100) },
    )
  })

  it.each(exhaustive)('give the published state counts: %s', { tags: 'slow' }, (order) => {
    for (const [model, states] of [
      [abdRegister(), 544],
      [paxosRegister(), 16_668],
    ] as const)
      expect(verify(model, { order })).toMatchObject({ verdict: 'verified', states })
  })

  it('need less queue memory with deepening than breadth-first when a level is large', {
    tags: 'slow',
  }, () => {
    const model = paxosRegister()
    const bytes = (order: OrderName) => {
      const search = new Search(
        { scenario: model, bounds: model.verify!, operations: {} },
        {},
        (self) => createOrder(order, self, undefined, { seed: '1', count: 1 }),
      )
      search.begin()
      let most = 0
      while (!search.isOver) {
        search.advance(64)
        most = Math.max(most, search.order.bytes)
      }
      return most
    }
    expect(bytes('deepening')).toBeLessThan(bytes('breadth') / 2)
  })
})

describe('random walks', () => {
  const commit = (parts: Partial<Scenario> = {}): Scenario =>
    scenario({
      title: 'Transaction commit',
      nodes: { all: transactionCommit({ managers: ['rm1', 'rm2', 'rm3'] }) },
      until: seconds(1),
      verify: {},
      ...(parts as object),
    })

  it('never return verified, even after visiting every state', () => {
    const walked = verify(commit(), { order: 'random' })
    expect(walked).toMatchObject({
      verdict: 'undecided',
      exhausted: 'walks',
      states: 34,
      walks: 1_000,
    })
  })

  it('are drawn from the seed, and bounded in number and length', () => {
    const walk = (seed: number) =>
      verify(commit(), { order: 'random', seed, walks: 3, bounds: { depth: 4 } })
    expect(walk(1)).toEqual(walk(1))
    expect(walk(1).generated).not.toBe(walk(2).generated)
    for (const seed of [1, 2, 3, 4]) {
      expect(walk(seed).depth).toBeLessThanOrEqual(3)
      expect(walk(seed).walks).toBe(3)
    }
  })

  it('reach situations, and find expected violations', async () => {
    const modes = modesOtherThan(0)
    const allCommitted = sometimes(
      'all have committed',
      transactionCommit({ managers: [] }),
      ([state]) => Object.values(state!.managers).every((manager) => manager === 'committed'),
    )
    const walked = verify(commit({ reaches: [allCommitted] }), { order: 'random' })
    expect(walked.reached['all have committed']).toBeGreaterThanOrEqual(6)
    await fc.assert(
      fc.property(randomProtocol, (protocol) => {
        const model = createScenario(protocol, { violates: [modes] })
        fc.pre(verify(model, { bounds: { states: 300 } }).verdict === 'shown')
        expect(verify(model, { order: 'random' }).verdict).toBe('shown')
      }),
      { numRuns: cases(30) },
    )
  })

  it('reject an invalid walk count or an unknown order', () => {
    expect(() => verify(commit(), { walks: 0 })).toThrow(
      /walks \}\) to be a whole number, 1 or more/,
    )
    const order = 'dept' as 'depth'
    expect(() => verify(commit(), { order })).toThrow(UsageError)
    expect(() => verify(commit(), { order })).toThrow(
      "verify({ order }) to be one of breadth, depth, deepening, random, got 'dept'. Did you mean 'depth'?",
    )
  })
})
