import { noticeSettings } from '../../../platform/progress/slow-run-notice.ts'
import { readRealTimeMs } from '../running-test.ts'
import type { PausingSequence } from '../scheduling/time-slices.ts'
import type { EarlyRuns } from './early-runs.ts'
import { exchangeIntervalMs, type JobChannel, noticeDescriptor } from './job-messages.ts'
import { encodeOutcome } from './run-outcome.ts'

/** What `simulated` does in a job: it executes the runs that the first process requests. */
export function* serveRuns(channel: JobChannel, runs: EarlyRuns): PausingSequence<never> {
  noticeSettings.descriptor = noticeDescriptor
  for (;;) {
    yield channel.waitForRequest
    const outcomes: Uint8Array[] = []
    const endsAt = readRealTimeMs() + exchangeIntervalMs
    while (channel.requests.length > 0 && readRealTimeMs() < endsAt) {
      const request = channel.requests[0]!
      if (request.type === 'run') outcomes.push(encodeOutcome(runs.execute(request.planned)))
      else channel.send({ type: 'checked', outcome: encodeOutcome(runs.repeat(request.plan)) })
      // Only now, because a repetition may make the test start again.
      channel.requests.shift()
    }
    if (outcomes.length > 0) channel.send({ type: 'outcomes', outcomes })
  }
}
