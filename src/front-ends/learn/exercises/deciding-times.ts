// Finds when the answers of a prediction are decided, by computing them for prefixes of the run. An
// answer is decided where it differs between one prefix and the next. The search samples the run at
// equal distances, and bisects between samples that differ. It can therefore miss a change that is
// undone before the next sample.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { equal } from '../../../simulator/data/equal.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { simulate } from '../../../simulator/simulation/simulate.ts'
import type { Run } from '../../../simulator/simulation/simulation.ts'
import type { Answer } from './exercise.ts'

const samplesMin = 16
/** An answer such as a count may change in every step. */
const changesPerAnswerMax = 4

/**
 * Returns the times of each answer's last changes in a recorded run. An answer that never changes
 * depends on the whole run, so it gets the times of the first and the last event.
 */
export function findDecidingTimes(
  scenario: Scenario,
  run: Run,
  computeAnswers: (run: Run) => Answer,
): Micros[] {
  const times = [...new Set(Array.from(run.trace!.events, ({ at }) => at))]
  const sampleDistance = Math.ceil(times.length / samplesMin)
  const answersByIndex = new Map<number, Answer>()
  const getAnswers = (index: number) =>
    getOrCreate(answersByIndex, index, () => {
      const plan = { ...run.plan, until: times[index]! }
      try {
        return computeAnswers(simulate(scenario, { plan, record: true }))
      } catch {
        // The author's code may rely on an event that has not happened yet.
        return {}
      }
    })

  return Object.keys(computeAnswers(run)).flatMap((name) => {
    const changes: Micros[] = []
    const searchBackwards = (start: number, end: number) => {
      if (changes.length === changesPerAnswerMax) return
      const distance = end - start
      if (distance <= sampleDistance && equal(getAnswers(start)[name], getAnswers(end)[name]))
        return
      if (distance <= 1) changes.push(times[end]!)
      else {
        const middle = start + Math.floor(distance / 2)
        searchBackwards(middle, end)
        searchBackwards(start, middle)
      }
    }
    searchBackwards(0, times.length - 1)
    return changes.length > 0 ? changes : [times[0]!, times.at(-1)!]
  })
}
