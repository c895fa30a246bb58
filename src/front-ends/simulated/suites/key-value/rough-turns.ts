// Decides which episode each rough run of the key-value suite has. A run's label names its episode,
// as in `rough run 2 of catch-up`, so a new episode changes the run of no other label.

import { UsageError } from '../../../../simulator/kernel/errors.ts'
import {
  formatRoughSeed,
  parseRoughNumber,
  parseRoughSeries,
} from '../../../../simulator/simulation/scenario/rough-runs.ts'
import type {
  Parameters,
  RoughSettings,
} from '../../../../simulator/simulation/scenario/scenario.ts'
import {
  changesMembers,
  type EpisodeName,
  episodes,
  isRoughEpisode,
  listEpisodes,
} from './episodes.ts'
import type { Suite } from './settings.ts'

const seedsPerRound = 50

/**
 * The runs in a round besides those that change the members. If some episodes do not apply to a
 * store, those with several runs get their runs.
 */
const storageRunsMin = 21

interface RoughPlan {
  readonly quota: NonNullable<RoughSettings['quota']>
  /** @throws UsageError if the seed is that of a rough run, and names no episode that applies. */
  checkSeed(seed: string | number): void
  /**
   * Returns the parameters that a seed label fixes; `null` if it is not that of a rough run.
   * @param saved Those of a saved plan with this label, which may name no episode.
   */
  selectTurn(seed: string, saved?: Parameters): Parameters | null
}

/** @param sizes The option `servers`. */
export function planRoughRuns(suite: Suite, sizes: readonly number[]): RoughPlan {
  const names = listEpisodes(suite).filter(isRoughEpisode)
  // A store without fsync often overwrites its files in place, which must not hide its other bugs.
  const last = names.filter(
    (name) => episodes[name].needsFiles && suite.tolerates.powerLoss === false,
  )
  const first = names.filter((name) => !last.includes(name))
  const round = [...orderRuns(first, sizes.length, storageRunsMin - last.length), ...last]
  const findEpisode = (name: unknown) => names.find((other) => other === name)
  return {
    quota: {
      runs: round.length,
      seeds: seedsPerRound,
      heldBack: last.length,
      formatSeed: (index, firstNumber) => formatLabel(round, index, firstNumber),
    },
    checkSeed(seed) {
      if (parseRoughNumber(seed) !== null && !findEpisode(parseRoughSeries(seed)))
        throw new UsageError(
          `The seed '${seed}' names no episode that applies to this adapter and its options, as 'rough run 1 of catch-up' does. Check its spelling, the adapter's addServer and removeServer, and the option tolerates.`,
        )
    },
    selectTurn(seed, saved) {
      const number = parseRoughNumber(seed)
      if (number === null) return null
      const faults = findEpisode(parseRoughSeries(seed) ?? saved?.faults) ?? names[0]!
      const servers = sizes.at((number - 1) % sizes.length)!
      return {
        faults,
        // The episodes of the seeds otherwise never meet a store that has compacted its log.
        episodes: faults === 'overwrites' ? 3 : 1,
        ...(episodes[faults].runs === 'each-size' && { servers }),
      }
    },
  }
}

/** The episodes for each size come first. Other changes of the members alternate with the rest. */
function orderRuns(names: EpisodeName[], sizeCount: number, storageRuns: number): EpisodeName[] {
  const sized = names.filter((name) => episodes[name].runs === 'each-size')
  const others = takeTurns(names.filter((name) => !sized.includes(name)))
  const changes = others.filter(changesMembers)
  const storage = others.filter((name) => !changesMembers(name))
  const order = sized.flatMap((name) => Array<EpisodeName>(sizeCount).fill(name))
  const varied = storage.filter((name) => episodes[name].runs !== undefined)
  for (let turn = 0; storage.length < storageRuns; turn++)
    storage.push(varied[turn % varied.length]!)
  for (const name of storage) order.push(name, ...changes.splice(0, 1))
  return [...order, ...changes]
}

/** Lists the runs of episodes, so that each has its first before any has its second. */
function takeTurns(names: EpisodeName[], turn = 0): EpisodeName[] {
  const remaining = names.filter((name) => turn < Number(episodes[name].runs ?? 1))
  return remaining.length === 0 ? [] : [...remaining, ...takeTurns(remaining, turn + 1)]
}

/** Each episode counts its own runs. */
function formatLabel(round: EpisodeName[], index: number, firstNumber: number): string {
  const position = index % round.length
  const name = round[position]
  const countRuns = (runs: EpisodeName[]) => runs.filter((other) => other === name).length
  const earlierRounds = Math.floor(index / round.length)
  const earlierRuns = earlierRounds * countRuns(round) + countRuns(round.slice(0, position))
  return formatRoughSeed(firstNumber + earlierRuns, name)
}
