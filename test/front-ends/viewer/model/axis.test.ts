import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import { Axis } from '../../../../src/front-ends/viewer/model/axis.ts'
import { Timeline } from '../../../../src/front-ends/viewer/model/timeline.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { rumourWorld } from '../../../environments/browser/rumour-world.ts'

const timeline = new Timeline(recordRun(rumourWorld, planOf(rumourWorld, 1)))
const anEntry = fc.nat(timeline.length - 1)

it.each(['time', 'order'] as const)(
  'the %s axis never places a later entry further left',
  (kind) => {
    const axis = new Axis(timeline, kind)
    for (let entry = 1; entry < timeline.length; entry++)
      expect(axis.entryPosition(entry)).toBeGreaterThanOrEqual(axis.entryPosition(entry - 1))
  },
)

it.each(['time', 'order'] as const)('the %s axis finds an entry at its position', async (kind) => {
  const axis = new Axis(timeline, kind)
  await fc.assert(
    fc.property(anEntry, (entry) => {
      const position = axis.entryPosition(entry)
      expect(axis.entryPosition(axis.entryAt(position))).toBe(position)
      const before = axis.firstEntryFrom(position)
      expect(axis.entryPosition(before)).toBe(position)
      expect(axis.countBetween(axis.entryPosition(0) - 1, position)).toBeGreaterThan(before)
    }),
  )
})

it('the order axis spaces steps evenly and round-trips times', async () => {
  const axis = new Axis(timeline, 'order')
  expect(axis.entryPosition(timeline.length - 1)).toBe(timeline.recording.steps.length - 1)
  await fc.assert(
    fc.property(fc.nat(timeline.end), (time) => {
      expect(Math.abs(axis.timeAt(axis.timePosition(time)) - time)).toBeLessThanOrEqual(1)
    }),
  )
})
