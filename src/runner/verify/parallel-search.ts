import { setImmediate } from 'node:timers/promises'
import { activities, during } from '../../kernel/activity.ts'
import type { Scenario } from '../../simulation/scenario.ts'
import type { VerifyProgress } from '../../verify/progress.ts'
import type { Course } from '../../verify/shards/exchange.ts'
import type { SavedLevels } from '../../verify/shards/levels.ts'
import type { ShardPart } from '../../verify/shards/shard-part.ts'
import type { Verification } from '../../verify/verification.ts'
import { type ShardedSearch, searchOf } from '../../verify/verify.ts'
import type { VerifyOptions } from '../../verify/verify-options.ts'
import { isSharingFaster } from './parallelism-policy.ts'
import type { ShardLink } from './shard-link.ts'
import { sharedMemory } from './shared-memory.ts'

/** All that a search has come to; it can go on from there in any number of threads. */
export interface SearchState {
  readonly levels: SavedLevels
  readonly parts: readonly ShardPart[]
}

export interface ShardedOptions extends Pick<VerifyOptions, 'seed' | 'bounds' | 'reductions'> {
  readonly vitals: Int32Array
  /** Lines to threads that can share the search, and what starts them. */
  readonly links: readonly ShardLink[]
  readonly startOthers: () => void
  /** Whether it is shared even if that is slower, as somebody asked for these threads. */
  readonly mustShare: boolean
  /** Where it goes on; `null` for the beginning. */
  readonly from: SearchState | null
  /** Told now and then what it has come to, and when a bound has run out; `null` if that is not to be kept. */
  readonly save: ((state: SearchState) => void) | null
  readonly progress: (progress: VerifyProgress) => void
  readonly stop: () => 'time' | 'stopped' | null
}

/** How long a round should take, ms of real time: so long that waiting for each other costs little, and no longer. */
const roundLeast = 50
const roundMost = 200
const paceMost = 1 << 16

/** How often a search is saved, ms of real time. */
const savingPace = 60_000

/** A search in breadth that begins in this thread, and is shared with others once it is large. */
export class ShardedVerify {
  private readonly options: ShardedOptions
  private readonly search: ShardedSearch
  /** The other threads that take part. */
  private others: readonly ShardLink[] = []
  private haveBeenCalled = false
  private begunAt = Date.now()
  private savedAt = Date.now()

  constructor(scenario: Scenario, options: ShardedOptions) {
    this.options = options
    this.search = searchOf(scenario, options)
  }

  async run(): Promise<Verification> {
    await this.begin()
    while (!(await this.goOn())) {
      if (this.isToBeSaved) await this.save()
      if (this.isToBeShared) this.share()
    }
    const { levels, conclude } = this.search
    const isResumable = levels.exhausted !== null && levels.unsound === null
    if (isResumable && this.options.save !== null) await this.save()
    return conclude()
  }

  private get isToBeSaved(): boolean {
    return this.options.save !== null && Date.now() - this.savedAt > savingPace
  }

  private get isToBeShared(): boolean {
    const { links } = this.options
    return this.haveBeenCalled && this.others.length < links.length && links.every(({ isReady }) => isReady)
  }

  /** Whether it is time to call the others. */
  private get isWorthSharing(): boolean {
    const { links, mustShare, from } = this.options
    const { levels, shard } = this.search
    if (this.haveBeenCalled || links.length === 0 || !shard.isShareable) return false
    const found = levels.states - (from?.levels.states ?? 0)
    return mustShare || isSharingFaster(levels.progress, found, Date.now() - this.begunAt)
  }

  private async begin(): Promise<void> {
    const { from, links } = this.options
    if (from === null) return during(activities.events, () => this.search.shard.begin())
    this.search.levels.restore(from.levels, from.parts)
    this.begunAt = Date.now()
    if (!this.isWorthSharing) return
    this.callOthers()
    await Promise.all(links.map((link) => link.ready()))
    this.share()
  }

  /** Searches until all is over, or it is time for something else. */
  private goOn(): Promise<boolean> {
    const { levels } = this.search
    const { progress, stop, links } = this.options
    let since = Date.now()
    return this.follow(levels.rounds(), async () => {
      const took = Date.now() - since
      since += took
      if (took < roundLeast) levels.pace = Math.min(paceMost, 2 * levels.pace)
      else if (took > roundMost) levels.pace = Math.max(1, Math.floor(levels.pace / 2))
      progress(levels.progress)
      const reason = stop()
      if (reason !== null) levels.stop(reason)
      if (this.isWorthSharing) this.callOthers()
      // Lets in what they say.
      if (this.haveBeenCalled && this.others.length < links.length) await setImmediate()
      if (this.isToBeShared || this.isToBeSaved) levels.pause()
    })
  }

  private callOthers(): void {
    this.haveBeenCalled = true
    this.options.startOthers()
  }

  private async save(): Promise<void> {
    const { levels } = this.search
    const parts = [await this.follow(levels.part())]
    this.options.save!({ parts, levels: levels.save() })
    this.savedAt = Date.now()
  }

  private share(): void {
    this.others = this.options.links
    const invitations = this.search.levels.invite(this.others.length, sharedMemory)
    for (const [index, other] of this.others.entries()) other.invite(invitations[index]!)
  }

  /** Has all threads do what there is to do. */
  private async follow<Result>(course: Course<Result>, onRound?: () => Promise<void>): Promise<Result> {
    let next = course.next()
    while (!next.done) {
      const [own, ...rest] = next.value
      const theirs = rest.map((command, index) => this.others[index]!.obey(command))
      const reply = during(activities.events, () => this.search.shard.obey(own!))
      const replies = [reply, ...(await Promise.all(theirs))]
      await onRound?.()
      next = course.next(replies)
    }
    return next.value
  }
}
