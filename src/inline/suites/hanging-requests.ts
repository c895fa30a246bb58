// What all suites for real code demand of a request that has taken effect at the server that
// received it: it settles within the deadline. A fault may rightly lose the reply, and a follower may
// ignore a request, so nothing is demanded after a fault, or of a request without a visible effect.

import type { Tolerance } from '../../conformance/fault-profiles.ts'
import { formatTime, type Micros } from '../../simulator/kernel/time.ts'
import type { SimulatedEnvironment } from '../../simulator/simulation/loop/simulated-environment.ts'
import { findCurrentNode } from '../run/incarnation.ts'

/** It differs from the property of a stall, so that shrinking keeps them apart. */
export const settlingProperty = 'requests settle'

/** Whether the current run has had no fault so far, not even one of the option `network`. */
export function mustRequestsSettle({ hangingRequests }: Tolerance): boolean {
  const { control } = findCurrentNode()!.instance.environment as SimulatedEnvironment
  const { faults, dropped, duplicates } = control!.counters
  return !hangingRequests && faults.size + dropped.loss + dropped.corrupted + duplicates === 0
}

export function formatHangAdvice(deadline: Micros): string {
  return `The run has no faults, and the request is still open ${formatTime(deadline)} after that read. If it needs longer, raise the option deadline. If callers must time out by themselves, set tolerates: { hangingRequests: true }.`
}
