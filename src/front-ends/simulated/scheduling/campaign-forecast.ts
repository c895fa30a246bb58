// Predicts the remaining runs of an inline test, for its progress line and its jobs. Budgets depend
// on the runs so far, and systematic runs reveal further ones, so no result may depend on this.

import { addTallies, type Tally } from '../../../search/campaign/batch.ts'
import {
  type CampaignSchedule,
  formatSearchSeed,
  listWork,
  type SearchWork,
} from '../../../search/campaign/stages.ts'
import { hasAimableFaults } from '../../../search/fault-model/fault-templates.ts'
import { countRuns, searchKinds, searchTraits } from '../../../search/runs/run-kinds.ts'
import type { PlannedRun, RunForecast } from '../../../search/runs/run-sequence.ts'
import { sumBy } from '../../../simulator/data/collections.ts'
import type { CampaignLimits } from './campaign-limits.ts'

export class CampaignForecast {
  /** Set while the systematic stage lasts. */
  systematic: RunForecast | undefined
  private readonly schedule: CampaignSchedule
  private readonly limits: CampaignLimits
  private readonly getTally: () => Tally

  constructor(schedule: CampaignSchedule, limits: CampaignLimits, getTally: () => Tally) {
    this.schedule = schedule
    this.limits = limits
    this.getTally = getTally
  }

  /** Lists the runs whose plans are known, in order. With a time limit, the list may be endless. */
  *listRuns(): Generator<PlannedRun> {
    for (const planned of this.systematic?.() ?? []) if (planned !== null) yield planned
    const { scenario, firstNumber } = this.schedule
    const { seeds } = this.getTally()
    const seedsLeft = this.limits.countSeedsLeft(seeds)
    for (let index = 0; index < seedsLeft; index++) yield `${this.limits.getSeed(seeds + index)}`
    for (const { kind, first, last } of this.listSearches(seedsLeft))
      if (kind !== 'guided')
        for (let number = first; number <= last; number++)
          yield formatSearchSeed(scenario, kind, number - firstNumber, firstNumber)
  }

  countRunsDone(): number {
    const tally = this.getTally()
    return tally.seeds + sumBy(searchKinds, (kind) => countRuns(tally, kind))
  }

  /** A test with a time limit plans no number of runs. */
  estimateWorkLeft(): { readonly runs: number } | { readonly ms: number } {
    if (this.limits.isTimed) return { ms: this.limits.timeLeftMs }
    const seedsLeft = this.limits.countSeedsLeft(this.getTally().seeds)
    let count = seedsLeft
    for (const _ of this.systematic?.() ?? []) count++
    for (const { first, last } of this.listSearches(seedsLeft)) count += last - first + 1
    return { runs: count }
  }

  /** Lists the work that would follow the seeds, if all further runs were of average length. */
  private *listSearches(seedsLeft: number): Generator<SearchWork> {
    const done = this.getTally()
    const meanEvents =
      done.events / done.seeds || done.eventsOfSystematicRuns! / done.systematicRuns! || 0
    // An inline test skips the guided runs unless they have faults to aim.
    const hasGuidedRuns = done.guidedRuns > 0 || hasAimableFaults(this.schedule.scenario)
    let tally = addTallies(done, { seeds: seedsLeft, events: seedsLeft * meanEvents })
    for (const work of listWork(this.schedule, [], () => tally)) {
      if (work.kind === 'seed' || work.kind === 'systematic') continue
      if (work.kind === 'guided' && !hasGuidedRuns) continue
      yield work
      const count = work.last - work.first + 1
      const { runs, events } = searchTraits[work.kind].counters
      tally = addTallies(tally, { [runs]: count, [events]: count * meanEvents })
    }
  }
}
