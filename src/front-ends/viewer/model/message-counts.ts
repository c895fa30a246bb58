import type { Micros } from '../../../simulator/kernel/time.ts'
import type { ShownRun } from './shown-run.ts'

interface MessageCounts {
  readonly bucketWidth: number
  readonly sent: number[]
  readonly lost: number[]
  readonly inFlight: number[]
}

/**
 * Counts a run's flights (each copy of a message, from sending to delivery or loss) in equal time
 * buckets of `bucketWidth` µs: those `sent` in each, those of them that are `lost`, and the peak
 * number `inFlight`.
 */
export function countMessages({ flights, timeline }: ShownRun, bucketCount: number): MessageCounts {
  const bucketWidth = timeline.end / bucketCount
  const sent = Array.from({ length: bucketCount }, () => 0)
  const lost = [...sent]
  const inFlight = [...sent]
  const toBucket = (time: Micros) => Math.min(bucketCount - 1, Math.floor(time / bucketWidth))
  const deltas: { readonly at: Micros; readonly delta: 1 | -1 }[] = []
  for (const { sentAt, endedAt, status } of flights) {
    sent[toBucket(sentAt)]!++
    if (status === 'lost') lost[toBucket(sentAt)]!++
    if (endedAt > sentAt) deltas.push({ at: sentAt, delta: 1 }, { at: endedAt, delta: -1 })
  }
  // At equal times, count arrivals before sends.
  deltas.sort((a, b) => a.at - b.at || a.delta - b.delta)
  let current = 0
  let bucket = 0
  for (const { at, delta } of deltas) {
    for (const target = toBucket(at); bucket < target;) inFlight[++bucket] = current
    current += delta
    inFlight[bucket] = Math.max(inFlight[bucket]!, current)
  }
  return { bucketWidth, sent, lost, inFlight }
}
