import type { StateMachine } from '../../problems/state-machine.ts'
import type { Micros } from '../../simulator/kernel/time.ts'
import type { NodeId } from '../../simulator/node/context.ts'

/** Permission for one replica to take a checkpoint between two wall-clock times. */
export interface Lease {
  /** Leases are numbered consecutively from 1. */
  readonly number: number
  readonly holder: NodeId
  /** Start and end of the lease in µs. */
  readonly since: Micros
  readonly until: Micros
}

/**
 * The replicated state: the latest lease, preceded by any that had not expired when it was granted.
 */
export const leaseStateMachine: StateMachine<Lease[], Lease, null> = {
  name: 'checkpoint-leases',
  initial: () => [],
  apply(granted, lease) {
    // Ignore a grant from a leader that had not applied the latest lease.
    if (lease.number !== (granted.at(-1)?.number ?? 0) + 1) return null
    granted.push(lease)
    while (granted[0]!.until <= lease.since) granted.shift()
    return null
  },
  read: () => null,
}
