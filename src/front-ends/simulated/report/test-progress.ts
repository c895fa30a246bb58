// The progress line of a long inline test: its runs, and the call that they make most often.

import { createProgressLog } from '../../../platform/progress/progress-log.ts'
import { formatCall, getLayer, isRead } from '../../../search/systematic/call-sites.ts'
import { increment, sortBy, sum } from '../../../simulator/data/collections.ts'
import { formatCount, pluralize } from '../../../simulator/kernel/number-format.ts'
import type { Call } from '../../../simulator/trace/calls/call.ts'
import type { CampaignForecast } from '../scheduling/campaign-forecast.ts'

type Forecast = Pick<CampaignForecast, 'countRunsDone' | 'estimateWorkLeft'>

/** A longer time is given in minutes. */
const secondsMax = 120

export class TestProgress {
  private readonly title: string
  private readonly forecast: Forecast
  private readonly log: ReturnType<typeof createProgressLog>
  private readonly callCounts = new Map<string, number>()
  private readonly emptyReplyCounts = new Map<string, number>()
  private previous = { runsDone: 0, elapsedMs: 0 }

  constructor(title: string, forecast: Forecast, log = createProgressLog()) {
    this.title = title
    this.forecast = forecast
    this.log = log
  }

  /** The first run and the systematic runs list their calls. */
  addCalls(calls: readonly Call[] = []): void {
    for (const call of calls) {
      // A handshake does not show which code needed the connection.
      if (getLayer(call) > 0 || call.protocol === 'timer') continue
      const label = formatCall(call)
      increment(this.callCounts, label)
      if (call.outcome === 'empty' && isRead(call)) increment(this.emptyReplyCounts, label)
    }
  }

  /** Prints the line if it is due. */
  show(processCount = 1): void {
    this.log((elapsedMs) => this.describe(processCount, elapsedMs))
  }

  private describe(processCount: number, elapsedMs: number): string {
    const { previous, forecast } = this
    const runsDone = forecast.countRunsDone()
    const left = forecast.estimateWorkLeft()
    this.previous = { runsDone, elapsedMs }
    // Only the latest runs count, because the first ones are slow and have no jobs.
    const msPerRun = (elapsedMs - previous.elapsedMs) / Math.max(1, runsDone - previous.runsDone)
    const runs =
      'runs' in left
        ? `${formatCount(runsDone)} of about ${pluralize(runsDone + left.runs, 'run')}`
        : pluralize(runsDone, 'run')
    const processes = processCount > 1 ? ` in ${processCount} processes` : ''
    const timeLeft = formatDuration('runs' in left ? left.runs * msPerRun : left.ms)
    return `simulating '${this.title}': ${runs}${processes}, ${timeLeft} left${this.describeCalls()}`
  }

  private describeCalls(): string {
    const [mostFrequent] = sortBy(this.callCounts, ([, count]) => -count)
    if (mostFrequent === undefined) return ''
    const [label, count] = mostFrequent
    const percent = Math.floor((100 * count) / sum([...this.callCounts.values()]))
    if (percent === 0) return ''
    const isIdle = (this.emptyReplyCounts.get(label) ?? 0) > count / 2
    return `; ${percent}% of the calls are ${label}${isIdle ? ', which mostly finds nothing' : ''}`
  }
}

function formatDuration(ms: number): string {
  const seconds = Math.ceil(ms / 1_000)
  return seconds <= secondsMax ? `${seconds} s` : `${formatCount(Math.round(seconds / 60))} min`
}
