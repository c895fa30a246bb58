import { numberedIds } from '../../../protocols/problems/node-lists.ts'
import * as is from '../../../simulator/options/checks.ts'

/** How many partitions each topic has. */
export type PartitionCounts = Readonly<Record<string, number>>

/** Partition names have the form `orders-0`. */
export function listPartitions(topic: string, count: number): string[] {
  return numberedIds(`${topic}-`, count, 0)
}

export const getTopicName = (partition: string): string =>
  partition.slice(0, partition.lastIndexOf('-'))

export const getPartitionIndex = (partition: string): number =>
  Number(partition.slice(partition.lastIndexOf('-') + 1))

export const isInternal = (partition: string): boolean => partition.startsWith('__')

/** Maps a key to one of 50 partitions by the absolute value of its Java hash code. */
function partitionFor(topic: string, key: string): string {
  let hash = 0
  for (let index = 0; index < key.length; index++)
    hash = (Math.imul(hash, 31) + key.charCodeAt(index)) | 0
  return `${topic}-${(Math.abs(hash) % 0x8000_0000) % 50}`
}

/** The partition whose leader coordinates a group. */
export const getGroupPartition = (group: string): string =>
  partitionFor('__consumer_offsets', group)

/** The partition whose leader coordinates the transactions of an id. */
export const getTransactionPartition = (id: string): string =>
  partitionFor('__transaction_state', id)

/** Validates a topic name, group id or transactional id. */
export const checkName = is.satisfying<string>(
  "a name that begins with a letter and has letters, digits, '.', '_' and '-'",
  (value) => typeof value === 'string' && /^[a-z][\w.-]*$/i.test(value) && !(value in {}),
)
