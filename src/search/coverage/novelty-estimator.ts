import { increment } from '../../simulator/data/collections.ts'
import type { RunCoverage } from './run-coverage.ts'

/**
 * Estimates the probability that another run reaches a new abstract state (a coarse summary of the
 * nodes' states). The Good-Turing estimate is the fraction of runs that reached a state no other
 * run has (Good, "The population frequencies of species and the estimation of population
 * parameters", 1953; for testing: Böhme, "STADS: Software testing as species discovery", TOSEM
 * 2018). It assumes identically distributed seeds.
 */
export class NoveltyEstimator {
  runs = 0
  /** For each state, the only run that has reached it; −1 if several have. */
  private readonly soleRunByState = new Map<number, number>()
  /** For each run, the number of states that only it has reached. Zero counts are omitted. */
  private readonly uniqueCountByRun = new Map<number, number>()

  /** Adds a run. `situations` are the hashes of the abstract states that it reached. */
  add({ number, situations }: RunCoverage): void {
    this.runs++
    let uniqueCount = 0
    for (const state of situations) {
      const soleRun = this.soleRunByState.get(state)
      if (soleRun === undefined) {
        uniqueCount++
        this.soleRunByState.set(state, number)
      } else if (soleRun !== -1) {
        this.soleRunByState.set(state, -1)
        if (increment(this.uniqueCountByRun, soleRun, -1) === 0)
          this.uniqueCountByRun.delete(soleRun)
      }
    }
    if (uniqueCount > 0) this.uniqueCountByRun.set(number, uniqueCount)
  }

  /** Number of distinct abstract states reached. */
  get stateCount(): number {
    return this.soleRunByState.size
  }

  /** The probability that the next run reaches a new state. Laplace smoothing keeps it above 0. */
  get nextRunProbability(): number {
    return (this.uniqueCountByRun.size + 1) / (this.runs + 2)
  }

  /** An upper bound on the probability that any of the next `count` runs reaches a new state. */
  probabilityWithin(count: number): number {
    let noneProbability = 1
    for (let run = 0; run < count; run++) noneProbability *= 1 - this.nextRunProbability
    return 1 - noneProbability
  }
}
