import { type Batch, firstFailures } from '../../../search/campaign/batch.ts'
import { decideCampaign, type ReasonType } from '../../../search/campaign/verdict.ts'
import type { SearchPosition } from '../../../search/systematic/systematic-search.ts'
import { DigestSum } from '../../../simulator/kernel/trace-hash.ts'
import { identifyFailure } from '../../../simulator/simulation/properties/failure-identity.ts'
import {
  countSeeds,
  createLaterGeneration,
  type Generation,
  mergeRanges,
  SEEDS_PER_GENERATION,
  type SeedRange,
} from '../campaign/generations.ts'
import type { GenerationResult, ScenarioOutcome } from '../campaign/parallel-campaign.ts'
import { getSeedLabel, type RunError } from '../workers/run-worker.ts'
import { CoverageSketch } from './coverage-sketch.ts'
import {
  ALL_SEEDS,
  type FaultQueuePosition,
  type LogEntry,
  type LoggedFailure,
} from './log-file.ts'

/** The fields shared by all of a scenario's entries in one run. */
type EntryHeader = Pick<LogEntry, 'run' | 'scenario' | 'code' | 'engine' | 'strategy' | 'until'>

/**
 * The number of seeds in the first generation (a range of seeds, followed by guided
 * runs). Kept small so that even a short run reaches every scenario.
 */
export const FIRST_GENERATION_SIZE = 100

/** A task that is still running when the time is up is lost, and the seeds need time too. */
const SYSTEMATIC_TIME_SHARE = 0.75

/**
 * The pseudo-properties under which a hang (`stuck`) and nondeterminism (`difference`) are logged.
 */
const RUN_ERROR_PROPERTIES: Readonly<Record<RunError['type'], string>> = {
  stuck: 'every run comes to its end',
  difference: 'a seed always goes the same way',
}

/**
 * Tracks one scenario in the log that `run --for` keeps across invocations: its next seeds and
 * faults, and the results not yet written.
 */
export class ScenarioLog {
  private readonly header: EntryHeader
  private generationSize = FIRST_GENERATION_SIZE
  private pending = createPendingEntry()
  private readonly coverage: CoverageSketch
  /** `undefined` while a generation has the systematic runs, and after their end. */
  private searchPosition: SearchPosition | undefined
  private faultQueue: FaultQueuePosition | undefined
  nextSeed: number

  constructor(
    header: EntryHeader,
    /** The scenario's entries for all code versions, so changed code also gets new seeds. */
    previousEntries: readonly LogEntry[],
  ) {
    this.header = header
    this.coverage = new CoverageSketch(previousEntries)
    this.nextSeed =
      (mergeRanges(previousEntries.flatMap(({ seeds }) => seeds)).at(-1)?.last ?? 0) + 1
    // Other code or settings give another queue.
    this.faultQueue = previousEntries.findLast((entry) =>
      (['code', 'engine', 'strategy', 'until'] as const).every((key) => entry[key] === header[key]),
    )?.faultQueue
    const { number = this.nextSeed, tried = 0 } = this.faultQueue ?? {}
    this.searchPosition = { number, postponed: tried }
  }

  /** @param timeLeftMs This scenario's share of the remaining wall-clock time. */
  nextGeneration(timeLeftMs: number): Generation {
    const first = this.nextSeed
    const isFirst = this.generationSize === FIRST_GENERATION_SIZE
    this.nextSeed += this.generationSize
    this.generationSize = Math.min(SEEDS_PER_GENERATION, 2 * this.generationSize)
    const generation = createLaterGeneration({ first, last: this.nextSeed - 1 })
    const systematic = this.searchPosition && {
      budget: countSeeds(generation.seeds),
      timeLimitMs: SYSTEMATIC_TIME_SHARE * timeLeftMs,
      resumeFrom: this.searchPosition,
    }
    this.searchPosition = undefined
    return { ...generation, isFirst, systematic }
  }

  /**
   * Adds a generation's results. `done` holds the seed ranges that ran, and `discoveries` the
   * coverage points (`situations`) of each sampled run.
   * @param batch the counted results of these seeds and their guided runs
   */
  add({ seeds, systematic }: GenerationResult, batch: Batch, runError: RunError | null): void {
    const { done, discoveries } = seeds
    // A fault that fails stays next in the queue, so that the next run reports it too.
    if (batch.callCoverage && systematic?.batch.failed === 0)
      this.advanceSearch(systematic.searchPosition)
    // After a failure, only seeds count.
    if (batch.failed > 0) this.searchPosition = undefined
    this.pending.seeds.push(...done)
    this.pending.hash.merge(batch.hash)
    for (const counter of ['guidedRuns', 'events', 'failed'] as const)
      this.pending[counter] += batch[counter]
    for (const failure of firstFailures(batch)) {
      const { property, origin, seed } = failure
      const identity = identifyFailure(failure)
      // A batch counts violations by property. Thrown errors are counted among its first failures.
      const count =
        (origin === undefined ? batch.properties[property]?.violated : undefined) ??
        batch.failures.filter((other) => identifyFailure(other) === identity).length
      const first = { property, ...(origin !== undefined && { origin }), seed, count: 0 }
      const previous = this.pending.failures.get(identity) ?? first
      this.pending.failures.set(identity, { ...previous, count: previous.count + count })
    }
    if (runError !== null) {
      const property = RUN_ERROR_PROPERTIES[runError.type]
      const seed = `${getSeedLabel(runError)}`
      this.pending.failures.set(property, { property, seed, count: 1 })
      this.pending.failed++
    }
    for (const { situations } of discoveries)
      this.pending.situations.push(...this.coverage.add(situations))
  }

  private advanceSearch(position: SearchPosition | undefined): void {
    this.searchPosition = position
    this.faultQueue = position?.state?.hasSingles
      ? { number: position.number, tried: position.state.queue.singlesTaken }
      : undefined
    this.pending.hasSearched = true
  }

  /**
   * Adds failures that span all seeds: statistical properties, missing expected violations and
   * unreached `sometimes` properties.
   */
  addVerdict({ scenario, batch, complete }: ScenarioOutcome): void {
    if (!complete) return
    const { reasons } = decideCampaign(scenario, batch)
    const listNames = (type: ReasonType) =>
      reasons.find((reason) => reason.type === type)?.names ?? []
    const failedProperties = [
      ...listNames('outside-bound'),
      ...listNames('not-shown').map((name) => `some seed violates ${name}`),
      ...listNames('not-reached').map((name) => `some seed reaches ${name}`),
    ]
    for (const property of failedProperties)
      this.pending.failures.set(property, { property, seed: ALL_SEEDS, count: 0 })
  }

  /** Returns the results added since the last flush as an entry, or `null` if there are none. */
  flush(at: string): LogEntry | null {
    const { seeds, hash, failures, situations, hasSearched, ...counts } = this.pending
    if (seeds.length + failures.size === 0 && !hasSearched) return null
    this.pending = createPendingEntry()
    return {
      at,
      ...this.header,
      seeds: mergeRanges(seeds),
      ...counts,
      hash: hash.digest(),
      failures: [...failures.values()],
      situations,
      ...(this.faultQueue && { faultQueue: this.faultQueue }),
    }
  }
}

function createPendingEntry() {
  const failures = new Map<string, LoggedFailure>()
  return {
    seeds: [] as SeedRange[],
    guidedRuns: 0,
    events: 0,
    failed: 0,
    hash: new DigestSum(),
    failures,
    situations: [] as number[],
    hasSearched: false,
  }
}
