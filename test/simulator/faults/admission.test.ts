import { describe, expect, it } from 'vitest'
import { filterByGeneratorBudgets } from '../../../src/simulator/faults/admission.ts'
import { at, crash, isolate, pause } from '../../../src/simulator/faults/fault.ts'
import { FaultOrigins } from '../../../src/simulator/faults/fault-origins.ts'
import { chaos } from '../../../src/simulator/faults/generators/chaos.ts'
import { crashes } from '../../../src/simulator/faults/generators/crashes.ts'
import { partitions } from '../../../src/simulator/faults/generators/partitions.ts'
import { pauses } from '../../../src/simulator/faults/generators/pauses.ts'
import { together } from '../../../src/simulator/faults/generators/together.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'

const context = { nodes: ['n1', 'n2', 'n3'], until: seconds(1) }
const crashing = crashes({ every: ms(100), downFor: [ms(10), ms(50)], atMost: 1 })
const pausing = pauses({ every: ms(100), lastFor: [ms(10), ms(50)], atMost: 1 })
const cutting = partitions({ every: ms(100), lastFor: [ms(10), ms(50)] })

const first = at(ms(10), crash('n1', { lasts: ms(50) }))
const second = at(ms(20), crash('n2', { lasts: ms(50) }))
const paused = at(ms(30), pause('n3', { lasts: ms(50) }))
const cut = at(ms(5), isolate('n1', { lasts: ms(50) }))

const admit = (generators, schedule, within = context) =>
  filterByGeneratorBudgets(new FaultOrigins(generators, within), schedule)

describe('filterByGeneratorBudgets', () => {
  it('applies the budget of the generator of each fault kind', () => {
    expect(admit([crashing, pausing], [first, second, paused])).toEqual([first, paused])
  })

  it('also applies a shared budget', () => {
    const all = together([crashing, pausing], { atMost: 1 })
    expect(admit([all], [first, second, paused])).toEqual([first])
  })

  it('returns faults in time order, including those without a budget', () => {
    expect(admit([crashing, cutting], [first, cut])).toEqual([cut, first])
  })

  it('drops faults of kinds that no generator produces', () => {
    expect(admit([crashing], [paused, cut])).toEqual([])
  })
})

describe.each([
  ['in order', (all) => all],
  ['in reverse', (all) => all.toReversed()],
  ['under together', (all) => [together(all, { atMost: 6 })]],
  ['nested', ([head, ...rest]) => [together([together(rest, { atMost: 6 }), head], { atMost: 6 })]],
])('several generators of crashes, %s,', (_name, arrange) => {
  const six = { nodes: [...'abcdef'], until: seconds(5) }
  const of = (nodes: string, options = {}) =>
    crashes({ every: ms(100), downFor: [ms(10), ms(50)], nodes: [...nodes], ...options })
  /** Crashes the nodes at almost the same time, and returns those that are admitted. */
  const crashAll = (generators, nodes: string, lasts = ms(50)) =>
    admit(
      arrange(generators),
      [...nodes].map((node, index) => at(index, crash(node, { lasts }))),
      six,
    )
      .map(({ fault }) => fault.node)
      .join('')

  it.each([
    ['crashes', of('def')],
    ['chaos', chaos({ nodes: [...'def'] })],
    ['one without canDraw', { ...of('def'), canDraw: undefined }],
    ['one without a budget', { ...of('def'), within: undefined }],
  ])('keep their own limits beside %s', (_kind, other) => {
    expect(crashAll([of('abc'), other], 'abde')).toBe('ad')
  })

  it('let one without a budget take down as many nodes as it draws', () => {
    const own = { ...of('def', { atMost: 2, downFor: [ms(50), ms(500)] }), within: undefined }
    expect(crashAll([of('abc'), own], 'def')).toBe('de')
  })

  it('accept a budget that returns copies in another order', () => {
    const base = of('def', { atMost: 2 })
    const within = (schedule) => structuredClone(base.within(schedule, six)).reverse()
    expect(crashAll([of('abc'), { ...base, within }], 'def')).toBe('de')
  })

  it('give a shared node to the group that has room for it', () => {
    const groups = [of('abc'), of('cde')]
    expect(['ca', 'cd', 'cad', 'cab'].map((nodes) => crashAll(groups, nodes))).toEqual([
      'ca',
      'cd',
      'ca',
      'ca',
    ])
  })

  it('are distinguished by their durations', () => {
    const long = { downFor: [ms(200), ms(900)] }
    const briefPowerLoss = [of('abc', { atMost: 3 }), of('abc', long)]
    expect(crashAll(briefPowerLoss, 'abc')).toBe('abc')
    expect(crashAll(briefPowerLoss, 'abc', ms(500))).toBe('a')
    expect(crashAll([of('abc'), of('abc', { ...long, atMost: 3 })], 'abc')).toBe('a')
  })

  it('admit all that they draw', () => {
    const generators = arrange([of('abc'), of('bcd'), of('cdef', { atMost: 2 })])
    for (let seed = 0; seed < 3; seed++) {
      const drawn = generators.flatMap((each, index) =>
        each.generate(new Random(`${seed}/${index}`), six),
      )
      expect(admit(generators, drawn, six)).toHaveLength(drawn.length)
    }
  })
})

it('the crash of one node counts as that of its rack, if only racks crash', () => {
  const nodes = ['a1', 'a2', 'b1', 'b2', 'c1', 'c2']
  const locate = (node: string) => ({ machine: node, rack: node[0], site: null })
  const racks = crashes({ every: ms(100), downFor: [ms(10), ms(50)], by: 'rack' })
  const schedule = ['a1', 'b1'].map((node) => at(0, crash(node, { lasts: ms(20) })))
  expect(admit([racks], schedule, { ...context, nodes, locate })).toEqual([schedule[0]])
})
