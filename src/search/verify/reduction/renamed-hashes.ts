import { sumBy } from '../../../simulator/data/collections.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import { deriveLowHalf, type Hashes, hashCounter } from '../states/state-hash.ts'
import type { TransitionSystem } from '../states/transition-system.ts'
import { renameEnvelope, renameLocal } from './equivariance.ts'
import type { Renaming } from './renaming.ts'
import { type Hash64, hashText64 } from './text-hash.ts'

/** The hashes of the values of a slot of the state vector. */
interface SlotTable {
  /** A row of zeros, then a row per id: the high and low half under each renaming. */
  readonly rows: GrowingInts
  /** Per renaming, computes the hash of an id. */
  readonly hashers: readonly ((id: number) => Hash64)[]
}

/**
 * Computes the hashes that a state would have under each renaming. Consecutive states have most
 * slots in common, so it updates the sums of the previous state.
 */
export class RenamedHashes {
  private readonly tables: readonly SlotTable[]
  private readonly previous: Int32Array
  /** The result of the last `compute` call: the high and low half under each renaming. */
  readonly sums: Int32Array
  /** The renamed hashes of node states and messages. */
  private readonly parts: PartHashes[] = []

  constructor(renamings: readonly Renaming[], system: TransitionSystem) {
    const { local, configurations, memories, budgets, firstMemorySlot } = system
    this.previous = new Int32Array(system.length).fill(-1)
    this.sums = new Int32Array(2 * renamings.length)
    const createTable = (createHasher: (renaming: Renaming) => (id: number) => Hash64) => {
      const rows = new GrowingInts(this.sums.length)
      rows.length = this.sums.length
      return { rows, hashers: renamings.map(createHasher) }
    }
    // A configuration is a node's local state plus its pending messages.
    const configurationTable = createTable((renaming) => {
      const locals = new PartHashes((id) =>
        local.locals.toText(renameLocal(renaming, local.locals.values[id]!)),
      )
      const envelopes = new PartHashes((id) =>
        local.envelopes.toText(renameEnvelope(renaming, local.envelopes.values[id]!)),
      )
      this.parts.push(locals, envelopes)
      return (id) => {
        locals.fillUpTo(configurations.getLocal(id))
        for (const envelope of configurations.getMessages(id)) envelopes.fillUpTo(envelope)
        return configurations.computeHash(id, locals, envelopes)
      }
    })
    const { firstTimeoutSlot } = budgets
    this.tables = Array.from(this.previous, (_, slot) => {
      if (slot < local.ids.length) return configurationTable
      const memory = memories[slot - firstMemorySlot]
      return createTable((renaming) => (id) => {
        if (memory) return hashText64(memory.toKey(renaming.apply(memory.values.values[id]!)))
        const isPerNode = firstTimeoutSlot >= 0 && slot >= firstTimeoutSlot
        const renamed = isPerNode ? firstTimeoutSlot + renaming.to[slot - firstTimeoutSlot]! : slot
        const high = hashCounter(renamed, id)
        return { high, low: deriveLowHalf(high) }
      })
    })
  }

  /** Memory use in bytes. */
  get bytes(): number {
    // All renamings cache the same ids, so the first two parts give the size of all.
    const { length } = this.sums
    const partBytes = sumBy(this.parts.slice(0, 2), ({ high }) => high.bytes * length)
    return partBytes + sumBy([...new Set(this.tables)], ({ rows }) => rows.bytes)
  }

  /** Updates and returns `sums`, for the state in `vectors` at `start`. */
  compute(vectors: Int32Array, start: number): Int32Array {
    const { previous, sums, tables } = this
    const width = sums.length
    for (let slot = 0; slot < previous.length; slot++) {
      const id = vectors[start + slot]!
      if (id === previous[slot]) continue
      const table = tables[slot]!
      const from = width * (previous[slot]! + 1)
      const to = width * (id + 1)
      while (table.rows.length < to + width) addRow(table, table.rows.length / width - 1)
      const { items } = table.rows
      for (let index = 0; index < width; index++)
        sums[index] = sums[index]! + items[to + index]! - items[from + index]!
      previous[slot] = id
    }
    return sums
  }
}

function addRow({ rows, hashers }: SlotTable, id: number): void {
  for (const hash of hashers) {
    const { high, low } = hash(id)
    rows.push(high)
    rows.push(low)
  }
}

/** A lazily filled table of the hashes of texts, by id. */
class PartHashes implements Hashes {
  readonly high = new GrowingInts()
  readonly low = new GrowingInts()
  private readonly toText: (id: number) => string

  constructor(toText: (id: number) => string) {
    this.toText = toText
  }

  fillUpTo(id: number): void {
    while (this.high.length <= id) {
      const { high, low } = hashText64(this.toText(this.high.length))
      this.high.push(high)
      this.low.push(low)
    }
  }
}
