// Decides which runs of a campaign are checked for shared memory, which about doubles their cost:
// the first, a sample, and the first that takes each path. The choice depends only on the order of
// the seeds and guided runs, not on how they are divided among threads.
//
// Once a checked run shows two nodes that hold one mutable object, every run passes through
// `MutationFilter`, and is checked unless the filter clears it. After the diagnostic
// `shared-object`, all runs are checked.
//
// Some seeds are also compared with their repetitions (see `repeated-runs.ts`): the first, the first
// that duplicates each type of message, and the first in which a handler returns certain fields.

import { hashText } from '../../simulator/kernel/text-hash.ts'
import { skipFirstRunCheck } from '../../simulator/simulation/isolation/isolation-checks.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import type { Run, SimulationOptions } from '../../simulator/simulation/simulation.ts'
import { compareWithRepetitions } from './repeated-runs.ts'

const sampleInterval = 64

/** How many earlier runs are repeated if a shared object first shows late in a campaign. */
const unclearedRunsMax = 128

/** The path of a checked run in which two nodes hold one mutable object. */
const sharingPath = 'shared object'

/**
 * The scenarios that have shown a shared object on this thread. Their runs are filtered at once,
 * which saves repeating them and changes no result.
 */
const sharingScenarios = new WeakSet<Scenario>()

export type CheckOptions = Pick<SimulationOptions, 'messages' | 'sharingReport'>

/** Repeats a run that did not fail. */
export type Repetition = (options: CheckOptions) => Run

/** The paths of a run that did not fail. */
export interface RunPaths {
  /** Its seed, or the number of a guided run. */
  readonly id: string
  readonly isChecked: boolean
  readonly paths: readonly string[]
  /** The method of `CheckedRuns` that a new path calls for, if not `check`. */
  readonly repetition?: 'compare'
}

/** A path is a type of message that was sent, or a crash. */
export function listPaths({ stats }: Run): string[] {
  const paths = Object.keys(stats.messages).map((type) => `message ${type}`)
  return stats.faults.crash ? [...paths, 'crash'] : paths
}

export class CheckedRuns {
  /** The runs that took a new path, in order. */
  readonly firstVisits: RunPaths[] = []
  /** The runs of a part that the filter has cleared. */
  readonly clearedRuns: number[] = []
  private readonly scenario: Scenario
  private readonly paths = new Set<string>()
  private readonly makesRepetitions: boolean
  private firstSeed: string | undefined
  private hasComparedFirstSeed = false
  private includesAll = false
  private readonly uncleared: [id: string, repeat: Repetition][] = []

  /**
   * @param firstSeed Given if the runs are only a part of the campaign that starts at this seed. A
   *   part repeats no run: the whole campaign adds the `firstVisits` of its parts in order.
   */
  constructor(scenario: Scenario, firstSeed?: number) {
    this.scenario = scenario
    this.firstSeed = firstSeed?.toString()
    // Real code sends only copies.
    this.makesRepetitions =
      firstSeed === undefined &&
      Object.values(scenario.nodes).some(({ definition }) => !definition.isReal)
    if (firstSeed !== undefined) skipFirstRunCheck(scenario)
  }

  includesSeed(seed: string): boolean {
    this.firstSeed ??= seed
    const number = /^\d+$/.test(seed) ? Number(seed) : hashText(seed) >>> 0
    return this.includesAll || seed === this.firstSeed || number % sampleInterval === 0
  }

  includesGuidedRun(runNumber: number): boolean {
    return this.includesAll || runNumber % sampleInterval === 0
  }

  get hasSharedObject(): boolean {
    return this.paths.has(sharingPath)
  }

  createOptions(isChecked: boolean): CheckOptions {
    if (isChecked) return { messages: 'checked', sharingReport: {} }
    return sharingScenarios.has(this.scenario) ? { sharingReport: {} } : {}
  }

  /** Adds a run that had these options, and checks it if it took a new path. */
  complete(run: RunPaths, options: CheckOptions, repeat: Repetition): void {
    const { messages, sharingReport } = options
    if (sharingReport?.isShared) this.addSharedObject(run.id)
    if (this.add(run)) this.check(run.id, repeat)
    else if (messages === 'checked' || sharingReport?.isUnmutated) {
      if (!this.makesRepetitions) this.clearedRuns.push(Number(run.id))
    } else if (this.makesRepetitions && this.uncleared.length < unclearedRunsMax)
      this.uncleared.push([run.id, repeat])
  }

  /**
   * Adds the run of a seed that did not fail, and compares it if it is the first, or the first to
   * duplicate some type of message or to take one of `resultPaths`.
   * @param resultPaths Those that `watchPartialResults` reported in the run.
   * @throws UsageError if a repetition differs.
   */
  compareIfFirst(run: Run, resultPaths: ReadonlySet<string>): void {
    const id = run.plan.seed
    const isFirst = id === this.firstSeed && !this.hasComparedFirstSeed
    this.hasComparedFirstSeed ||= isFirst
    const { messages, faults } = run.stats
    if (!isFirst && !faults.duplication && resultPaths.size === 0) return
    const paths = Object.keys(messages)
      .filter((type) => messages[type]!.duplicated > 0)
      .map((type) => `duplicate ${type}`)
      .concat(...resultPaths)
    // Even a part compares the first seed, because only its own thread has seen its first run.
    if (this.add({ id, isChecked: isFirst, paths, repetition: 'compare' }) || isFirst)
      compareWithRepetitions(this.scenario, run)
  }

  /** @throws UsageError if the run differs from a repetition. */
  compare(_id: string, repeat: Repetition): void {
    compareWithRepetitions(this.scenario, repeat({ messages: 'trusted' }))
  }

  /** Includes every further run, and checks the earlier ones. */
  includeAll(): void {
    this.includesAll = this.makesRepetitions
    for (const [id, repeat] of this.uncleared.splice(0)) this.check(id, repeat)
  }

  /** If nodes share an object, repeats the runs that the filter has not cleared. */
  filterUncleared(): void {
    if (!this.hasSharedObject) return
    for (const [id, repeat] of this.uncleared.splice(0)) this.checkIfMutated(id, repeat)
  }

  /** @throws UsageError if nodes share memory in the run. */
  check(id: string, repeat: Repetition): void {
    const options = this.createOptions(true)
    repeat(options)
    if (options.sharingReport!.isShared) this.addSharedObject(id)
  }

  /** Like {@link check}, for a run that the filter may clear. */
  checkIfMutated(id: string, repeat: Repetition): void {
    sharingScenarios.add(this.scenario)
    const options = this.createOptions(false)
    repeat({ ...options, messages: 'trusted' })
    if (!options.sharingReport!.isUnmutated) this.check(id, repeat)
  }

  private addSharedObject(id: string): void {
    sharingScenarios.add(this.scenario)
    this.add({ id, isChecked: true, paths: [sharingPath] })
  }

  /** Returns whether the run must be repeated with the check. */
  add(run: RunPaths): boolean {
    const { size } = this.paths
    for (const path of run.paths) this.paths.add(path)
    if (this.paths.size === size) return false
    this.firstVisits.push(run)
    return this.makesRepetitions && !run.isChecked
  }
}
