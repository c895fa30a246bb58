import { megabytes, seconds } from 'lightcone'
import type { HdfsStep } from 'lightcone/hdfs'

export const path = '/log'

/**
 * Leaves a file open for two seconds with one record flushed, so that a fault finds its block under
 * construction.
 */
export const slowWrite: readonly HdfsStep[] = [
  { type: 'create', path },
  { type: 'write', path, records: ['one'] },
  { type: 'hflush', path },
  seconds(2),
  { type: 'write', path, records: ['two'] },
  { type: 'close', path },
]

/** A file of `count` full blocks, with one record each. */
export const fileWithBlocks = (count: number, replication = 3) => ({
  records: [...Array(count).keys()],
  bytes: count * megabytes(128),
  replication,
})
