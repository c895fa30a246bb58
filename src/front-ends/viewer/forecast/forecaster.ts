import { signal } from '@preact/signals'
import type { LiveScenario } from '../../../failures/recording/live-scenario.ts'
import type { ShownRun } from '../model/shown-run.ts'
import {
  type FailureSample,
  sampleFailureProbability,
} from '../model/what-if/failure-probability.ts'
import { createFuturesWorker, type FuturesWorker } from './futures-worker.ts'

/** The estimated failure probability over the course of a run, possibly still incomplete. */
interface Forecast {
  readonly run: ShownRun
  readonly samples: readonly FailureSample[]
  /** `whole` means that the estimation ran to completion. */
  readonly state: 'running' | 'whole' | 'stopped'
  /** The error that stopped the estimation. */
  readonly error?: string
}

/** Samples futures of a failing run (continuations with other seeds) in a worker. */
export class Forecaster {
  /** The most recently requested forecast; `null` before the first. */
  readonly forecast = signal<Forecast | null>(null)
  private worker: FuturesWorker | null = null

  /** Starts estimating. `live` is the runnable scenario. */
  async start(run: ShownRun, live: LiveScenario): Promise<void> {
    this.stop()
    const worker = createFuturesWorker(run.recording.violations[0]!.property)
    this.worker = worker
    let forecast: Forecast = { run, samples: [], state: 'running' }
    const update = (next: Partial<Forecast>) => {
      forecast = { ...forecast, ...next }
      if (this.worker === worker) this.forecast.value = forecast
    }
    update({})
    try {
      for await (const samples of sampleFailureProbability(run, live, worker.checkPlans))
        update({ samples })
      update({ state: 'whole' })
    } catch (error) {
      update({ state: 'stopped', error: (error as Error).message })
    }
    if (this.worker === worker) this.stop()
  }

  stop(): void {
    this.worker?.terminate()
    this.worker = null
    const { value } = this.forecast
    if (value?.state === 'running') this.forecast.value = { ...value, state: 'stopped' }
  }
}
