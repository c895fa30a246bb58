// Translates state vectors (model-checker states encoded as lists of ids) between searches. Each
// thread interns values in its own order, so a vector's ids mean nothing elsewhere. The sender
// attaches each id's value once, and the receiver interns it and maps the id.

import { findUnsupported, isBuffer } from '../../../simulator/data/validate.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { type Frontier, frontierHeaderLength } from '../order/frontier.ts'
import { GrowingInts } from '../order/growing-ints.ts'
import type { Configurations } from '../states/configurations.ts'
import type { TransitionSystem } from '../states/transition-system.ts'

/**
 * The values behind ids, as plain data for another thread or process. There is one entry per table:
 * local (per-node) states, envelopes (addressed messages), configurations (a local state with its
 * pending messages), each property's history variable (memory), client histories and timers.
 * `values[i]` has the id `numbers[i]`.
 */
export type Definitions = readonly {
  readonly numbers: readonly number[]
  readonly values: readonly unknown[]
}[]

/** A configuration in the sender's ids: the local state, then the pending messages. */
type PortableConfiguration = readonly number[]

/** One table of interned values. */
interface IdTable {
  readonly size: number
  value(id: number): unknown
  /** Interns a value, using `importer` to translate the sender's ids within it. */
  id(value: unknown, importer: IdImporter): number
}

/** Lists the tables in an order that all searches of a scenario share. Timers come last. */
function listTables({
  local,
  configurations,
  memories,
  histories,
}: TransitionSystem): readonly IdTable[] {
  const createIdTable = <Value>(
    values: readonly Value[],
    id: (value: Value) => number,
    describeSource?: (value: Value) => string,
  ): IdTable => ({
    get size() {
      return values.length
    },
    value: (index) =>
      describeSource ? requirePortable(values[index]!, describeSource) : values[index],
    id: (value) => id(value as Value),
  })
  return [
    createIdTable(
      local.locals.values,
      (value) => local.locals.intern(value),
      ({ node }) => `the node ${local.ids[node]}`,
    ),
    createIdTable(
      local.envelopes.values,
      (value) => local.envelopes.intern(value),
      ({ from }) => `a message of ${local.ids[from]}`,
    ),
    {
      get size() {
        return configurations.size
      },
      value: (id): PortableConfiguration => [
        configurations.getLocal(id),
        ...configurations.getMessages(id),
      ],
      id(value, importer) {
        const [state, ...messages] = value as PortableConfiguration
        return configurations.internWith(
          importer.local(state!),
          messages.map((envelope) => importer.envelope(envelope)),
        )
      },
    },
    ...memories.map((memory) =>
      createIdTable(
        memory.values.values,
        (value) => memory.internMemory(value),
        () => `the memory of '${memory.name}'`,
      ),
    ),
    ...(histories === null
      ? []
      : [createIdTable(histories.values.values, (value) => histories.intern(value))]),
    createIdTable(local.timers.values, (value) => local.timers.intern(value)),
  ]
}

/**
 * @throws UsageError for a `Buffer`, which would arrive as a `Uint8Array` and behave differently.
 */
function requirePortable<Value>(value: Value, describeSource: (value: Value) => string): Value {
  const found = findUnsupported(value, (part, kind) =>
    kind === 'binary' && isBuffer(part as object) ? 'a Buffer' : null,
  )
  if (found === null) return value
  throw new UsageError(
    `Expected data that can move between threads and into checkpoints in ${describeSource(value)}, got a Buffer at ${found.path}; use a Uint8Array, or one thread (--jobs 1) without a checkpoint.`,
  )
}

/** Indices into the list of tables. */
const localsTable = 0
const envelopesTable = 1
const configurationsTable = 2
const firstMemoryTable = 3

/** Returns the table of each vector slot, or -1 for a slot that holds a plain counter. */
function mapSlotsToTables({
  local,
  firstMemorySlot,
  memories,
  historySlot,
  length,
}: TransitionSystem): Int32Array {
  const slotTables = new Int32Array(length).fill(-1)
  slotTables.fill(configurationsTable, 0, local.ids.length)
  for (const index of memories.keys())
    slotTables[firstMemorySlot + index] = firstMemoryTable + index
  if (historySlot >= 0) slotTables[historySlot] = firstMemoryTable + memories.length
  return slotTables
}

/** Sends another search the value of each id, once. */
export class IdExporter {
  private readonly configurations: Configurations
  private readonly tables: readonly IdTable[]
  private readonly slots: Int32Array
  /** Per table and id, 1 if it has been sent. */
  private readonly sent: readonly GrowingInts[]

  constructor(system: TransitionSystem) {
    this.configurations = system.configurations
    this.tables = listTables(system)
    this.slots = mapSlotsToTables(system)
    this.sent = this.tables.map(() => new GrowingInts())
  }

  /** Returns the unsent definitions of the ids in the given frontier records, and of all timers. */
  exportDefinitions(frontiers: readonly Int32Array[]): Definitions {
    const { configurations, tables, slots, sent } = this
    for (const [table, { size }] of tables.entries()) sent[table]!.grow(size)
    const newIds = tables.map((): number[] => [])
    for (const records of frontiers)
      for (const [slot, table] of slots.entries())
        if (table >= 0)
          collectUnsent(
            records,
            frontierHeaderLength + slot,
            frontierHeaderLength + slots.length,
            sent[table]!,
            newIds[table]!,
          )
    const newConfigurations = newIds[configurationsTable]!
    const states = new Int32Array(newConfigurations.map((id) => configurations.getLocal(id)))
    collectUnsent(states, 0, 1, sent[localsTable]!, newIds[localsTable]!)
    for (const id of newConfigurations)
      collectUnsent(
        configurations.getMessages(id),
        0,
        1,
        sent[envelopesTable]!,
        newIds[envelopesTable]!,
      )
    const timers = Int32Array.from({ length: tables.at(-1)!.size }, (_, timer) => timer)
    collectUnsent(timers, 0, 1, sent.at(-1)!, newIds.at(-1)!)
    return newIds.map((numbers, table) => ({
      numbers,
      values: numbers.map((id) => tables[table]!.value(id)),
    }))
  }
}

/** Adds the unsent ids among every `stride`th entry to `newIds`, and marks them as sent. */
function collectUnsent(
  ids: Int32Array,
  first: number,
  stride: number,
  { items: sent }: GrowingInts,
  newIds: number[],
): void {
  for (let offset = first; offset < ids.length; offset += stride) {
    const id = ids[offset]!
    if (sent[id] === 1) continue
    sent[id] = 1
    newIds.push(id)
  }
}

/** Translates another search's ids to local ones. */
export class IdImporter {
  private readonly tables: readonly IdTable[]
  private readonly slots: Int32Array
  /** Per table, maps the sender's ids to local ids. */
  private readonly localIds: readonly GrowingInts[]

  constructor(system: TransitionSystem) {
    this.tables = listTables(system)
    this.slots = mapSlotsToTables(system)
    this.localIds = this.tables.map(() => new GrowingInts(1024))
  }

  importDefinitions(definitions: Definitions): void {
    for (const [table, { numbers, values }] of definitions.entries())
      for (const [index, senderId] of numbers.entries()) {
        const localIds = this.localIds[table]!
        localIds.grow(senderId + 1)
        localIds.items[senderId] = this.tables[table]!.id(values[index], this)
      }
  }

  /** Translates a local state id. */
  local(senderId: number): number {
    return this.localIds[localsTable]!.items[senderId]!
  }

  /** Translates a message id. */
  envelope(senderId: number): number {
    return this.localIds[envelopesTable]!.items[senderId]!
  }

  /** Translates frontier records in place, and hands them to a frontier. */
  importRecords(records: Int32Array, into: Frontier): void {
    const stride = frontierHeaderLength + this.slots.length
    for (const [slot, table] of this.slots.entries())
      if (table >= 0)
        translate(records, frontierHeaderLength + slot, stride, this.localIds[table]!.items)
    into.adopt(records)
  }
}

function translate(ids: Int32Array, first: number, stride: number, localIds: Int32Array): void {
  for (let offset = first; offset < ids.length; offset += stride)
    ids[offset] = localIds[ids[offset]!]!
}

/**
 * Queued states that one shard (one thread's part of the search) hands over to another, as plain
 * data.
 */
export interface WorkBatch {
  readonly from: number
  /** The values of the sender's ids that the receiver has not seen before. */
  readonly definitions: Definitions
  /** The states, in `Frontier`'s record format. */
  readonly records: Int32Array
}

/** Packs and unpacks work batches, with one id translation per peer shard. */
export class WorkSharing {
  private readonly system: TransitionSystem
  private readonly exporters: IdExporter[] = []
  private readonly importers: IdImporter[] = []

  constructor(system: TransitionSystem) {
    this.system = system
  }

  pack(records: Int32Array, from: number, to: number): WorkBatch {
    const exporter = (this.exporters[to] ??= new IdExporter(this.system))
    return { from, definitions: exporter.exportDefinitions([records]), records }
  }

  unpack({ from, definitions, records }: WorkBatch, into: Frontier): void {
    const importer = (this.importers[from] ??= new IdImporter(this.system))
    importer.importDefinitions(definitions)
    importer.importRecords(records, into)
  }
}
