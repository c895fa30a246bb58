import {
  addNode,
  always,
  at,
  cluster,
  crash,
  defineNode,
  eventuallyAlways,
  ms,
  part,
  parts,
  removeNode,
  scenario,
  simulate,
  sometimes,
  summed,
  upgrade,
} from 'lightcone'
import { expect, it } from 'vitest'

const holder = defineNode('holder', {
  initial: () => ({ held: 0 }),
  persistent: ['held'],
  boot: (_state, ctx) => ctx.after(ctx.self === 'n1' ? ms(10) : ctx.options.secondAt, 'take'),
  timeout: {
    take(state, ctx) {
      state.held = 1
      ctx.after(ms(40), 'drop')
    },
    drop(state) {
      state.held = 0
    },
  },
})

const hasOneHolder = (all) => all.filter(({ held }) => held).length <= 1

/** n1 holds from 10 to 50 ms, n2 from `secondAt`, and each write takes 5 ms. */
function runLease(holds, faults = [], secondAt = ms(49), overrides = {}) {
  const lease = { nodes: cluster(2, holder({ secondAt })), storage: { persist: ms(5) }, faults }
  return simulate(scenario({ title: 'Lease', ...lease, until: ms(200), holds, ...overrides }), {
    seed: 1,
  })
}

it.for([
  ['a plain predicate', hasOneHolder],
  [
    'summed',
    summed(
      ({ held }) => ({ held }),
      ({ held }) => held <= 1,
    ),
  ],
])('always finds an overlap that is shorter than a write: %s', ([, predicate]) => {
  const holds = [always('one holder', holder, predicate)]
  expect(runLease(holds).violations).toMatchObject([
    { at: ms(54), message: 'violated, when n2 began its latest write' },
  ])
  expect(runLease(holds, [], ms(51)).violations).toEqual([])
  expect(runLease(holds, [at(ms(52), crash('n2'))]).violations).toEqual([])
})

it('always finds a short overlap although another property has its name', () => {
  const holds = [hasOneHolder, (all) => all.length > 0].map((test) => always('safe', holder, test))
  expect(runLease(holds).violations).toMatchObject([{ at: ms(54) }])
})

it('always forgets the pending write of a node that is removed and added again', () => {
  const faults = [at(ms(52), removeNode('n2')), at(ms(100), addNode('n2'))]
  expect(runLease([always('one holder', holder, hasOneHolder)], faults).violations).toEqual([])
})

it('always forgets a lost write although its dirty tracker skips the crash', () => {
  const news = () => {
    let last = 0
    return {
      of({ held }) {
        const dirtyMask = held ^ last
        last = held
        return dirtyMask
      },
    }
  }
  const holds = [{ ...always('one holder', holder, hasOneHolder), news }]
  expect(runLease(holds, [at(ms(52), crash('n2', { lasts: ms(10) }))]).violations).toEqual([])
})

it('always refuses a predicate that mutates a state whose write is pending', () => {
  const assigns = (all) => all.every((state) => Object.assign(state, { held: 0 }))
  expect(() => runLease([always('is free', holder, assigns)])).toThrow('mutated n1')
})

it('eventuallyAlways finds a short overlap after its deadline only', () => {
  const settles = (within) => [eventuallyAlways('one holder', holder, hasOneHolder, { within })]
  expect(runLease(settles(ms(20))).violations).toMatchObject([{ at: ms(54) }])
  expect(runLease(settles(ms(52))).violations).toEqual([])
  expect(runLease(settles(ms(20)), [], ms(51)).violations).toEqual([])
})

it('sometimes reaches a state that is shorter than a write', () => {
  const reaches = [sometimes('two holders', holder, (all) => !hasOneHolder(all))]
  const countReached = (secondAt, faults = []) =>
    runLease([], faults, secondAt, { reaches }).properties[0].exercised
  expect(countReached(ms(49))).toBe(1)
  expect(countReached(ms(51))).toBe(0)
  expect(countReached(ms(49), [at(ms(52), crash('n2'))])).toBe(0)
})

it.for([
  ['part', () => part('lease', holder, { options: (options) => options })],
  ['parts', () => parts('leases', holder, { initial: ['a'], options: (options) => options })],
])('always finds a short overlap of parts: %s', ([, createPart]) => {
  const host = defineNode('host', { initial: () => ({}), parts: [createPart()] })
  const holds = [always('one holder', holder, hasOneHolder)]
  const run = (secondAt, faults = []) =>
    runLease(holds, faults, secondAt, { nodes: cluster(2, host({ secondAt })) })
  expect(run(ms(49)).violations).toMatchObject([{ at: ms(54) }])
  expect(run(ms(51)).violations).toEqual([])
  expect(run(ms(49), [at(ms(52), crash('n2', { lasts: ms(50) }))]).violations).toEqual([])
})

it('an upgrade is not a step: properties first see the state after its boot', () => {
  const persistent = ['format']
  const v1 = defineNode('store', { initial: () => ({ format: 1 }), persistent })
  const v2 = defineNode('store', {
    initial: () => ({ format: 2, isNew: true }),
    persistent,
    boot(state) {
      state.format = 2
    },
  })
  const isMigrated = ([{ isNew, format }]) => !isNew || format === 2
  const subject = scenario({
    title: 'Migration',
    nodes: { a: v1() },
    versions: { v2: v2() },
    faults: [at(ms(10), upgrade('a', 'v2', { lasts: ms(5) }))],
    until: ms(100),
    holds: [
      always('now', v1, isMigrated),
      eventuallyAlways('later', v1, isMigrated, { within: 1 }),
    ],
    reaches: [sometimes('unmigrated', v1, (all) => !isMigrated(all))],
  })
  const { violations, properties } = simulate(subject, { seed: 1 })
  expect(violations).toEqual([])
  expect(properties.at(-1).exercised).toBe(0)
})
