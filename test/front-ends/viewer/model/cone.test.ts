import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import { ConeRelation, computeCone } from '../../../../src/front-ends/viewer/model/cone.ts'
import { Timeline } from '../../../../src/front-ends/viewer/model/timeline.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { isNodeEvent } from '../../../../src/simulator/trace/message-order.ts'
import { cases } from '../../../cases.ts'
import { rumourWorld } from '../../../environments/browser/rumour-world.ts'

const timeline = new Timeline(recordRun(rumourWorld, planOf(rumourWorld, 1)))
const anEntry = fc.nat(timeline.length - 1)

it("is symmetric: b is in a's past exactly if a is in b's future", async () => {
  await fc.assert(
    fc.property(anEntry, anEntry, (a, b) => {
      expect(computeCone(timeline, a)[b] === ConeRelation.past).toBe(
        computeCone(timeline, b)[a] === ConeRelation.future,
      )
    }),
    { numRuns: cases(200) },
  )
})

it('puts the past before the selected event and the future after it', async () => {
  await fc.assert(
    fc.property(anEntry, (selected) => {
      for (const [entry, relation] of computeCone(timeline, selected).entries()) {
        if (relation === ConeRelation.past) expect(entry).toBeLessThan(selected)
        if (relation === ConeRelation.future) expect(entry).toBeGreaterThan(selected)
        if (relation === ConeRelation.selected) expect(entry).toBe(selected)
      }
    }),
    { numRuns: cases(20) },
  )
})

it("includes a node's earlier events and the sends of its deliveries in the past", () => {
  const delivery = timeline.kinds.indexOf('deliver')
  const selected = timeline.entryKinds.lastIndexOf(delivery)
  const cone = computeCone(timeline, selected)
  for (let entry = 0; entry < selected; entry++)
    if (
      timeline.entryNodes[entry] === timeline.entryNodes[selected] &&
      isNodeEvent(timeline.kind(entry))
    )
      expect(cone[entry]).toBe(ConeRelation.past)
  expect(cone[timeline.entryCauses[selected]!]).toBe(ConeRelation.past)
})
