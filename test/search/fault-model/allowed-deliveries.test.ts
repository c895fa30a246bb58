import {
  always,
  chaos,
  crashes,
  defineNode,
  lateMessages,
  ms,
  scenario,
  seconds,
  simulate,
} from 'lightcone'
import { expect, test } from 'vitest'
import { GuidedSearch } from '../../../src/search/guided/guided-search.ts'

/** Announces each of its incarnations once. */
const worker = defineNode('worker', {
  initial: () => ({ incarnation: 0 }),
  persistent: ['incarnation'],
  boot(state, ctx) {
    state.incarnation++
    ctx.send('registry', { type: 'register', incarnation: state.incarnation, sentAt: ctx.now })
  },
  on: {},
})

const registry = defineNode('registry', {
  initial: () => ({ latest: 0, setback: 0, delayMax: 0, duplicates: 0, seen: [] }),
  on: {
    register(state, { incarnation, sentAt }, ctx) {
      state.setback = Math.max(state.setback, state.latest - incarnation)
      state.latest = Math.max(state.latest, incarnation)
      state.delayMax = Math.max(state.delayMax, ctx.now - sentAt)
      if (state.seen.includes(incarnation)) state.duplicates++
      state.seen.push(incarnation)
    },
  },
})

const restarts = crashes({ nodes: ['w'], every: seconds(1), downFor: [ms(1), ms(100)] })

function build(faults, predicate) {
  const holds = [always('the registry is right', registry, ([state]) => predicate(state))]
  return scenario({
    title: 'Registry',
    nodes: { w: worker(), registry: registry() },
    faults,
    until: seconds(4),
    holds,
  })
}

/** The first violation that 250 guided runs find, among the plans that `accepts` selects. */
function search(testScenario, accepts = (_plan) => true) {
  const search = new GuidedSearch(testScenario)
  for (let number = 1; number <= 250; number++) {
    const { failingRun } = search.run(number)
    if (failingRun !== null && accepts(failingRun.plan)) return failingRun
  }
  return null
}

test('delivers a message of a dead incarnation, in a plan that replays', () => {
  const testScenario = build([chaos()], ({ setback }) => setback === 0)
  // Without pins, the seed's own network faults have delayed the message.
  const { plan, hash } = search(testScenario, ({ pins }) => pins !== undefined)
  expect(simulate(testScenario, { plan: JSON.parse(JSON.stringify(plan)) })).toMatchObject({
    verdict: 'violated',
    hash,
  })
})

test('delays no message longer than lateMessages does', { tags: 'slow' }, () => {
  const faults = [restarts, lateMessages({ by: [ms(100), ms(300)] })]
  expect(search(build(faults, ({ delayMax }) => delayMax <= ms(100)))).not.toBeNull()
  expect(search(build(faults, ({ delayMax }) => delayMax <= ms(310)))).toBeNull()
})

test('duplicates no message unless the scenario does', { tags: 'slow' }, () => {
  const withDuplicates = (duplicates) =>
    build(
      [restarts, lateMessages({ duplicates, by: [ms(1), seconds(9)] })],
      (state) => state.duplicates === 0,
    )
  expect(search(withDuplicates(true))).not.toBeNull()
  expect(search(withDuplicates(false))).toBeNull()
})

test('reorders no messages on a FIFO link', { tags: 'slow' }, () => {
  const unordered = build([chaos()], ({ setback }) => setback === 0)
  expect(search(unordered)).not.toBeNull()
  expect(search({ ...unordered, network: { order: 'fifo' } })).toBeNull()
})

test('terminates even if every late message changes a role', () => {
  const toggle = defineNode('toggle', {
    initial: () => ({ isOn: false }),
    boot: (_state, ctx) => ctx.broadcast({ type: 'flip' }),
    on: {
      flip(state) {
        state.isOn = !state.isOn
      },
    },
  })
  const nodes = { a: toggle(), b: toggle() }
  const testScenario = scenario({
    title: 'Toggles',
    nodes,
    faults: [chaos()],
    until: seconds(4),
    events: 20_000,
  })
  const search = new GuidedSearch(testScenario)
  const events = Array.from({ length: 200 }, (_, run) => search.run(run + 1).events)
  expect(Math.max(...events)).toBeGreaterThan(100)
  expect(Math.max(...events)).toBeLessThan(20_000)
})

test("duplicates no message on a link that overrides the network's duplication", {
  tags: 'slow',
}, () => {
  const base = build([restarts], ({ duplicates }) => duplicates === 0)
  const network = { duplication: 1, links: { 'w>registry': { duplication: 0 } } }
  expect(search({ ...base, network: { duplication: 1 } })).not.toBeNull()
  expect(search({ ...base, network })).toBeNull()
})

test('delivers nothing over a link that loses every message', { tags: 'slow' }, () => {
  const base = build([restarts, lateMessages()], ({ seen }) => seen.length === 0)
  expect(search({ ...base, network: { links: { 'w>registry': { loss: 1_000_000 } } } })).toBeNull()
})
