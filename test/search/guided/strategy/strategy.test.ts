import {
  chaos,
  cluster,
  crashes,
  defineNode,
  ms,
  partitions,
  pauses,
  scenario,
  seconds,
} from 'lightcone'
import { expect, it } from 'vitest'
import zyzzyva from '../../../../bench/search-targets/published/zyzzyva.ts'
import { FaultModel } from '../../../../src/search/fault-model/fault-model.ts'
import { drawStrategy, listTurns } from '../../../../src/search/guided/strategy/strategy.ts'
import { profileTraffic } from '../../../../src/search/guided/strategy/traffic-profile.ts'
import { Random } from '../../../../src/simulator/kernel/random.ts'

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
  const { servers = 3, repeats = true, network = {}, isSuite, horizon } = options
  const nodes = cluster(servers, greeter({ repeats }))
  const testScenario = scenario({ title: 'Greetings', nodes, network, faults, until: seconds(1) })
  const faultModel = new FaultModel(testScenario)
  const traffic = profileTraffic(faultModel, { until: seconds(1) })
  return listTurns(faultModel, { ...traffic, horizon }, isSuite).map((kind) =>
    kind === 'mixed' ? kind : kind.name,
  )
}

it('tries every strategy before it repeats one', () => {
  const names = listNames([chaos()])
  expect(new Set(names.slice(0, 15))).toEqual(new Set(names))
  expect(new Set(names).size).toBe(15)
})

it('leaves out the strategies that cannot act', () => {
  const restarts = ['mixed', 'drawRacingRestarts', 'drawRareSteps', 'combine']
  expect(new Set(listNames([chaos()], { servers: 1 }))).toEqual(new Set(restarts))
  expect(new Set(listNames([crashes({ every: ms(200), downFor: [ms(1), ms(50)] })]))).toEqual(
    new Set([...restarts, 'drawFailovers']),
  )
  expect(new Set(listNames([pauses({ every: ms(200), lastFor: [ms(1), ms(50)] })]))).toEqual(
    new Set(['mixed', 'drawFailovers', 'combine']),
  )
})

it('holds no messages unless some fault delays them', () => {
  expect(listNames([chaos()])).toContain('drawHeldMessages')
  expect(listNames([chaos()], { network: { order: 'fifo' } })).not.toContain('drawHeldMessages')
  expect(listNames([partitions({ every: ms(200), lastFor: [ms(1), ms(50)] })])).not.toContain(
    'drawHeldMessages',
  )
})

it('gives a scenario that only wipes the strategies of one that crashes', () => {
  const timing = { every: ms(200), downFor: [ms(1), ms(50)] }
  expect(listNames([crashes({ ...timing, wipe: 1_000_000 })])).toEqual(listNames([crashes(timing)]))
})

it('combines no strategies in a suite', () => {
  expect(listNames([chaos()], { isSuite: true })).not.toContain('combine')
})

it('combines the tactics of several strategies, except those that exclude each other', () => {
  const nodes = cluster(3, greeter({ repeats: true }))
  const until = seconds(1)
  const subject = scenario({ title: 'Greetings', nodes, faults: [chaos()], until })
  const faultModel = new FaultModel(subject)
  const turns = listTurns(faultModel, profileTraffic(faultModel, { until }))
  const combine = turns.find(({ name }) => name === 'combine')
  const phases = Array.from(
    { length: 200 },
    (_, seed) => drawStrategy(combine, new Random(`${seed}`), faultModel, until).phases[0],
  )
  const count = (...tactics) => phases.filter((phase) => tactics.every((key) => phase[key])).length
  expect(count('heldMessages', 'rounds')).toBeGreaterThan(0)
  expect(count('staleMessages', 'messageRules')).toBeGreaterThan(0)
  expect(count('heldMessages', 'staleMessages')).toBe(0)
  expect(count('heldMessages', 'messageRules')).toBe(0)
  expect(Math.max(...phases.map(({ nemeses }) => nemeses.length))).toBeGreaterThan(3)
})

it('partitions no rounds if the budget counts partitions', () => {
  expect(listNames([chaos()])).toContain('drawRacingQuorums')
  expect(listNames([chaos({ countPartitions: true })])).not.toContain('drawRacingQuorums')
})

it('takes a decision for an announcement, but neither a request nor a heartbeat', () => {
  const profile = (subject) => profileTraffic(new FaultModel(subject), { until: seconds(1) })
  expect(profile(zyzzyva).announcements).toEqual(['decided'])
  const nodes = cluster(3, greeter({ repeats: true }))
  expect(profile(scenario({ title: 'Heartbeats', nodes, until: seconds(1) }))).toMatchObject({
    broadcasts: ['hello'],
    announcements: [],
  })
})

it('prefers races and interrupted broadcasts if the nodes fall silent early', () => {
  const share = (names) =>
    names.filter((name) => /Races|InterruptedBroadcasts/.test(name)).length /
    names.filter((name) => name !== 'combine').length
  expect(share(listNames([chaos()]))).toBeLessThan(0.15)
  expect(share(listNames([chaos()], { repeats: false }))).toBeGreaterThan(0.7)
})

it('an inline test that settles early alternates between both mixes of strategies', () => {
  const names = listNames([chaos()], { repeats: false, horizon: seconds(1) })
  const usual = listNames([chaos()])
  expect(names.filter((_, turn) => turn % 2 === 0)).toEqual(
    listNames([chaos()], { repeats: false }),
  )
  expect(names.filter((_, turn) => turn % 2 === 1).slice(0, usual.length)).toEqual(usual)
})
