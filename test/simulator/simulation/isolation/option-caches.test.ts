import { cluster, crash, defineNode, scenario, simulate } from 'lightcone'
import { expect, it } from 'vitest'
import { runCampaign } from '../../../../src/search/campaign/campaign.ts'
import { SharingError } from '../../../../src/simulator/simulation/isolation/object-contents.ts'

function create(options, use, count = 2) {
  const node = defineNode('node', {
    initial: () => ({ result: null }),
    boot(state, ctx) {
      state.result = use(ctx.options, ctx.self)
    },
  })
  return scenario({ title: 'Options', nodes: cluster(count, node(options)), until: 100 })
}

const countPassed = (subject) =>
  runCampaign(subject, { seeds: [1, 2, 64], firstGuidedRun: null }).batch.passed

class Ring {
  cache = new Map()
  lookups = 0
  findOwner(key) {
    this.lookups++
    if (!this.cache.has(key)) this.cache.set(key, key.length % 3)
    return this.cache.get(key)
  }
}

it.for([
  ['a map and a counter', { ring: new Ring() }, ({ ring }, self) => ring.findOwner(self)],
  ['a record', { lengths: {} }, ({ lengths }, self) => (lengths[self] ??= self.length)],
  ['a lazy field', { table: {} }, ({ table }) => (table.sorted ??= [1, 2])[0]],
])('an option may have a cache in %s', ([, options, use]) => {
  expect(countPassed(create(options, use))).toBe(3)
})

it.for([
  ['generates ids', { ids: { next: 0 } }, ({ ids }) => ids.next++],
  [
    'remembers requests',
    { seen: new Set() },
    ({ seen }, self) => seen.has(self) || !seen.add(self),
  ],
  [
    'passes the same value between nodes in every run',
    { box: { value: 0 } },
    ({ box }, self) => (self === 'n1' ? (box.value = 1) : box.value),
  ],
])('an option that %s is refused', ([, options, use]) => {
  expect(() => countPassed(create(options, use))).toThrow(SharingError)
})

it('an option that only a restart reads is refused in the first checked run with one', () => {
  const node = defineNode('node', {
    persistent: ['hasRun'],
    initial: () => ({ hasRun: false, term: 0 }),
    boot(state, { options }) {
      if (state.hasRun) state.term = options.disk.term
      options.disk.term = 1
      state.hasRun = true
    },
  })
  const subject = scenario({
    title: 'Disk',
    nodes: { n1: node({ disk: { term: 0 } }) },
    until: 100,
  })
  const { plan } = simulate(subject, { seed: 1, messages: 'checked' })
  const faults = [{ at: 10, fault: crash('n1', { lasts: 10 }) }]
  expect(() => simulate(subject, { plan: { ...plan, faults }, messages: 'checked' })).toThrow(
    SharingError,
  )
})

it('a list in the options keeps what the runs have added, and nothing else', () => {
  const booted = []
  countPassed(create({ booted }, (options, self) => options.booted.push(self) > 0, 1))
  // Three seeds, and two repetitions of the first.
  expect(booted).toEqual(Array(5).fill('n1'))
})
