import type { LoadedScenario } from '../loader/scenario-loader.ts'
import { Campaign, type CampaignOptions, type Harvest, type ScenarioOutcome } from './campaign.ts'
import { Dispatcher, type Workers } from './dispatcher.ts'
import { type Generation, generationLength, generationsOf } from './generations.ts'
import { countOf, type SeedRange } from './seed-range.ts'

export interface RunOptions extends CampaignOptions {
  readonly workers: Workers
  readonly seeds: SeedRange
}

/** A generation that is to be run, and whose it is. */
export interface Turn {
  readonly campaign: Campaign
  readonly generation: Generation
}

/** After how many seeds it is asked whether to stop, where that is to be asked. */
const generationToWatch = 100

/** Runs scenario after scenario over the seeds. */
export async function* runScenarios(
  scenarios: readonly LoadedScenario[],
  options: RunOptions,
): AsyncGenerator<ScenarioOutcome> {
  const { seeds, signal, untilQuiet } = options
  const dispatcher = new Dispatcher(options.workers)
  function* turns(): Generator<Turn> {
    for (const loaded of scenarios) {
      const campaign = new Campaign(loaded, dispatcher, options)
      for (const generation of generationsOf(
        seeds,
        untilQuiet === null ? generationLength : generationToWatch,
      )) {
        if (campaign.isOver) break
        yield { campaign, generation }
      }
    }
  }
  let unfinished: Campaign | null = null
  for await (const { campaign, generation, harvest } of harvested(turns(), dispatcher, signal)) {
    campaign.add(harvest)
    unfinished = campaign.isOver || generation.seeds.last === seeds.last ? null : campaign
    if (unfinished === null) yield await campaign.outcome(countOf(seeds))
  }
  if (unfinished !== null) yield await unfinished.outcome(countOf(seeds))
}

/** What comes of the turns that still count, in their order; later ones are begun while workers have nothing else to do. */
export async function* harvested(
  turns: Iterator<Turn>,
  dispatcher: Dispatcher,
  signal: AbortSignal,
): AsyncGenerator<Turn & { readonly harvest: Harvest }> {
  const begun: (Turn & { readonly coming: Promise<Harvest> })[] = []
  let areMore = true
  while (areMore || begun.length > 0) {
    const [oldest] = begun
    const mayBegin = areMore && begun.length < dispatcher.workers.ahead
    const harvest =
      oldest && (await Promise.race([oldest.coming, ...(mayBegin ? [dispatcher.hungry()] : [])]))
    if (oldest && harvest) {
      begun.shift()
      if (!oldest.campaign.isOver) yield { ...oldest, harvest }
      continue
    }
    const next = turns.next()
    if (next.done || signal.aborted) areMore = false
    else {
      const coming = next.value.campaign.run(next.value.generation)
      // What it throws is thrown when its turn has come.
      coming.catch(() => undefined)
      begun.push({ ...next.value, coming })
    }
  }
}
