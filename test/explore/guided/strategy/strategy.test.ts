import {
  chaos,
  cluster,
  crashes,
  defineNode,
  lateMessages,
  ms,
  partitions,
  pauses,
  scenario,
  seconds,
} from 'lightcone'
import { expect, it } from 'vitest'
import zyzzyva from '../../../../bench/search/published/zyzzyva.ts'
import { AllowedFaults } from '../../../../src/explore/guided/allowed-faults.ts'
import { listTurns } from '../../../../src/explore/guided/strategy/strategy.ts'
import { profileTraffic } from '../../../../src/explore/guided/strategy/traffic-profile.ts'

const greeter = defineNode('greeter', {
  initial: () => ({}),
  boot: (_state, ctx) => ctx.after(ms(10), 'greet'),
  timeout: {
    greet(_state, ctx) {
      ctx.broadcast({ type: 'hello' })
      if (ctx.options.repeats) ctx.after(ms(100), 'greet')
    },
  },
  on: { hello() {} },
})

/** Returns the names of the strategies, in the order of their turns. */
function listNames(faults, options = {}) {
  const { servers = 3, repeats = true, network = {}, clients = {}, isSuite } = options
  const nodes = { ...cluster(servers, greeter({ repeats })), ...clients }
  const testScenario = scenario({ title: 'Greetings', nodes, network, faults, until: seconds(1) })
  const allowedFaults = new AllowedFaults(testScenario)
  const traffic = profileTraffic(testScenario, allowedFaults, { until: seconds(1) })
  return listTurns(allowedFaults, traffic, isSuite).map((kind) =>
    kind === 'mixed' ? kind : kind.name,
  )
}

it('tries every strategy before it repeats one', () => {
  const names = listNames([chaos()])
  expect(new Set(names.slice(0, 15))).toEqual(new Set(names))
  expect(new Set(names).size).toBe(15)
})

it('leaves out the strategies that cannot act', () => {
  const restarts = ['mixed', 'drawRacingRestarts', 'drawRareSteps']
  expect(new Set(listNames([chaos()], { servers: 1 }))).toEqual(new Set(restarts))
  expect(new Set(listNames([crashes({ every: ms(200), downFor: [ms(1), ms(50)] })]))).toEqual(
    new Set([...restarts, 'drawFailovers']),
  )
  expect(new Set(listNames([pauses({ every: ms(200), lastFor: [ms(1), ms(50)] })]))).toEqual(
    new Set(['mixed', 'drawFailovers']),
  )
})

it('holds no messages unless some fault delays them', () => {
  expect(listNames([chaos()])).toContain('drawHeldMessages')
  expect(listNames([chaos()], { network: { order: 'fifo' } })).not.toContain('drawHeldMessages')
  expect(listNames([partitions({ every: ms(200), lastFor: [ms(1), ms(50)] })])).not.toContain(
    'drawHeldMessages',
  )
})

it.each([
  ['a large cluster with a client', true, {}],
  ['a small cluster', false, { servers: 4 }],
  ['a cluster without clients', false, { clients: {} }],
  ['a cluster that falls silent', false, { repeats: false }],
  ['a cluster without partitions', false, { faults: [lateMessages()] }],
  ['a suite', false, { isSuite: true }],
])('gives %s timed failovers: %s', (_name, expected, { faults = [chaos()], ...options }) => {
  const client = defineNode('client', { client: true, initial: () => ({}), on: { hello() {} } })
  const names = listNames(faults, { servers: 5, clients: { c1: client() }, ...options })
  expect(names.includes('drawTimedFailovers')).toBe(expected)
})

it('partitions no rounds if the budget counts partitions', () => {
  expect(listNames([chaos()])).toContain('drawRacingQuorums')
  expect(listNames([chaos({ countPartitions: true })])).not.toContain('drawRacingQuorums')
})

it('takes a decision for an announcement, but neither a request nor a heartbeat', () => {
  const profile = (subject) =>
    profileTraffic(subject, new AllowedFaults(subject), { until: seconds(1) })
  expect(profile(zyzzyva).announcements).toEqual(['decided'])
  const nodes = cluster(3, greeter({ repeats: true }))
  expect(profile(scenario({ title: 'Heartbeats', nodes, until: seconds(1) }))).toMatchObject({
    broadcasts: ['hello'],
    announcements: [],
  })
})

it('prefers races and interrupted broadcasts if the nodes fall silent early', () => {
  const share = (names) =>
    names.filter((name) => /Races|InterruptedBroadcasts/.test(name)).length / names.length
  expect(share(listNames([chaos()]))).toBeLessThan(0.15)
  expect(share(listNames([chaos()], { repeats: false }))).toBeGreaterThan(0.7)
})
