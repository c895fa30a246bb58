import { describe, expect, it } from 'vitest'
import { filterByGeneratorBudgets } from '../../../src/simulator/faults/admission.ts'
import { at, crash, isolate, pause } from '../../../src/simulator/faults/fault.ts'
import { crashes } from '../../../src/simulator/faults/generators/crashes.ts'
import { partitions } from '../../../src/simulator/faults/generators/partitions.ts'
import { pauses } from '../../../src/simulator/faults/generators/pauses.ts'
import { together } from '../../../src/simulator/faults/generators/together.ts'
import { ms, seconds } from '../../../src/simulator/kernel/time.ts'

const context = { nodes: ['n1', 'n2', 'n3'], until: seconds(1) }
const crashing = crashes({ every: ms(100), downFor: [ms(10), ms(50)], atMost: 1 })
const pausing = pauses({ every: ms(100), lastFor: [ms(10), ms(50)], atMost: 1 })
const cutting = partitions({ every: ms(100), lastFor: [ms(10), ms(50)] })

const first = at(ms(10), crash('n1', { lasts: ms(50) }))
const second = at(ms(20), crash('n2', { lasts: ms(50) }))
const paused = at(ms(30), pause('n3', { lasts: ms(50) }))
const cut = at(ms(5), isolate('n1', { lasts: ms(50) }))

describe('filterByGeneratorBudgets', () => {
  it('applies the budget of the generator of each fault kind', () => {
    expect(filterByGeneratorBudgets([crashing, pausing], [first, second, paused], context)).toEqual(
      [first, paused],
    )
  })

  it('also applies a shared budget', () => {
    const all = together([crashing, pausing], { atMost: 1 })
    expect(filterByGeneratorBudgets([all], [first, second, paused], context)).toEqual([first])
  })

  it('returns faults in time order, including those without a budget', () => {
    expect(filterByGeneratorBudgets([crashing, cutting], [first, cut], context)).toEqual([
      cut,
      first,
    ])
  })

  it('drops faults of kinds that no generator produces', () => {
    expect(filterByGeneratorBudgets([crashing], [paused, cut], context)).toEqual([])
  })
})
