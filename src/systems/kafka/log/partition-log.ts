import type { Micros } from '../../../simulator/kernel/time.ts'
import { append, type Entry, type Log, truncate } from './log.ts'
import {
  createProducerState,
  dropStableTransactions,
  type Producers,
  replayProducers,
  snapshotProducers,
  trackProducer,
} from './producers.ts'

/** A log's first offset, and the producer state of the entries that retention has deleted. */
export interface LogStart {
  readonly offset: number
  /** Sequence numbers and open transactions, by producer. */
  readonly producers: Producers
}

/** A replica's log, on the disk and in the page cache. */
export interface PartitionLog extends Log {
  start: LogStart
  highWatermark: number
  producers: Producers
  /** The end offset and high watermark that survive a crash. */
  flushedOffset: number
  flushedWatermark: number
  /** The end of the compacted prefix. */
  cleanOffset: number
  /** The earliest time at which a tombstone in that prefix may be dropped. */
  deleteHorizon: Micros | null
}

export function createPartitionLog(
  start: LogStart = { offset: 0, producers: createProducerState() },
  epochs: Readonly<Log['epochs']> = [],
): PartitionLog {
  const { offset } = start
  return {
    entries: [],
    epochs: epochs.filter(({ startOffset }) => startOffset < offset),
    endOffset: offset,
    start,
    highWatermark: offset,
    producers: snapshotProducers(start.producers),
    flushedOffset: offset,
    flushedWatermark: offset,
    cleanOffset: offset,
    deleteHorizon: null,
  }
}

export function appendAll(
  log: PartitionLog,
  entries: readonly Entry[],
  shouldFlush: boolean,
): void {
  for (const entry of entries) {
    append(log, entry)
    trackProducer(log.producers, entry)
  }
  if (shouldFlush) flush(log)
}

export function setHighWatermark(log: PartitionLog, offset: number): void {
  log.highWatermark = Math.max(log.start.offset, Math.min(offset, log.endOffset))
  dropStableTransactions(log.producers, log.highWatermark)
}

export function flush(log: PartitionLog): void {
  log.flushedOffset = log.endOffset
  log.flushedWatermark = log.highWatermark
}

/** Removes all entries from `offset` on and rebuilds the producer state. */
export function truncateTo(log: PartitionLog, offset: number): void {
  if (offset < log.start.offset) Object.assign(log, createPartitionLog())
  const isShorter = offset < log.endOffset
  truncate(log, offset)
  if (!isShorter) return
  log.producers = replayProducers(log.start.producers, log.entries)
  log.flushedOffset = Math.min(log.flushedOffset, offset)
  log.flushedWatermark = Math.min(log.flushedWatermark, offset)
  log.cleanOffset = Math.min(log.cleanOffset, offset)
  setHighWatermark(log, log.highWatermark)
}

/** After a crash, drops everything that was only in the page cache. */
export function recover(log: PartitionLog): void {
  setHighWatermark(log, log.flushedWatermark)
  truncateTo(log, log.flushedOffset)
}
