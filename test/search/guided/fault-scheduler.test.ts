import {
  at,
  chaos,
  clogs,
  cluster,
  crash,
  crashes,
  defineNode,
  degradations,
  diskFault,
  lateMessages,
  ms,
  partitions,
  pauses,
  planOf,
  scenario,
  seconds,
  slow,
  slowdowns,
  together,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { hasGuidedRuns } from '../../../src/search/campaign/guided-run-budget.ts'
import { AllowedFaults } from '../../../src/search/fault-model/allowed-faults.ts'
import { OutageLimiter } from '../../../src/search/fault-model/outage-limiter.ts'
import { FaultScheduler } from '../../../src/search/guided/fault-scheduler.ts'
import { GuidedSearch } from '../../../src/search/guided/guided-search.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'
import { Simulation } from '../../../src/simulator/simulation/simulation.ts'

const greeter = defineNode('greeter', {
  initial: () => ({ role: 'listener' }),
  boot: (_state, ctx) => ctx.after([ms(10), ms(100)], 'greet'),
  timeout: {
    greet(state, ctx) {
      state.role = 'speaker'
      ctx.broadcast({ type: 'hello' })
      ctx.after([ms(100), ms(200)], 'greet')
    },
  },
  on: {
    hello(state) {
      state.role = 'listener'
    },
  },
})

const timing = { every: ms(200), lastFor: [ms(1), ms(100)] }
const downtime = { every: timing.every, downFor: timing.lastFor }

const createScenario = (faults) =>
  scenario({ title: 'Greetings', nodes: cluster(3, greeter()), faults, until: seconds(1) })

function recordPlans(subject, length) {
  const search = new GuidedSearch(subject)
  return Array.from({ length }, (_, index) => search.recordPlan(index + 1))
}

const listFaults = ({ faults }, type) => faults.filter(({ fault }) => fault.type === type)
const collectTypes = (plans) =>
  new Set(plans.flatMap(({ faults }) => faults.map(({ fault }) => fault.type)))

describe('guided runs', () => {
  it.each([
    ['crashes', crashes(downtime)],
    ['wipes', crashes({ ...downtime, wipe: 1_000_000 })],
    ['pauses', pauses(timing)],
    ['slowdowns', slowdowns(timing)],
    ['partitions', partitions(timing)],
    ['clogs', clogs(timing)],
    ['degradations', degradations(timing)],
    ['late messages', lateMessages()],
    ['chaos', chaos({ include: ['wipe', 'clockJump', 'clockDrift', 'torn-write', 'replay'] })],
  ])('draw the same types of fault as the seeds under %s', { tags: 'slow' }, (_name, generator) => {
    const subject = createScenario([generator])
    const seedPlans = Array.from({ length: 100 }, (_, seed) => planOf(subject, seed))
    expect(hasGuidedRuns(subject)).toBe(true)
    expect(collectTypes(recordPlans(subject, generator.name === 'chaos' ? 1_000 : 100))).toEqual(
      collectTypes(seedPlans),
    )
  })

  it.each(['wipe', 'slow'])(
    'often have %s, on the declared nodes and for the declared time',
    { tags: 'slow' },
    (type) => {
      const subject = createScenario([chaos({ ...timing, include: ['wipe'], nodes: ['n1', 'n2'] })])
      const runs = recordPlans(subject, 100).map((plan) => listFaults(plan, type))
      expect(runs.flat().length / runs.length).toBeGreaterThan(0.5)
      for (const { fault } of runs.flat()) {
        expect(fault.node).not.toBe('n3')
        expect(fault.lasts).toBeLessThanOrEqual(ms(100))
      }
    },
  )

  it('have slowdowns if there is nothing else, and no more than a seed', () => {
    const generate = () => [at(ms(900), slow('n1', 2, { lasts: ms(10) }))]
    const plans = recordPlans(createScenario([{ name: 'one', kinds: ['slow'], generate }]), 100)
    const counts = plans.map(({ faults }) => faults.length)
    expect(Math.max(...counts)).toBe(1)
    expect(counts.filter(Boolean).length).toBeGreaterThan(85)
  })

  it('wipe one node at most, also if several strategies do', () => {
    for (const plan of recordPlans(createScenario([chaos({ include: ['wipe'] })]), 100))
      expect(new Set(listFaults(plan, 'wipe').map(({ fault }) => fault.node)).size).toBeLessThan(2)
  })
})

function createScheduler(faults) {
  const subject = createScenario(faults)
  const allowedFaults = new AllowedFaults(subject)
  const context = {
    simulation: new Simulation(subject, { plan: allowedFaults.createBasePlan('game 1') }),
    allowedFaults,
    outages: new OutageLimiter(Object.keys(subject.nodes), allowedFaults.deliveries, false),
    random: new Random('game 1'),
    end: subject.until,
  }
  const scheduler = new FaultScheduler(context, false)
  /** Injects a fault of 100 ms, from the first generator or, with `index` -1, the last. */
  const inject = (kind, node, start, index = 0) =>
    scheduler.inject(allowedFaults.listTemplates(kind, node).at(index), ms(start), [
      ms(100),
      ms(100),
    ])
  return { scheduler, inject, simulation: context.simulation }
}

describe.each([
  ['partition', () => partitions(timing)],
  ['crash', () => crashes(downtime)],
  ['pause', () => pauses(timing)],
])('the early end of a %s', (kind, createGenerator) => {
  const setUp = () => createScheduler([createGenerator(), createGenerator(), slowdowns(timing)])

  it('is refused if it would end another fault', () => {
    const { scheduler, inject } = setUp()
    const first = inject(kind, 'n1', 10)
    expect(inject(kind, 'n1', 20, -1)).not.toBeNull()
    expect(scheduler.endBy(first, ms(50))).toBe(false)
  })

  it('keeps a fault that it would end from starting before it', () => {
    const { scheduler, inject } = setUp()
    expect(scheduler.endBy(inject(kind, 'n1', 10), ms(50))).toBe(true)
    expect(inject(kind, 'n1', 20, -1)).toBeNull()
    expect(inject(kind, 'n1', 51, -1)).not.toBeNull()
  })

  it('is independent of a slowdown', () => {
    const { scheduler, inject } = setUp()
    expect(inject('slow', 'n1', 5)).not.toBeNull()
    expect(scheduler.endBy(inject(kind, 'n1', 10), ms(50))).toBe(true)
  })
})

describe('a slowdown', () => {
  it('leaves a node time to recover from injected and planned ones', () => {
    const { inject } = createScheduler([
      chaos(timing),
      at(ms(600), slow('n1', 2, { lasts: ms(50) })),
    ])
    const starts = [10, 50, 120, 140, 490, 660, 680]
    expect(starts.filter((start) => inject('slow', 'n1', start))).toEqual([10, 140, 680])
    expect(inject('slow', 'n2', 50)).not.toBeNull()
  })

  it('comes one at a time and no more often than a generator without a budget draws it', () => {
    const generate = () => [
      at(ms(100), slow('n1', 2, { lasts: ms(100) })),
      at(ms(500), slow('n2', 2, { lasts: ms(100) })),
    ]
    const { inject, simulation } = createScheduler([{ name: 'two', kinds: ['slow'], generate }])
    expect(inject('slow', 'n1', 10)).not.toBeNull()
    expect(inject('slow', 'n2', 20)).toBeNull()
    simulation.runUntil(ms(300))
    expect(inject('slow', 'n2', 310)).not.toBeNull()
    simulation.runUntil(ms(700))
    expect(inject('slow', 'n1', 710)).toBeNull()
  })
})

describe('with a generator for each group of nodes', () => {
  const brief = crashes({ ...downtime, nodes: ['n1'] })
  const long = crashes({ every: ms(200), downFor: [ms(200), ms(400)], nodes: ['n2'] })

  it.each([
    ['separate', [long, brief]],
    ['together', [together([long, brief])]],
  ])('a node keeps the durations of its own, %s', (_form, faults) => {
    const { inject } = createScheduler(faults)
    expect([inject('crash', 'n1', 10).lasts, inject('crash', 'n2', 500).lasts]).toEqual([
      ms(100),
      ms(200),
    ])
    const limit = new AllowedFaults(createScenario(faults)).findOutageLimit(
      crash('n1', { lasts: ms(50) }),
    )
    expect(limit.durationMax).toBe(ms(100))
  })

  it("a drawn fault uses only its own generator's budget", () => {
    const fullDisk = (nodes, generate) => ({
      ...chaos({ ...timing, nodes, include: ['full'] }),
      generate,
    })
    const { inject } = createScheduler([
      fullDisk(['n1'], brief.generate),
      fullDisk(['n2'], () => [at(0, diskFault('n2', 'full'))]),
    ])
    expect(inject('crash', 'n1', 10)).not.toBeNull()
  })

  it('the crash of a shared node counts against one group for as long as it lasts', () => {
    const groups = ['n1', 'n3'].map((node) => crashes({ ...downtime, nodes: [node, 'n2'] }))
    const { inject, simulation } = createScheduler([together(groups, { atMost: 3 })])
    expect([inject('crash', 'n1', 10), inject('crash', 'n2', 90)]).not.toContain(null)
    simulation.runUntil(ms(150))
    expect(inject('crash', 'n3', 150)).toBeNull()
    expect(inject('crash', 'n1', 150)).not.toBeNull()
  })
})
