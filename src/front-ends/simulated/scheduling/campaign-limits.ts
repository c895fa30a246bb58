// Applies the options `seeds`, `for` and `shard` to the stages of an inline test.

import type { SearchOptions } from '../../../platform/corpus/token.ts'
import type { RunSequence } from '../../../search/runs/run-sequence.ts'
import {
  countInShard,
  getDealtPosition,
  parseShard,
  type Shard,
} from '../../../search/runs/shard.ts'
import type { SystematicLimits } from '../../../search/systematic/systematic-search.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type Micros, ms, parseTime } from '../../../simulator/kernel/time.ts'
import { readRealTimeMs } from '../running-test.ts'
import type { SimulatedOptions } from '../simulated-options.ts'

/** The fractions of a time limit by which these stages end. Jitter and guided runs get the rest. */
const stageEnds = { systematic: 0.75, seeds: 0.9 }

/** Keeps the numbers of different shards' jitter and guided runs apart. */
const runsPerShard = 1_000_000

/** A test with a time limit keeps only this many runs, which bounds its memory. */
const timedRunsKept = 1_000

export class CampaignLimits {
  readonly firstSeed: number
  /** Of all shards together, without a time limit. */
  readonly seedCount: number
  private readonly shard: Shard
  private readonly duration: Micros | undefined
  private readonly startedAtMs: number
  private readonly readClockMs: () => number

  /** @throws UsageError if an environment variable is invalid. */
  constructor(
    options: Pick<SimulatedOptions, 'seeds' | 'for' | 'shard'>,
    environment: Readonly<Record<string, string | undefined>>,
    readClockMs = readRealTimeMs,
  ) {
    const { seeds = 100 } = options
    const [first, last] = typeof seeds === 'number' ? [1, seeds] : seeds
    this.firstSeed = first
    this.seedCount = last - first + 1
    this.shard = parseShard(
      options.shard ?? (environment.LIGHTCONE_SHARD || '1/1'),
      'LIGHTCONE_SHARD',
    )
    this.duration = options.for ?? parseDuration(environment.LIGHTCONE_FOR)
    this.readClockMs = readClockMs
    this.startedAtMs = readClockMs()
  }

  get isTimed(): boolean {
    return this.duration !== undefined
  }

  get keptRunsMax(): number {
    return this.isTimed ? timedRunsKept : Infinity
  }

  get isSharded(): boolean {
    return this.shard.count > 1
  }

  get firstSearchedRun(): number {
    return this.firstSeed + (this.shard.index - 1) * runsPerShard
  }

  get systematic(): SystematicLimits {
    const isOutOfTime = (share = 1) => this.hasSpent(share * stageEnds.systematic)
    return { shard: this.shard, ...(this.isTimed && { isOutOfTime, ignoresBudget: true }) }
  }

  /** The limits as options, including those that the environment has set. */
  get options(): SearchOptions {
    const { firstSeed, seedCount, shard, duration } = this
    return {
      seeds: [firstSeed, firstSeed + seedCount - 1],
      ...(this.isSharded && { shard: `${shard.index}/${shard.count}` }),
      ...(duration !== undefined && { for: duration }),
    }
  }

  /** `Infinity` without a time limit. */
  get timeLeftMs(): number {
    const { duration = Infinity } = this
    return Math.max(0, this.startedAtMs + duration / ms(1) - this.readClockMs())
  }

  *listSeeds(): Generator<number> {
    for (let index = 0; this.countSeedsLeft(index) > 0; index++) yield this.getSeed(index)
  }

  /** There is at least one seed, so that no shard and no time limit passes without a run. */
  countSeedsLeft(doneCount: number): number {
    if (this.isTimed) return doneCount > 0 && this.hasSpent(stageEnds.seeds) ? 0 : Infinity
    return Math.max(1, countInShard(this.seedCount, this.shard)) - doneCount
  }

  /** Returns this shard's seed with an index from 0. */
  getSeed(index: number): number {
    const position = getDealtPosition(index, this.shard)
    return this.firstSeed + (this.isTimed || position < this.seedCount ? position : 0)
  }

  /** Abandons the runs at the time limit. */
  *limit(runs: RunSequence): RunSequence {
    for (const _ of runs) {
      if (this.hasSpent(1)) return
      yield
    }
  }

  private hasSpent(fraction: number): boolean {
    const { duration = Infinity } = this
    return (this.readClockMs() - this.startedAtMs) * ms(1) >= fraction * duration
  }
}

function parseDuration(text: string | undefined): Micros | undefined {
  if (!text) return undefined
  if (/^[1-9]\d*(?:s|m|min|h)$/.test(text)) return parseTime(text)
  throw new UsageError(
    `Expected LIGHTCONE_FOR to be the time for each test, such as 90s, 30m or 8h, got '${text}'.`,
    { code: 'invalid-value' },
  )
}
