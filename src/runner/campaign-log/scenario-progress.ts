import { type Batch, firstFailures, verdictOf } from '../../explore/batch.ts'
import { DigestSum } from '../../kernel/trace-hash.ts'
import type { ScenarioOutcome } from '../campaign/campaign.ts'
import type { RangeFindings } from '../campaign/dispatcher.ts'
import { type Generation, generationLength, laterGeneration } from '../campaign/generations.ts'
import { joined, type SeedRange } from '../campaign/seed-range.ts'
import type { Trouble } from '../workers/run-worker.ts'
import { Coverage } from './coverage-sketch.ts'
import { allSeeds, type Entry, type NotedFailure } from './log-file.ts'

/** What all entries of a scenario in one run have in common. */
type Heading = Pick<Entry, 'run' | 'scenario' | 'code' | 'engine' | 'strategy' | 'until'>

/** How many seeds a scenario has at its first turn: few, so that a short run comes to all scenarios. */
export const firstTurn = 100

/** Troubles, as the properties that they are noted as. */
const asProperty: Readonly<Record<Trouble['type'], string>> = {
  stuck: 'every run comes to its end',
  difference: 'a seed always goes the same way',
}

/** A scenario's account in the ledger: which seeds come next, and what is still to be written. */
export class Account {
  private readonly heading: Heading
  private readonly reached: Coverage
  nextSeed: number
  private length = firstTurn
  private unwritten = nothingYet()

  /** @param before the scenario's entries so far, of whichever code: new code gets new seeds, too */
  constructor(heading: Heading, before: readonly Entry[]) {
    this.heading = heading
    this.reached = new Coverage(before)
    this.nextSeed = (joined(before.flatMap(({ seeds }) => seeds)).at(-1)?.last ?? 0) + 1
  }

  nextGeneration(): Generation {
    const first = this.nextSeed
    this.nextSeed += this.length
    this.length = Math.min(generationLength, 2 * this.length)
    return laterGeneration({ first, last: this.nextSeed - 1 })
  }

  /** @param batch what counts of these seeds and their games */
  add({ done, discoveries }: RangeFindings, batch: Batch, trouble: Trouble | null): void {
    const { unwritten, reached } = this
    unwritten.seeds.push(...done)
    unwritten.hash.merge(batch.hash)
    for (const figure of ['games', 'events', 'failed'] as const) unwritten[figure] += batch[figure]
    for (const { property, seed } of firstFailures(batch)) {
      const count =
        batch.properties[property]?.violated ??
        batch.failures.filter((one) => one.property === property).length
      const before = unwritten.failures.get(property) ?? { property, seed, count: 0 }
      unwritten.failures.set(property, { ...before, count: before.count + count })
    }
    if (trouble !== null) {
      const property = asProperty[trouble.type]
      const seed = `${trouble.type === 'stuck' && trouble.areGames ? 'game ' : ''}${trouble.seed}`
      unwritten.failures.set(property, { property, seed, count: 1 })
      unwritten.failed++
    }
    for (const { situations } of discoveries) unwritten.situations.push(...reached.add(situations))
  }

  /** Adds what no single run shows: distributions, and what some seed had to violate or to reach. */
  addVerdict({ scenario, batch, complete }: ScenarioOutcome): void {
    if (!complete) return
    const { violated, judgements, notShown, notReached } = verdictOf(scenario, batch)
    const broken = [
      ...violated.filter((name) => name in judgements),
      ...notShown.map((name) => `some seed violates ${name}`),
      ...notReached.map((name) => `some seed reaches ${name}`),
    ]
    for (const property of broken)
      this.unwritten.failures.set(property, { property, seed: allSeeds, count: 0 })
  }

  /** The entry of what was added since the last; `null` if nothing was. */
  close(at: string): Entry | null {
    const { seeds, hash, failures, situations, ...counts } = this.unwritten
    if (seeds.length + failures.size === 0) return null
    this.unwritten = nothingYet()
    return {
      at,
      ...this.heading,
      seeds: joined(seeds),
      ...counts,
      hash: hash.digest(),
      failures: [...failures.values()],
      situations,
    }
  }
}

function nothingYet() {
  const failures = new Map<string, NotedFailure>()
  return {
    seeds: [] as SeedRange[],
    games: 0,
    events: 0,
    failed: 0,
    hash: new DigestSum(),
    failures,
    situations: [] as number[],
  }
}
