// Nodes that keep each other busy may need hours of real time to reach the end of their run. This
// says on stderr what such a run is doing. It ends nothing, because a correct token ring looks the
// same. It only observes, so the run is the same with and without it.

import { formatRoundedTime } from '../../failures/explain/event-text.ts'
import { formatRunName } from '../../search/runs/run-name.ts'
import { formatCount } from '../../simulator/kernel/number-format.ts'
import { isPreparingReport } from '../../simulator/kernel/report-runs.ts'
import type { RunMonitor } from '../../simulator/node/monitoring.ts'
import { withoutDeterminismGuard } from '../../simulator/simulation/determinism-guard.ts'
import type { Simulation } from '../../simulator/simulation/simulation.ts'
import { isDebugging } from '../processes/debugging.ts'
import { EventSample } from './event-sample.ts'
import {
  intervalMaxMs,
  readRealClockMs,
  stderrDescriptor,
  writeToDescriptor,
} from './progress-log.ts'
import { describeSample } from './sample-text.ts'

const firstDelayMs = 5_000
/** While events are quick, ever more of them pass between two reads of the clock, up to this many. */
const eventsPerReadMax = 16
const slowReadMs = 50
/** A sample takes stack traces, which slow the run, so it ends at the first of these limits. */
const sampleMax = { events: 5_000, ms: 1_000 }

const livelockAdvice = 'If they should have stopped by now, it may be a livelock. '
const stopAdvice = 'The run continues; to stop it, end the process.'

/** A job replaces the file descriptor, and the tests both. */
export const noticeSettings = { descriptor: stderrDescriptor, readClockMs: readRealClockMs }

/**
 * A notice comes once a run has lasted twice as long as at the previous notice for its test. So a test
 * whose runs are all slow gets few notices.
 */
let schedule = createSchedule('')

function createSchedule(title: string) {
  return { title, run: firstDelayMs, report: firstDelayMs }
}

export function createSlowRunNotice(simulation: Simulation): RunMonitor {
  return new SlowRunNotice(simulation)
}

class SlowRunNotice implements RunMonitor {
  private readonly simulation: Simulation
  private eventsPerRead = 1
  private eventsUntilRead = 1
  private startedAtMs: number | undefined
  private elapsedMs = 0
  private sample: EventSample | null = null
  private sampleEndMs = 0
  private returnCount = 0
  /** The real time into the run at which an operation has last returned. */
  private returnedAtMs = 0

  constructor(simulation: Simulation) {
    this.simulation = simulation
  }

  afterEvent(): void {
    if (--this.eventsUntilRead > 0) return
    const nowMs = noticeSettings.readClockMs()
    this.startedAtMs ??= nowMs
    const previousMs = this.elapsedMs
    this.elapsedMs = nowMs - this.startedAtMs
    const { returnCount } = this.simulation.components.recorder.history
    if (returnCount > this.returnCount) this.returnedAtMs = this.elapsedMs
    this.returnCount = returnCount
    if (this.elapsedMs >= firstDelayMs) this.advanceNotice()
    const isSlow = this.sample !== null || this.elapsedMs - previousMs > slowReadMs
    this.eventsPerRead = isSlow ? 1 : Math.min(2 * this.eventsPerRead, eventsPerReadMax)
    this.eventsUntilRead = this.eventsPerRead
  }

  resume(): void {
    this.sample?.resume()
  }

  pause(): void {
    this.sample?.pause()
  }

  private advanceNotice(): void {
    const { simulation, sample, elapsedMs } = this
    if (sample !== null) {
      if (sample.eventCount < sampleMax.events && elapsedMs < this.sampleEndMs) return
      sample.pause()
      this.sample = null
      const name = formatRunName(simulation.plan.seed)
      const advice = sample.hasRepeats && !this.hasProgress(sample) ? livelockAdvice : ''
      this.print(name, () => [...describeSample(sample, simulation), advice + stopAdvice])
    } else if (!this.isDue()) return
    else if (isPreparingReport) this.print('a run that only prepares the report', () => [])
    else {
      this.sample = new EventSample(simulation)
      this.sampleEndMs = elapsedMs + sampleMax.ms
      this.sample.resume()
    }
  }

  /** Without recorded operations, any message to a client may be a result. */
  private hasProgress(sample: EventSample): boolean {
    if (this.simulation.components.recorder.history.length === 0) return sample.reachesClient
    return this.returnedAtMs > this.elapsedMs / 2
  }

  private isDue(): boolean {
    const { title } = this.simulation.scenario
    if (schedule.title !== title) schedule = createSchedule(title)
    return this.elapsedMs >= schedule[getPurpose()] && !isDebugging()
  }

  private print(name: string, listDetails: () => string[]): void {
    const { elapsedMs } = this
    const { scenario, now, events } = this.simulation
    schedule[getPurpose()] = elapsedMs + Math.min(elapsedMs, intervalMaxMs)
    const lines = [
      `lightcone: in '${scenario.title}', ${name} is at ${formatRoundedTime(now)} of virtual time, after ${formatCount(events)} events and ${Math.floor(elapsedMs / 1_000)} s of real time.`,
    ]
    try {
      lines.push(...withoutDeterminismGuard(listDetails))
    } catch {
      // The filter reads the nodes' options, whose getters may throw. That must not end the run.
    }
    // A stream would schedule a tick, which the next event of an inline test would run.
    writeToDescriptor(noticeSettings.descriptor, `${lines.join('\n  ')}\n`)
  }
}

function getPurpose(): 'report' | 'run' {
  return isPreparingReport ? 'report' : 'run'
}
