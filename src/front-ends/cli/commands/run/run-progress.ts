import { announcementDelayMs } from '../../../../platform/progress/progress-log.ts'
import { formatFailureLine } from '../../../../platform/runner/campaign/failure-line.ts'
import type { CampaignOptions } from '../../../../platform/runner/campaign/parallel-campaign.ts'
import { countRuns, searchKinds } from '../../../../search/runs/run-kinds.ts'
import { sum, sumBy } from '../../../../simulator/data/collections.ts'
import { formatTime } from '../../../../simulator/kernel/time.ts'
import { ProgressLine } from '../../output/progress-line.ts'

/** A number of seeds, or a duration in ms. */
export type ProgressGoal = { readonly runs: number } | { readonly time: number }

/** What `run` shows before its report: how far it is, and the first failure of each scenario. */
export class RunProgress {
  readonly line: ProgressLine = new ProgressLine()
  private readonly failedScenarios = new Set<string>()
  private readonly pending = new Map<string, NodeJS.Timeout>()

  /** Prints a scenario's first failure, unless the report follows at once. */
  announce(scenario: string, text: string): void {
    if (this.failedScenarios.has(scenario)) return
    this.failedScenarios.add(scenario)
    const print = () => this.line.print(`lightcone: ${text}`)
    this.pending.set(scenario, setTimeout(print, announcementDelayMs).unref())
  }

  /** Notes that a failure of the scenario is printed elsewhere. */
  skipAnnouncement(scenario: string): void {
    this.failedScenarios.add(scenario)
    clearTimeout(this.pending.get(scenario))
  }

  /** Makes way for the report. */
  end(): void {
    for (const timer of this.pending.values()) clearTimeout(timer)
    this.line.clear()
  }

  /** Returns the callback through which campaigns report their work. */
  createReporter(goal: ProgressGoal): CampaignOptions['progress'] {
    const startTime = Date.now()
    let done = 0
    /** In seeds, each with its share of the searches. */
    let advanced = 0
    let searched = 0
    let failed = 0
    let faultCount = 0
    const describe = () => {
      const elapsedMs = Math.max(1, Date.now() - startTime)
      const remainingMs =
        'runs' in goal ? ((goal.runs - advanced) * elapsedMs) / advanced : goal.time - elapsedMs
      const rate = ((done + searched) * 1000) / elapsedMs
      const formatLeft = () => formatTime(Math.round(remainingMs / 1000) * 1_000_000)
      return [
        `${done}${'runs' in goal ? `/${goal.runs}` : ''} seeds`,
        ...(searched > 0 ? [`${searched} other runs`] : []),
        `${rate.toFixed(rate < 1 ? 2 : 0)}/s`,
        `${failed} failed`,
        ...(advanced > 0 && remainingMs >= 1000 ? [`${formatLeft()} left`] : []),
        `${faultCount} faults fired`,
      ].join(', ')
    }
    this.line.showIfSlow(() => 'waiting for the first runs')
    return (increment, { name }, { advance, isSystematic }) => {
      if (isSystematic) {
        const elapsed = Math.round((Date.now() - startTime) / 1000)
        this.line.show(() => `failing each call in turn, ${elapsed} s so far: ${name}`)
        return
      }
      done += increment.seeds
      advanced += advance
      searched += sumBy(searchKinds, (kind) => countRuns(increment, kind))
      failed += increment.failed
      faultCount += sum(Object.values(increment.faults))
      const [failure] = increment.failures
      if (failure !== undefined) this.announce(name, formatFailureLine(name, failure))
      this.line.show(() => `${describe()}: ${name}`)
    }
  }
}
