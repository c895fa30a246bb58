import { always, lateMessages } from 'lightcone'
import { describe, expect, it } from 'vitest'
import 'lightcone/vitest'
import { filterByBudget } from '../../../../src/simulator/faults/budget.ts'
import type { TimedFault } from '../../../../src/simulator/faults/fault.ts'
import { type ChaosOptions, chaos } from '../../../../src/simulator/faults/generators/chaos.ts'
import { faultLabel } from '../../../../src/simulator/faults/label.ts'
import { UsageError } from '../../../../src/simulator/kernel/errors.ts'
import { Random } from '../../../../src/simulator/kernel/random.ts'
import { minutes, ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { listCutPairs } from '../../../../src/simulator/network/partition.ts'
import { cluster, defineNode } from '../../../../src/simulator/node/define-node.ts'
import { scenario } from '../../../../src/simulator/simulation/scenario/define-scenario.ts'
import { Simulation } from '../../../../src/simulator/simulation/simulation.ts'
import { diskFaultKinds } from '../../../../src/simulator/storage/disk.ts'
import { cases } from '../../../cases.ts'
import { countMaxDown } from './count-down-nodes.ts'

const five = ['n1', 'n2', 'n3', 'n4', 'n5']
const until = seconds(10)

function schedules(
  options: ChaosOptions = {},
  nodes: readonly string[] = five,
  count = 200,
): TimedFault[][] {
  const generator = chaos(options)
  return Array.from({ length: count }, (_, seed) =>
    generator.generate(new Random(`${seed}/faults/0`), { nodes, until }),
  )
}

const getTypes = (schedule: readonly TimedFault[]) =>
  new Set(schedule.map(({ fault }) => fault.type))

/** The fraction of time in which some running node has two-way links to a running majority. */
function shareWithMajority(schedule: readonly TimedFault[], nodes: readonly string[]): number {
  const moments = Array.from({ length: 200 }, (_, i) => (i * until) / 200)
  const good = moments.filter((time) => {
    const lasting = schedule.filter(
      ({ at, fault }) => at <= time && time < at + ('lasts' in fault ? fault.lasts! : 0),
    )
    const down = lasting.flatMap(({ fault }) =>
      fault.type === 'crash' || fault.type === 'pause' ? fault.node : [],
    )
    const cut = lasting.flatMap(({ fault }) =>
      fault.type === 'partition' ? listCutPairs(fault.cut, nodes) : [],
    )
    const apart = new Set(cut.map(([from, to]) => `${from}>${to}`))
    const running = nodes.filter((node) => !down.includes(node))
    return running.some(
      (node) =>
        running.filter((peer) => !apart.has(`${node}>${peer}`) && !apart.has(`${peer}>${node}`))
          .length *
          2 >
        nodes.length,
    )
  })
  return good.length / moments.length
}

type Ping = { type: 'ping' }

const pinger = defineNode<{ sent: number }, Ping, Record<never, never>, 'tick'>('pinger', {
  initial: () => ({ sent: 0 }),
  persistent: ['sent'],
  boot: (_state, ctx) => ctx.after(ms(20), 'tick'),
  on: { ping: () => {} },
  timeout: {
    tick(state, ctx) {
      state.sent++
      ctx.broadcast({ type: 'ping' })
      ctx.after(ms(20), 'tick')
    },
  },
})

describe('chaos', () => {
  it('keeps a run within its budget, and all nodes are up after healing', { tags: 'slow' }, () => {
    const include = [
      'wipe',
      'upgrade',
      'clockJump',
      'clockDrift',
      'silentCorruption',
      ...diskFaultKinds,
    ] as const
    const world = scenario({
      title: 'Nodes ping each other under every fault there is',
      nodes: cluster(5, pinger()),
      versions: { v2: pinger() },
      faults: [chaos({ include, upgradeTo: 'v2' })],
      healAt: seconds(3),
      until: seconds(4),
    })
    const most = new Set<number>()
    for (let seed = 0; seed < cases(30); seed++) {
      const simulation = new Simulation(world, { seed })
      const stopped = () => simulation.hosts.filter(({ up, paused }) => !up || paused).length
      let down = 0
      // All nodes boot in the first steps.
      simulation.runUntil(0)
      while (simulation.step() && simulation.now < seconds(3)) down = Math.max(down, stopped())
      most.add(down)
      simulation.runUntil(seconds(4))
      expect(stopped()).toBe(0)
    }
    expect(Math.max(...most)).toBe(2)
  })

  it('omits each fault kind from about half of the seeds (Groce et al. 2012)', () => {
    const all = schedules().map(getTypes)
    for (const type of ['crash', 'pause', 'slow', 'partition', 'clog', 'degrade'] as const) {
      const share = all.filter((types) => types.has(type)).length / all.length
      expect(share).toBeGreaterThan(0.35)
      expect(share).toBeLessThan(0.6)
    }
    expect(all.filter((types) => types.size === 6).length).toBeLessThan(10)
    expect(new Set(all.map((types) => [...types].sort().join())).size).toBeGreaterThan(40)
  })

  it('generates faults for every seed', () => {
    expect(schedules().filter((schedule) => schedule.length === 0)).toEqual([])
  })

  it('generates no optional fault by default', () => {
    const labels = new Set(
      schedules().flatMap((schedule) => schedule.map(({ fault }) => faultLabel(fault))),
    )
    expect([...labels].sort()).toEqual([
      ...[
        'clog',
        'crash',
        'degrade',
        'partition',
        'partition-bridge',
        'partition-isolate',
        'partition-oneWay',
      ],
      ...['partition-ring', 'pause', 'slow'],
    ])
    const silent = schedules()
      .flat()
      .filter(({ fault }) => JSON.stringify(fault).includes('silent'))
    expect(silent).toEqual([])
  })

  it.each(['wipe', 'clockJump', 'clockDrift', ...diskFaultKinds] as const)(
    'generates %s if included',
    (kind) => {
      const generator = chaos({ include: [kind] })
      expect(generator.kinds).toContain(kind)
      const labels = new Set(
        schedules({ include: [kind] }, five, 40)
          .flat()
          .map(({ fault }) => faultLabel(fault)),
      )
      expect(labels).toContain(kind)
    },
  )

  it('generates silent corruption and upgrades if included', () => {
    const drawn = JSON.stringify(
      schedules({ include: ['silentCorruption', 'upgrade'], upgradeTo: 'v2' }, five, 40),
    )
    expect(drawn).toContain('"corruptionIs":"silent"')
    expect(drawn).toContain('"type":"upgrade"')
  })

  it('takes down at most a minority by default, and reaches that limit', { tags: 'slow' }, () => {
    for (const [nodes, atMost] of [
      [five, 2],
      [five.slice(0, 3), 1],
      [five.slice(0, 4), 1],
    ] as const) {
      const most = schedules({ include: ['wipe'] }, nodes).map(countMaxDown)
      expect(Math.max(...most)).toBe(atMost)
    }
    expect(Math.max(...schedules({ atMost: 4 }).map(countMaxDown))).toBeGreaterThan(2)
    expect(Math.max(...schedules({ atMost: 0 }).map(countMaxDown))).toBe(0)
  })

  it('keeps its budget with any included faults', { tags: 'slow' }, () => {
    const include = ['wipe', 'upgrade', ...diskFaultKinds] as const
    for (const countPartitions of [false, true])
      for (const schedule of schedules(
        { include, upgradeTo: 'v2', atMost: 1, countPartitions },
        five,
        60,
      )) {
        expect(countMaxDown(schedule)).toBeLessThanOrEqual(1)
        expect(filterByBudget(schedule, five, { atMost: 1, countPartitions })).toEqual(schedule)
      }
  })

  it('leaves a majority available most of the time, but not always', { tags: 'slow' }, () => {
    for (const nodes of [five, five.slice(0, 3)]) {
      const shares = schedules({}, nodes, 100).map((schedule) => shareWithMajority(schedule, nodes))
      const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length
      expect(mean).toBeGreaterThan(0.75)
      expect(Math.min(...shares)).toBeLessThan(0.6)
    }
  })

  it('lets crashes and partitions coincide', () => {
    const coincide = schedules().filter((schedule) =>
      schedule.some(
        ({ at, fault }) =>
          fault.type === 'crash' &&
          schedule.some(
            (other) =>
              other.fault.type === 'partition' &&
              other.at <= at &&
              at < other.at + (other.fault.lasts ?? 0),
          ),
      ),
    )
    expect(coincide.length).toBeGreaterThan(25)
  })

  it('spares some nodes in some seeds, and none in others', () => {
    const victims = schedules({ exclude: ['partition', 'clog', 'degrade'] }).map(
      (schedule) =>
        new Set(schedule.flatMap(({ fault }) => ('node' in fault ? fault.node : []))).size,
    )
    expect(new Set(victims)).toEqual(new Set([1, 2, 3, 4, 5]))
  })

  it('omits excluded faults', () => {
    const types = new Set(
      schedules({ exclude: ['crash', 'slow'], include: ['torn-write'] }).flatMap((s) => [
        ...getTypes(s),
      ]),
    )
    expect([...types].sort()).toEqual(['clog', 'degrade', 'disk', 'partition', 'pause'])
  })

  it('scales with the fault period, up to intervals and durations of 10 s', () => {
    const hour = chaos().generate(new Random('3'), { nodes: five, until: minutes(60) })
    const longest = hour.map(({ fault }) => ('lasts' in fault ? fault.lasts! : 0))
    expect(hour.length).toBeGreaterThan(90)
    expect(Math.max(...longest)).toBeLessThanOrEqual(seconds(10))
    const told = schedules({ every: ms(100), lastFor: [ms(1), ms(2)] }, five, 20).flat()
    expect(
      Math.max(...told.map(({ fault }) => ('lasts' in fault ? fault.lasts! : 0))),
    ).toBeLessThanOrEqual(ms(2))
  })

  it.each<[unknown, string]>([
    [{ include: ['wiped'] }, "got 'wiped'. Did you mean 'wipe'?"],
    [
      { exclude: ['wipe'] },
      "chaos({ exclude[0] }) to be one of crash, pause, slow, partition, clog, degrade, got 'wipe'.",
    ],
    [{ exclude: ['crash', 'pause', 'slow', 'partition', 'clog', 'degrade'] }, 'got all of them'],
    [{ include: ['upgrade'] }, 'upgradeTo'],
    [{ upgradeTo: 'v2' }, 'upgradeTo'],
    [{ atMost: -1 }, 'chaos({ atMost })'],
    [{ every: 0 }, 'chaos({ every })'],
    [{ lastFor: [2, 1] }, 'chaos({ lastFor })'],
  ])('with %j is refused', (options, message) => {
    expect(() => chaos(options as ChaosOptions)).toThrow(UsageError)
    expect(() => chaos(options as ChaosOptions)).toThrow(message)
  })
})

describe('duplicates: false', () => {
  const listChanges = (options: ChaosOptions) =>
    schedules(options).flatMap((all) => all.flatMap(({ fault }) => Object.keys(fault.change ?? {})))

  it('leaves out only the duplication of messages', () => {
    expect(listChanges({})).toContain('duplication')
    expect(listChanges({ duplicates: false })).not.toContain('duplication')
    expect(listChanges({ duplicates: false })).toContain('loss')
  })

  it('tells the shrinker that it cannot draw a duplication', () => {
    const fault = { type: 'degrade', change: { duplication: 1 }, lasts: 1 }
    const canDraw = (options: ChaosOptions) => chaos(options).canDraw(fault, { nodes: five, until })
    expect([canDraw({}), canDraw({ duplicates: false })]).toEqual([true, false])
  })

  it('is refused beside replayed messages', () => {
    expect(() => chaos({ duplicates: false, include: ['replay'] })).toThrow(UsageError)
  })

  it('keeps every search to at-most-once delivery', { tags: 'slow' }, () => {
    const counter = defineNode('counter', {
      initial: () => ({ sent: 0, seen: [] }),
      persistent: ['sent'],
      boot: (_state, ctx) => ctx.after(ms(50), 'send'),
      on: {
        item({ seen }, { id }) {
          seen.push(id)
        },
      },
      timeout: {
        send(state, ctx) {
          ctx.broadcast({ type: 'item', id: `${ctx.self} ${++state.sent}` })
          ctx.after(ms(50), 'send')
        },
      },
    })
    const isUnique = ({ seen }) => new Set(seen).size === seen.length
    const create = (duplicates: boolean) =>
      scenario({
        title: 'At most once',
        nodes: cluster(3, counter()),
        faults: [chaos({ duplicates }), lateMessages({ duplicates: false })],
        until: seconds(1),
        holds: [always('no item twice', counter, (all) => all.every(isUnique))],
      })
    expect(create(false)).toUphold({ seeds: 60 })
    expect(create(true)).not.toUphold({ seeds: 60 })
  })
})
