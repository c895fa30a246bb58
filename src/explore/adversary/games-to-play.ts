import type { Scenario } from '../../simulation/scenario.ts'
import type { Run } from '../../simulation/simulation.ts'
import type { Batch } from '../batch.ts'
import { Adversary } from './adversary.ts'
import { isPlayable } from './repertoire.ts'

// What things cost, as processor time and in events of a seed's run: a seed and a game besides their events, and an event
// of a game, which is of the busy beginning of a run, and is looked at.
const costOfSeed = 1_700
const costOfGame = 1_100
const costOfGameEvent = 3

/** Games may cost this part of what the seeds have. */
const share = 0.35

/** How many games are played before it is known what one costs, and how many at most before it is asked again. */
const firstGames = 8
const mostGames = 256

/** What has been run so far. */
type Tally = Pick<Batch, 'seeds' | 'events' | 'games' | 'eventsOfGames'>

/**
 * How many games to play next for the seeds of a scenario that were run. It depends on nothing but events, so that a
 * campaign finds the same on any machine.
 */
export function gamesToPlay(scenario: Scenario, tally: Tally): number {
  if (!isPlayable(scenario)) return 0
  const { seeds, events, games, eventsOfGames } = tally
  const cost = costOfGameEvent * eventsOfGames + costOfGame * games
  const left = share * (events + costOfSeed * seeds) - cost
  if (left <= 0) return 0
  return games === 0 ? firstGames : Math.min(mostGames, Math.floor((left * games) / cost))
}

/** Plays the games that runs have earned, in this thread. */
export class Games {
  private readonly scenario: Scenario
  private readonly tally = { seeds: 0, events: 0, games: 0, eventsOfGames: 0 }
  private adversary: Adversary | null = null

  constructor(scenario: Scenario) {
    this.scenario = scenario
  }

  /** How many events the games had. */
  get events(): number {
    return this.tally.eventsOfGames
  }

  /** Counts a run that violated nothing, as so many seeds. */
  count({ events }: Run, seeds = 1): void {
    this.tally.seeds += seeds
    this.tally.events += seeds * events
  }

  /**
   * Plays what has been earned, until a game is won: its run, or `null`.
   * @param first the number of the first game
   */
  play(first = 1): Run | null {
    const { scenario, tally } = this
    for (let left = gamesToPlay(scenario, tally); left > 0; left = gamesToPlay(scenario, tally)) {
      this.adversary ??= new Adversary(scenario)
      for (; left > 0; left--) {
        const { events, won } = this.adversary.play(first + tally.games)
        tally.games++
        tally.eventsOfGames += events
        if (won !== null) return won
      }
    }
    return null
  }
}
