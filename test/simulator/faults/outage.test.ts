import { describe, expect, it } from 'vitest'
import { filterByBudget } from '../../../src/simulator/faults/budget.ts'
import { describeFault } from '../../../src/simulator/faults/describe.ts'
import {
  at,
  crash,
  diskFault,
  type Fault,
  isolate,
  type Outage,
  pause,
  wipe,
} from '../../../src/simulator/faults/fault.ts'
import { chaos } from '../../../src/simulator/faults/generators/chaos.ts'
import { crashes } from '../../../src/simulator/faults/generators/crashes.ts'
import { partitions } from '../../../src/simulator/faults/generators/partitions.ts'
import { faultLabel } from '../../../src/simulator/faults/label.ts'
import { expandOutage, type Locate } from '../../../src/simulator/faults/outage.ts'
import { parseFault } from '../../../src/simulator/faults/parse.ts'
import { validateFault } from '../../../src/simulator/faults/validate.ts'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'

const nodes = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6']
/** Two nodes in each of three racks, all at one site. */
const locate: Locate = (node) => ({
  machine: node,
  rack: `r${Math.ceil(Number(node.slice(1)) / 2)}`,
  site: 'east',
})
const locations = () => nodes.map(locate)
const context = { nodes, until: seconds(60), locate }

describe('an outage', () => {
  it('expands to a fault at each node of the location', () => {
    const expand = (fault: Fault) => expandOutage(fault as Outage, nodes, locate)
    expect(expand(crash({ rack: 'r2' }, { lasts: 5 }))).toEqual([
      crash('n3', { lasts: 5 }),
      crash('n4', { lasts: 5 }),
    ])
    expect(expand(wipe({ machine: 'n1' }))).toEqual([wipe('n1')])
    expect(expand(isolate({ rack: 'r1' }))).toEqual([
      {
        type: 'partition',
        cut: {
          shape: 'groups',
          groups: [
            ['n1', 'n2'],
            ['n3', 'n4', 'n5', 'n6'],
          ],
        },
      },
    ])
    expect(expand(isolate({ site: 'east' }))).toEqual([])
  })

  it.each([
    [crash({ rack: 'r1' }, { lasts: ms(300) }), 'crash rack r1 for 300 ms', 'rack-crash'],
    [isolate({ site: 'east' }), 'isolate site east', 'site-isolate'],
    [pause({ machine: 'm1' }), 'pause machine m1', 'machine-pause'],
  ])('round-trips through its description', (fault, text, label) => {
    expect(describeFault(fault)).toBe(text)
    expect(parseFault(text)).toEqual(fault)
    expect(faultLabel(fault)).toBe(label)
  })

  it('must name an existing location', () => {
    const refused = (fault: unknown, message: string, where = locations) => {
      const validate = () => validateFault(fault as Fault, nodes, [], 'faults[0]', where)
      expect(validate).toThrow(UsageError)
      expect(validate).toThrow(message)
    }
    expect(() =>
      validateFault(crash({ rack: 'r3' }), nodes, [], 'faults[0]', locations),
    ).not.toThrow()
    refused(crash({ rack: 'r9' }), "the rack of an outage to be one of r1, r2, r3, got 'r9'")
    refused(
      { ...crash({ rack: 'r1' }), place: {} },
      "outage.place to be one place, such as { rack: 'r1' }, got {}.",
    )
    refused({ ...crash({ rack: 'r1' }), place: { rack: 'r1', site: 'east' } }, 'to be one place')
    refused(
      crash({ rack: 'r1' }),
      "a machine of the scenario to have a rack, such as machines: { m1: { nodes: ['n1'], rack: 'r1' } }, got none that does.",
      () => [],
    )
  })

  it('counts all its nodes against the budget, or is dropped', () => {
    const within = (atMost: number, ...faults: Fault[]) =>
      filterByBudget(
        faults.map((fault, index) => at(index, fault)),
        nodes,
        { atMost },
        locate,
      ).map(({ fault }) => describeFault(fault))
    expect(within(1, crash({ rack: 'r1' }), crash('n1'))).toEqual(['crash n1'])
    expect(within(2, crash('n1'), crash({ rack: 'r1' }), crash('n3'))).toEqual([
      'crash n1',
      'crash rack r1',
    ])
    expect(within(2, pause({ rack: 'r1' }), pause({ rack: 'r1' }))).toEqual(['pause rack r1'])
  })
})

it('a disk fault counts all nodes of its machine against the budget', () => {
  const shared: Locate = (node) => ({ ...locate(node), machine: locate(node).rack! })
  const schedule = [at(0, diskFault('n1', 'full')), at(1, crash('n5'))]
  expect(filterByBudget(schedule, nodes, { atMost: 2 }, shared)).toEqual([schedule[0]])
  expect(filterByBudget(schedule, nodes, { atMost: 2 }, locate)).toEqual(schedule)
})

describe('generators that target whole locations', () => {
  const every = { every: seconds(1) }

  it('crash one rack of three at a time', () => {
    const generator = crashes({ ...every, downFor: [ms(10), ms(500)], by: 'rack' })
    const drawn = generator.generate(new Random('1'), context)
    expect(new Set(drawn.map(({ fault }) => faultLabel(fault)))).toEqual(new Set(['rack-crash']))
    expect(generator.kinds).toEqual(['rack-crash'])
    expect(new Set(drawn.map(({ fault }) => JSON.stringify((fault as Outage).place))).size).toBe(3)
  })

  it('cut the network between racks', () => {
    const generator = partitions({ ...every, lastFor: [ms(10), ms(500)], by: 'rack' })
    const drawn = generator.generate(new Random('1'), context)
    expect(drawn.length).toBeGreaterThan(20)
    for (const { fault } of drawn) {
      if (fault.type !== 'partition') throw new Error(fault.type)
      const { cut } = fault
      const sides =
        cut.shape === 'groups' ? cut.groups : cut.shape === 'oneWay' ? [cut.from, cut.to] : []
      expect(sides.flat().toSorted()).toEqual(nodes)
      const racksOf = sides.map((side) => new Set(side.map((node) => locate(node).rack)))
      expect(racksOf.reduce((sum, { size }) => sum + size, 0)).toBe(3)
    }
    expect(generator.kinds).toEqual(['partition', 'partition-oneWay'])
  })

  it('include chaos', () => {
    const generator = chaos({ by: 'rack', include: ['wipe'] })
    const seeds = Array.from({ length: 40 }, (_, seed) =>
      generator.generate(new Random(`${seed}`), context),
    )
    const labels = new Set(seeds.flat().map(({ fault }) => faultLabel(fault)))
    expect([...labels].toSorted()).toEqual(generator.possible!(context).toSorted())
    expect(labels).toContain('rack-wipe')
    expect(labels).not.toContain('crash')
  })

  it('require node locations', () => {
    const generator = crashes({ ...every, downFor: [1, 1], by: 'rack' })
    expect(() => generator.generate(new Random('1'), { nodes, until: seconds(1) })).toThrow(
      "Expected crashes({ by: 'rack' }) in a scenario that declares in which rack its nodes are",
    )
    expect(() => chaos({ by: 'room' as 'rack' })).toThrow(
      "chaos({ by }) to be one of machine, rack, site, got 'room'.",
    )
  })
})
