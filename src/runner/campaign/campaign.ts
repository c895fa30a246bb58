import { setMaxListeners } from 'node:events'
import { gamesToPlay } from '../../explore/adversary/games-to-play.ts'
import { type Batch, emptyBatch, type Failure, firstFailures, merged } from '../../explore/batch.ts'
import { Novelty } from '../../explore/search/novelty.ts'
import type { StrategyName } from '../../explore/search/strategy-names.ts'
import type { Micros } from '../../kernel/time.ts'
import type { ScenarioFile } from '../loader/scenario-files.ts'
import type { LoadedScenario } from '../loader/scenario-loader.ts'
import { inThread } from '../threads/thread-task.ts'
import type { DifferenceTask } from '../workers/determinism-worker.ts'
import type { Trouble } from '../workers/run-worker.ts'
import { type Dispatcher, inSequence, type RangeFindings } from './dispatcher.ts'
import type { Generation } from './generations.ts'
import type { SeedRange } from './seed-range.ts'

export interface CampaignOptions {
  readonly strategy: StrategyName
  /** Stop once a further seed reaches something new with no more than this probability; `null` for never. */
  readonly untilQuiet: number | null
  /** Of one in so many seeds it is watched which situations they reach; of none unless told. */
  readonly watchEvery?: number
  readonly until?: Micros
  readonly checkDeterminism: boolean
  /** How long a worker may go without a sign of life, ms of real time. */
  readonly stall: number
  /** Stops the run; what is done is reported. */
  readonly signal: AbortSignal
  /** Told of each task as soon as it is done, in any order. */
  readonly progress: (more: Batch, file: ScenarioFile) => void
  /** Told of the first failure of each property, once it is sure to be the first. */
  readonly onFailure?: (failure: Failure, loaded: LoadedScenario) => void
}

/** Why the run of a seed is no result, in a sentence. */
export interface ToldTrouble {
  readonly type: Trouble['type']
  /** A number, or `game 3`. */
  readonly seed: number | string
  readonly sentence: string
}

/** What came of one scenario. */
export interface ScenarioOutcome extends LoadedScenario {
  readonly batch: Batch
  /** Of the first seed that has any; the scenario's later seeds do not count then. */
  readonly trouble: ToldTrouble | null
  /** False when it was stopped before all seeds were run, or it was quiet. */
  readonly complete: boolean
  /** How much that is new further seeds would reach, where that was asked. */
  readonly novelty: Novelty | null
}

/** What came of a generation; plain data. */
export interface Harvest {
  readonly seeds: RangeFindings
  /** `null` where no adversary was asked to play. */
  readonly games: RangeFindings | null
}

/**
 * One scenario over many seeds. Its generations may be run anywhere and in any order. They are added in their own, and
 * only then is it decided what of them counts: so the outcome does not tell how they were divided.
 */
export class Campaign {
  readonly loaded: LoadedScenario
  /** How many seeds were added. */
  seeds = 0
  private readonly dispatcher: Dispatcher
  private readonly options: CampaignOptions
  private readonly over = new AbortController()
  private readonly signal: AbortSignal
  private readonly novelty: Novelty | null
  /** Ever smaller ones: what is measured is kept by seed, and to add each to one sum would take quadratic time. */
  private readonly sums: Batch[] = []
  private readonly violated = new Set<string>()
  trouble: Trouble | null = null
  private isQuiet = false

  constructor(loaded: LoadedScenario, dispatcher: Dispatcher, options: CampaignOptions) {
    this.loaded = loaded
    this.dispatcher = dispatcher
    this.options = options
    this.novelty = options.untilQuiet === null ? null : new Novelty()
    this.signal = AbortSignal.any([options.signal, this.over.signal])
    setMaxListeners(0, this.signal)
  }

  /** Whether further generations would not count. */
  get isOver(): boolean {
    return this.over.signal.aborted
  }

  /** The seeds of a generation, and then its games. */
  async run(generation: Generation): Promise<Harvest> {
    const seeds = await this.runRange(generation.seeds)
    return { seeds, games: await this.play(generation, seeds) }
  }

  runRange(seeds: SeedRange, areGames = false): Promise<RangeFindings> {
    const { file, scenario } = this.loaded
    const { until, checkDeterminism, stall, progress, watchEvery = 0 } = this.options
    const order = {
      ...{ file, seeds, areGames, checkDeterminism, stall, nodes: Object.keys(scenario.nodes) },
      watchEvery: this.novelty === null ? watchEvery : 1,
      ...(until !== undefined && { until }),
    }
    return this.dispatcher.run(scenario, order, this.signal, (more) => progress(more, file))
  }

  /** The games that the seeds of a generation have earned, until one is won. */
  async play({ firstGame }: Generation, seeds: RangeFindings): Promise<RangeFindings | null> {
    if (firstGame === null || this.options.strategy !== 'adversary') return null
    const { scenario } = this.loaded
    const stands = ({ batch, trouble }: RangeFindings) => batch.failed === 0 && trouble === null
    let played = inSequence(scenario, [])
    while (stands(seeds) && stands(played) && this.violated.size === 0 && !this.signal.aborted) {
      const { games, eventsOfGames } = played.batch
      const count = gamesToPlay(scenario, { ...seeds.batch, games, eventsOfGames })
      if (count === 0) break
      const first = firstGame + games
      played = inSequence(scenario, [played, await this.runRange({ first, last: first + count - 1 }, true)])
    }
    return played
  }

  /** Adds the next generation, and returns what of it counts: no games once something has failed. */
  add({ seeds, games }: Harvest): Batch {
    const { novelty, sums, options } = this
    for (const discovery of seeds.discoveries) novelty?.add(discovery)
    const isWhole = seeds.trouble === null && !this.signal.aborted
    this.isQuiet = isWhole && novelty !== null && novelty.ofNext <= options.untilQuiet!
    const counted = games === null || this.isQuiet || this.violated.size > 0 ? [seeds] : [seeds, games]
    const { batch, trouble } = inSequence(this.loaded.scenario, counted)
    this.trouble = trouble
    this.seeds += batch.seeds
    sums.push(batch)
    while (sums.length > 1 && 2 * sums.at(-1)!.seeds >= sums.at(-2)!.seeds)
      sums.push(merged(...sums.splice(-2)))
    for (const failure of firstFailures(batch)) {
      if (!this.violated.has(failure.property)) options.onFailure?.(failure, this.loaded)
      this.violated.add(failure.property)
    }
    if (this.isQuiet || trouble !== null) this.over.abort()
    return batch
  }

  /** @param wanted with how many seeds it is complete */
  async outcome(wanted: number): Promise<ScenarioOutcome> {
    const { loaded, novelty, trouble } = this
    return {
      ...loaded,
      batch: merged(emptyBatch(loaded.scenario), ...this.sums),
      trouble: trouble === null ? null : await toldTrouble(trouble, loaded, this.options.stall),
      complete: this.isQuiet || this.seeds >= wanted,
      novelty,
    }
  }
}

async function toldTrouble(
  trouble: Trouble,
  { file, scenario }: LoadedScenario,
  stall: number,
): Promise<ToldTrouble> {
  if (trouble.type === 'stuck') {
    const { type, seed, areGames, sentence } = trouble
    return { type, seed: areGames ? `game ${seed}` : seed, sentence }
  }
  const { type, seed, plan } = trouble
  const sentence = await inThread<DifferenceTask, never, string>(
    'determinism-worker',
    { file, plan },
    { stall, nodes: Object.keys(scenario.nodes) },
  )
  return { type, seed, sentence }
}
