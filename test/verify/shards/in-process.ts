import type { Reductions, Scenario, VerifyBounds } from 'lightcone'
import { sharedMemory } from '../../../src/runner/verify/shared-memory.ts'
import type { Course, Reply } from '../../../src/verify/shards/exchange.ts'
import type { Levels, SavedLevels } from '../../../src/verify/shards/levels.ts'
import type { ShardPart } from '../../../src/verify/shards/shard-part.ts'
import { type ShardedSearch, searchOf } from '../../../src/verify/verify.ts'

/** So many shards, which exchange copies of plain data, and take turns at being the fastest. */
export class Shards {
  readonly levels: Levels
  private rounds = 0
  private readonly searches: readonly ShardedSearch[]

  constructor(
    count: number,
    scenario: Scenario,
    bounds: VerifyBounds,
    reductions: Reductions,
    parts: readonly ShardPart[],
    saved?: SavedLevels,
  ) {
    this.searches = Array.from({ length: count }, () => searchOf(scenario, { bounds, reductions }))
    this.levels = this.searches[0]!.levels
    const { shard } = this.searches[0]!
    if (saved === undefined) shard.begin()
    else this.levels.restore(saved, parts)
    if (count > 1 && shard.isShareable)
      for (const invitation of this.levels.invite(count - 1, sharedMemory))
        this.searches[invitation.index]!.shard.join(structuredClone(invitation), sharedMemory)
  }

  follow<Result>(course: Course<Result>, onRound?: () => void): Result {
    let next = course.next()
    while (!next.done) {
      onRound?.()
      const commands = [...next.value.entries()]
      commands.push(...commands.splice(0, this.rounds++ % commands.length))
      const replies: Reply[] = []
      for (const [index, command] of commands)
        replies[index] = structuredClone(this.searches[index]!.shard.obey(structuredClone(command)))
      next = course.next(replies)
    }
    return next.value
  }

  /** How many states each was the first to find. */
  get sizes(): readonly number[] {
    return this.searches.map(({ shard }) => shard.visited.size)
  }

  conclude() {
    return this.searches[0]!.conclude()
  }
}

/** Searches with `count` shards in this thread, which talk to each other as threads do. */
export function verifyIn(
  count: number,
  scenario: Scenario,
  bounds: VerifyBounds = {},
  reductions: Reductions = {},
) {
  const shards = new Shards(count, scenario, bounds, reductions, [])
  shards.levels.pace = 4
  shards.follow(shards.levels.rounds())
  return shards.conclude()
}
