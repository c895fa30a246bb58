import { expect, test } from 'vitest'
import { serviceFaults, simulate } from '../../../src/engine.ts'
import { areInConflict, ConflictIndex } from '../../../src/search/races/conflict-index.ts'
import { listTransfers, type Transfer } from '../../../src/search/races/transfers.ts'
import { groupBy } from '../../../src/simulator/data/collections.ts'
import { createCounters, listRaceRuns } from './counter-scenario.ts'

const counters = createCounters(serviceFaults())

const isEffect = (transfer: Transfer | undefined, origin: Transfer): boolean =>
  transfer !== undefined && (transfer === origin || isEffect(transfer.cause, origin))

test('the index finds the conflicts that a scan of the whole run finds', () => {
  let conflictCount = 0
  for (const { calls } of listRaceRuns(counters, 20)) {
    const { arrived } = listTransfers(calls!)
    const index = new ConflictIndex(arrived)
    for (const first of arrived) {
      const conflicts = arrived
        .slice(first.arrival)
        .filter((other) => !isEffect(other, first) && areInConflict(first, other))
      const expected = [...groupBy(conflicts, ({ site }) => site).values()].flatMap((ofSite) =>
        ofSite.slice(0, 2),
      )
      const found = index.listRivals(first).filter((other) => areInConflict(first, other))
      expect(new Set(found.map(({ arrival }) => arrival))).toEqual(
        new Set(expected.map(({ arrival }) => arrival)),
      )
      conflictCount += found.length
    }
  }
  expect(conflictCount).toBeGreaterThan(100)
})

test('causes link the calls of a task, and recording them does not change a run', () => {
  const runs = listRaceRuns(counters, 10)
  const roots = listTransfers(runs[0]!.calls!).sent.filter(({ cause }) => cause === undefined)
  expect(roots.map(({ descendantCount }) => descendantCount)).toEqual([23, 23])
  for (const { plan, hash, trace } of runs) {
    expect(trace).toBeUndefined()
    expect(simulate(counters, { plan }).hash).toBe(hash)
  }
})
