import { expect, it } from 'vitest'
import { recordRun } from '../../../../src/failures/recording/recording.ts'
import { searchEntries } from '../../../../src/front-ends/viewer/model/search.ts'
import { Timeline } from '../../../../src/front-ends/viewer/model/timeline.ts'
import { planOf } from '../../../../src/simulator/simulation/scenario/plan.ts'
import { describeEvent } from '../../../../src/simulator/trace/transcript.ts'
import { rumourWorld } from '../../../environments/browser/rumour-world.ts'

const timeline = new Timeline(recordRun(rumourWorld, planOf(rumourWorld, 4)))
const lines = (query: string) =>
  searchEntries(timeline, query).map((entry) => describeEvent(timeline.event(entry)))

it('finds events that contain all words, in any order and case', () => {
  const found = lines('LOST rumour n3')
  expect(found.length).toBeGreaterThan(0)
  expect(found).toEqual(lines('n3 lost Rumour'))
  for (const line of found) expect(line).toMatch(/^(?=.*n3)(?=.*lost)(?=.*rumour)/)
  expect(lines('lost nobody')).toEqual([])
})

it('matches a quoted phrase as a whole', () => {
  const crash = '✂ crash n2 for 150 ms'
  expect(lines('"crash n2"')).toContain(crash)
  expect(lines('"n2 crash"')).not.toContain(crash)
  expect(lines('"crash n2')).toEqual(lines('"crash n2"'))
})
