import type { Reductions, Scenario, VerifyBounds } from 'lightcone'
import { sharedMemory } from '../../../../src/platform/runner/verify/shard-link.ts'
import type {
  LevelCoordinator,
  SavedLevels,
} from '../../../../src/search/verify/shards/level-coordinator.ts'
import type { Coordination, ShardReply } from '../../../../src/search/verify/shards/protocol.ts'
import type { SearchSnapshot } from '../../../../src/search/verify/shards/search-snapshot.ts'
import type { Shard } from '../../../../src/search/verify/shards/shard.ts'
import { createShardedSearch, type ShardedSearch } from '../../../../src/search/verify/verify.ts'

/**
 * Runs several shards in one thread. They exchange copies of plain data, and rotate which one goes
 * first.
 */
export class Shards {
  readonly levels: LevelCoordinator
  private rounds = 0
  private readonly searches: readonly ShardedSearch[]

  constructor(
    count: number,
    scenario: Scenario,
    bounds: VerifyBounds,
    reductions: Reductions,
    parts: readonly SearchSnapshot[],
    saved?: SavedLevels,
    mutate?: (shard: Shard) => void,
  ) {
    this.searches = Array.from({ length: count }, () =>
      createShardedSearch(scenario, { bounds, reductions }),
    )
    for (const { shard } of this.searches) mutate?.(shard)
    this.levels = this.searches[0]!.levels
    const { shard } = this.searches[0]!
    if (saved === undefined) shard.begin()
    else this.levels.restore(saved, parts)
    if (count > 1 && shard.isShareable)
      for (const request of this.levels.createJoinRequests(count - 1, sharedMemory))
        this.searches[request.index]!.shard.join(structuredClone(request), sharedMemory)
  }

  run<Result>(routine: Coordination<Result>, onRound?: () => void): Result {
    let next = routine.next()
    while (!next.done) {
      onRound?.()
      const commands = [...next.value.entries()]
      commands.push(...commands.splice(0, this.rounds++ % commands.length))
      const replies: ShardReply[] = []
      for (const [index, command] of commands)
        replies[index] = structuredClone(
          this.searches[index]!.shard.execute(structuredClone(command)),
        )
      next = routine.next(replies)
    }
    return next.value
  }

  /** The number of states that each shard inserted. */
  get sizes(): readonly number[] {
    return this.searches.map(({ shard }) => shard.visited.size)
  }

  conclude() {
    return this.searches[0]!.conclude()
  }
}

/** Runs a search with `count` in-process shards. */
export function verifyWithShards(
  count: number,
  scenario: Scenario,
  bounds: VerifyBounds = {},
  reductions: Reductions = {},
) {
  const shards = new Shards(count, scenario, bounds, reductions, [])
  shards.levels.statesPerRound = 4
  shards.run(shards.levels.rounds())
  return shards.conclude()
}
