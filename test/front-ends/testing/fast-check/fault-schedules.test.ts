import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { checkSynchronously } from '../../../../src/front-ends/testing/fast-check/compatibility.ts'
import { selectFaultKinds } from '../../../../src/front-ends/testing/fast-check/faults.ts'
import { faultSchedules } from '../../../../src/front-ends/testing/fast-check.ts'
import { filterByBudget } from '../../../../src/simulator/faults/budget.ts'
import type { Fault } from '../../../../src/simulator/faults/fault.ts'
import { faultLabel } from '../../../../src/simulator/faults/label.ts'
import { validateFault } from '../../../../src/simulator/faults/validate.ts'
import { ms, seconds } from '../../../../src/simulator/kernel/time.ts'
import { diskFaultKinds } from '../../../../src/simulator/storage/disk.ts'

const nodes = ['a', 'b', 'c', 'd', 'e'] as const
const everything = [
  'wipe',
  'upgrade',
  'clockJump',
  'clockDrift',
  'silentCorruption',
  ...diskFaultKinds,
] as const
const all = { until: seconds(4), include: everything, upgradeTo: ['next'] }

it('schedules stay within their budget and their time limit', async () => {
  await fc.assert(
    fc.property(faultSchedules(nodes, { until: ms(900), budget: { atMost: 1 } }), (schedule) => {
      expect(filterByBudget(schedule, nodes, { atMost: 1 })).toEqual(schedule)
      expect(schedule.every(({ at }) => at < ms(900))).toBe(true)
    }),
  )
})

it('every kind of fault is generated, is valid and has a duration in the requested range', {
  tags: 'slow',
}, async () => {
  const drawn = (
    await fc.sample(faultSchedules(nodes, { ...all, lastFor: [ms(2), ms(90)] }), { numRuns: 60 })
  ).flat()
  const labels = new Set(drawn.map(({ fault }) => faultLabel(fault)))
  const shapes = [
    'partition',
    'partition-oneWay',
    'partition-isolate',
    'partition-bridge',
    'partition-ring',
  ]
  const expected = ['crash', 'pause', 'slow', 'clog', 'degrade', ...shapes, ...everything]
  expect([...labels].sort()).toEqual(expected.filter((kind) => kind !== 'silentCorruption').sort())
  for (const { fault } of drawn) {
    validateFault(fault, nodes, ['next'], 'the schedule')
    if (fault.type === 'clockJump') continue
    const { lasts } = fault as Extract<Fault, { lasts?: number }>
    expect(lasts).toBeGreaterThanOrEqual(ms(2))
    expect(lasts).toBeLessThanOrEqual(ms(90))
  }
})

it('only the victims are targeted', async () => {
  const drawn = await fc.sample(
    faultSchedules(nodes, {
      until: seconds(1),
      victims: ['b'],
      exclude: ['partition', 'clog', 'degrade'],
    }),
  )
  const targets = drawn.flat().map(({ fault }) => ('node' in fault ? fault.node : 'all'))
  expect(new Set(targets)).toEqual(new Set(['b']))
})

it('some schedules are sparse and some are dense', { tags: 'slow' }, async () => {
  const drawn = await fc.sample(faultSchedules(nodes, { until: seconds(4) }), { numRuns: 100 })
  const lengths = drawn.map(({ length }) => length)
  expect(lengths.filter((length) => length <= 8).length).toBeGreaterThan(10)
  expect(lengths.filter((length) => length >= 64).length).toBeGreaterThan(10)
  const few = await fc.sample(
    faultSchedules(nodes, { until: seconds(4), maxLength: 3, exclude: ['slow'] }),
    { numRuns: 50 },
  )
  expect(few.every((schedule) => schedule.length <= 3)).toBe(true)
})

it('a failing schedule shrinks to the one necessary fault, early and short', () => {
  const crashesB = ({ fault }: { fault: Fault }) => fault.type === 'crash' && fault.node === 'b'
  const { counterexample } = checkSynchronously(
    faultSchedules(nodes, { until: seconds(4) }),
    (schedule) => !schedule.some(crashesB),
    { seed: 3 },
  )
  expect(counterexample).toEqual([[{ at: 0, fault: { type: 'crash', node: 'b', lasts: ms(1) } }]])
})

describe('a choice of kinds', () => {
  it('omits kinds that need two nodes if there is only one', () => {
    expect(selectFaultKinds({}, 1)).toEqual(['crash', 'pause', 'slow', 'degrade'])
  })

  it.each([
    [{ include: ['wip' as 'wipe'] }, /Did you mean 'wipe'/],
    [{ include: ['upgrade' as const] }, /upgradeTo/],
    [
      { exclude: ['crash', 'pause', 'slow', 'partition', 'clog', 'degrade'] as const },
      /Expected chaos\(\{ exclude \}\) to leave/,
    ],
  ])('that is invalid is reported', (choice, message) => {
    expect(() => faultSchedules(nodes, { until: seconds(1), ...choice })).toThrow(message)
  })
})
