// The data of HDFS files. A file holds records (any plain data) with simulated sizes, so lengths
// and offsets count records, not bytes.

import { sumBy } from '../../../simulator/data/collections.ts'
import { formatValue } from '../../../simulator/data/format.ts'
import { measureJson } from '../../../simulator/data/json-size.ts'
import type { Bytes } from '../../../simulator/kernel/bytes.ts'
import { hashText } from '../../../simulator/kernel/text-hash.ts'

/** The name of a block, such as `blk_7`. */
export type BlockId = string

/** A version of a block: every recovery and every append gives it a higher generation stamp. */
export interface Block {
  readonly id: BlockId
  readonly generationStamp: number
  /** Number of records. */
  readonly length: number
  /** Simulated size of the records. */
  readonly bytes: Bytes
}

/** A batch of records that is sent and stored under one checksum. */
export interface Packet {
  /** Index of the first record within the block. */
  readonly offset: number
  readonly records: readonly unknown[]
  readonly bytes: Bytes
  readonly checksum: number
}

/** Buffered records that are not yet in a packet, with their sizes. */
export interface Backlog {
  readonly records: unknown[]
  readonly sizes: Bytes[]
  /** Index of the first remaining record. */
  next: number
  /** Total size of the remaining records. */
  bytes: Bytes
}

export const createBacklog = (): Backlog => ({ records: [], sizes: [], next: 0, bytes: 0 })

/**
 * Appends records, dividing `bytes` evenly among them. Without `bytes`, each record has the size of
 * its JSON.
 */
export function enqueue(
  backlog: Backlog,
  records: readonly unknown[],
  bytes: Bytes | undefined,
): void {
  const bytesBefore = (index: number) => Math.floor((bytes! * index) / records.length)
  records.forEach((record, index) => {
    const size =
      bytes === undefined
        ? measureJson(record ?? null)
        : bytesBefore(index + 1) - bytesBefore(index)
    backlog.records.push(record)
    backlog.sizes.push(size)
    backlog.bytes += size
  })
}

/** Takes whole records from the backlog until they reach `capacity`. */
export function cutPacket(backlog: Backlog, offset: number, capacity: Bytes): Packet {
  const first = backlog.next
  let bytes = 0
  while (backlog.next < backlog.records.length && bytes < capacity)
    bytes += backlog.sizes[backlog.next++]!
  const records = backlog.records.slice(first, backlog.next)
  backlog.bytes -= bytes
  if (backlog.next === backlog.records.length) Object.assign(backlog, createBacklog())
  return { offset, records, bytes, checksum: computeChecksum(records) }
}

const computeChecksum = (records: readonly unknown[]): number => hashText(formatValue(records))

export const areIntact = (packets: readonly Packet[]): boolean =>
  packets.every(({ records, checksum }) => computeChecksum(records) === checksum)

export const endOffset = ({ offset, records }: Packet): number => offset + records.length

export const countRecords = (packets: readonly Packet[]): number =>
  packets.length === 0 ? 0 : endOffset(packets.at(-1)!)

export const totalBytes = (pieces: readonly { readonly bytes: Bytes }[]): Bytes =>
  sumBy(pieces, ({ bytes }) => bytes)

/**
 * The packets of the first `length` records. Block lengths fall on packet boundaries, because
 * packets are stored atomically.
 */
export const packetsUpTo = (packets: readonly Packet[], length: number): Packet[] =>
  packets.filter(({ offset }) => offset < length)

export const withPacket = (block: Block, packet: Packet): Block => ({
  ...block,
  length: endOffset(packet),
  bytes: block.bytes + packet.bytes,
})

/** Copies only the `Block` fields of a larger object. */
export const toBlockVersion = ({ id, generationStamp, length, bytes }: Block): Block => ({
  id,
  generationStamp,
  length,
  bytes,
})
