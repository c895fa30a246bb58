import { expect, test } from 'vitest'
import { ms, races, type Scenario, serviceFaults } from '../../../src/engine.ts'
import { listTransfers } from '../../../src/search/races/transfers.ts'
import { sumBy } from '../../../src/simulator/data/collections.ts'
import { getActionDuration } from '../../../src/simulator/faults/call-fault.ts'
import { createCounters, listRaceRuns } from './counter-scenario.ts'

/** Lists the faults that took effect in each run, with their actual times. */
function listFaults(...sources: Scenario['faults']) {
  return listRaceRuns(createCounters(...sources), 200).map(({ calls, callFaults }) => {
    const { sent } = listTransfers(calls!)
    return callFaults!.map((fault) => ({
      name: `${fault.action.type} ${fault.to}`,
      at: sent.find((transfer) => transfer.isTargetOf(fault))!.part.at,
      duration: getActionDuration(fault.action),
    }))
  })
}

test('each delay of races(), and their sum, stay within lastFor', { tags: 'slow' }, () => {
  const runs = listFaults(races({ lastFor: [ms(15), ms(60)] }))
  expect(Math.min(...runs.flat().map(({ duration }) => duration))).toBe(ms(15))
  expect(Math.max(...runs.map((faults) => sumBy(faults, ({ duration }) => duration)))).toBe(ms(60))
})

test('each source injects only its kinds at its nodes', { tags: 'slow' }, () => {
  const runs = listFaults(
    races({ nodes: ['db'] }),
    serviceFaults({ nodes: ['log'], kinds: ['drop'] }),
  )
  expect(new Set(runs.flat().map(({ name }) => name))).toEqual(new Set(['hold db', 'drop log']))
})

test.each([
  ['drop', 2],
  ['delay', 6],
] as const)('serviceFaults() may %s %i calls of a run', { tags: 'slow' }, (kind, count) => {
  const runs = listFaults(serviceFaults({ kinds: [kind] }))
  expect(Math.max(...runs.map(({ length }) => length))).toBe(count)
})

test('serviceFaults() with lastFor keeps that long a gap between two delays', {
  tags: 'slow',
}, () => {
  const gaps = listFaults(serviceFaults({ lastFor: [ms(1), ms(40)] })).flatMap((faults) => {
    const delays = faults.filter(({ duration }) => duration > 0)
    return delays.slice(1).map(({ at }, index) => at - delays[index]!.at - delays[index]!.duration)
  })
  expect(gaps).not.toEqual([])
  expect(Math.min(...gaps)).toBeGreaterThanOrEqual(ms(40))
})
