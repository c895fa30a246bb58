import type { LayoutBatch } from '../audit/audit.ts'
import type { Coordination, ShardAudit, ShardCommand, ShardReply } from './protocol.ts'
import {
  allocatedCountIndex,
  createTable,
  getCapacity,
  rehashPart,
  roundEndedIndex,
  type SharedMemory,
  type VisitedTable,
} from './table.ts'
import type { VisitedSet } from './visited.ts'

/** Smaller batches are faster to expand than to hand over. */
const batchSizeMin = 128

/**
 * Does nothing. `give` and `take` move queued states between shards; `part` requests a copy of a
 * shard's queue, for a checkpoint.
 */
const idleCommand: ShardCommand = {
  rehashInto: null,
  level: null,
  give: null,
  take: null,
  expand: 0,
  allowance: 0,
  part: false,
  audit: null,
}

/**
 * Runs the shards (the threads' parts of a search) in rounds. Between rounds it balances their work
 * and grows the shared table.
 * @param visited the first shard's visited set
 */
export class RoundScheduler {
  private readonly visited: VisitedSet
  private shardCount = 1
  /** The shards' latest replies. */
  private replies: readonly ShardReply[] = []

  constructor(visited: VisitedSet) {
    this.visited = visited
  }

  /** Moves the visited states into a shared table for `count` shards. */
  share(count: number, memory: SharedMemory): VisitedTable {
    const table = this.createSharedTable(this.visited.allocated, memory)
    rehashPart(this.visited.table, table, this.visited.allocated, 0, 1)
    this.visited.share(table, memory)
    this.shardCount = count
    return table
  }

  /** Runs one round with a command for each shard. */
  *broadcast(
    createCommand: (shard: number) => Partial<ShardCommand>,
  ): Coordination<readonly ShardReply[]> {
    this.replies = yield Array.from({ length: this.shardCount }, (_, shard) => ({
      ...idleCommand,
      ...createCommand(shard),
    }))
    return this.replies
  }

  /**
   * Has each shard check that the reductions were valid in its part of the search. One shard may
   * have expanded a state that another saw in a different layout (key order or aliasing), so they
   * exchange layouts until none finds a new one.
   * @param mayResume The search is unfinished. Its later steps may read the order of keys, so a
   *   checkpoint needs all orders, even if no step has read them so far.
   */
  *audit(mayResume: boolean): Coordination<ShardAudit> {
    // No layouts of node states (`locals`) or messages (`envelopes`): it only carries the flag.
    const request: LayoutBatch = { locals: [], envelopes: [], needsOrders: mayResume }
    for (let batches: readonly LayoutBatch[] = []; ;) {
      const replies = yield* this.broadcast((shard) => ({
        audit: [request, ...batches.filter((_, other) => other !== shard)],
      }))
      const audits = replies.map(({ audit }) => audit!)
      const unsound = audits.find((audit) => audit.unsound !== null)?.unsound ?? null
      batches = audits.map(({ layouts }) => layouts)
      const isSettled = batches.every(
        ({ locals, envelopes, memories = [], needsOrders }) =>
          locals.length + envelopes.length + memories.length === 0 && !needsOrders,
      )
      if (unsound !== null || isSettled || this.shardCount === 1)
        return {
          unsound,
          gaps: audits.flatMap(({ gaps }) => gaps),
          timerUses: audits.flatMap(({ timerUses }) => timerUses),
          vacuityWarnings: audits
            .map(({ vacuityWarnings }) => vacuityWarnings)
            .reduce((common, each) =>
              common.filter((warning) => each.some(({ subject }) => subject === warning.subject)),
            ),
          diagnostics: audits.flatMap(({ diagnostics }) => diagnostics),
        }
    }
  }

  /** Runs a round that ends when any shard has expanded `expand` states or run out of them. */
  *expand(level: ShardCommand['level'], expand: number): Coordination<readonly ShardReply[]> {
    if (this.shardCount === 1) return yield* this.broadcast(() => ({ level, expand }))
    if (this.replies.some(({ isTableFull }) => isTableFull)) {
      const rehashInto = this.createSharedTable(
        getCapacity(this.visited.table) + 1,
        this.visited.memory!,
      )
      yield* this.broadcast(() => ({ rehashInto }))
    }
    const transfers = this.planTransfers(
      level === null ? 'waiting' : 'next',
      Math.min(expand, batchSizeMin),
    )
    const senderReplies =
      transfers.length === 0
        ? []
        : yield* this.broadcast((shard) => ({ level, give: transfers[shard] ?? null }))
    // The number of state ids that each shard may allocate in this round.
    const allowance = Math.floor(
      (getCapacity(this.visited.table) - this.visited.allocated) / this.shardCount,
    )
    this.visited.table.signals![roundEndedIndex] = 0
    return yield* this.broadcast((shard) => {
      const take =
        senderReplies[transfers.findIndex((transfer) => transfer?.to === shard)]?.batch ?? null
      return { level: senderReplies.length === 0 ? level : null, take, expand, allowance }
    })
  }

  /**
   * Plans transfers, indexed by sender. Once a shard is idle, the fullest shard evens out with the
   * emptiest, and so on.
   * @param queueField Selects the queue of the current level (`waiting`) or of the next.
   */
  private planTransfers(
    queueField: 'waiting' | 'next',
    sizeMin: number,
  ): readonly ShardCommand['give'][] {
    const countQueued = (shard: number) => this.replies[shard]?.[queueField] ?? 0
    const shards = Array.from({ length: this.shardCount }, (_, shard) => shard).sort(
      (a, b) => countQueued(a) - countQueued(b),
    )
    const transfers: ShardCommand['give'][] = []
    if (countQueued(shards[0]!) > 0) return transfers
    while (shards.length > 1) {
      const to = shards.shift()!
      const from = shards.pop()!
      const count = (countQueued(from) - countQueued(to)) >> 1
      if (count >= sizeMin) transfers[from] = { to, count }
    }
    return transfers
  }

  private createSharedTable(capacity: number, memory: SharedMemory): VisitedTable {
    const table = createTable(capacity, memory)
    table.signals![allocatedCountIndex] = this.visited.allocated
    return table
  }
}
