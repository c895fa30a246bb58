import * as is from '../../../simulator/options/checks.ts'
import { murmur2 } from './hashes/murmur2.ts'
import { encodeUtf8, utf8Bytes } from './hashes/utf8.ts'

const checkCount = is.integer()

/**
 * The partition, from 0 to `partitions` − 1, to which Kafka's default partitioner sends records
 * with this key: the lower 31 bits of murmur2 modulo the number of partitions
 * (`BuiltInPartitioner.partitionForKey`).
 */
export function kafkaPartition(key: string, partitions: number): number {
  checkCount(partitions, 'the number of partitions')
  // Writes into the shared buffer `utf8Bytes`.
  const length = encodeUtf8(key)
  return (murmur2(utf8Bytes, length) & 0x7fffffff) % partitions
}
