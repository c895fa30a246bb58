import { computeSafeLeaseDuration } from '../../../protocols/problems/leases.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'

/**
 * The timing of a KeepAlive exchange. `sent` and `arrived` are on the client's clock, `held` and
 * `lease` on the master's.
 */
export interface LeaseTiming {
  readonly sent: Micros
  readonly arrived: Micros
  /** How long the master held the KeepAlive; the lease runs from its reply. */
  readonly held: Micros
  readonly lease: Micros
  /** Maximum clock drift in parts per million. */
  readonly driftBound: number
}

/**
 * The correct behaviour of a cell and its clients at each point where a deliberate bug (`bugs.ts`)
 * overrides it. Section numbers (§) refer to the Chubby paper.
 */
export const rules = {
  /** A master serves only while its lease rules out another master (§2.2). */
  mayAnswer: (isUnderLease: boolean): boolean => isUnderLease,
  /** A change waits until no client caches the file (§2.7). */
  mayChange: (cachingSessionCount: number): boolean => cachingSessionCount === 0,
  /**
   * A session may not cache a file while it has an unacknowledged invalidation of it, because that
   * acknowledgement would count for the new copy.
   */
  mayCacheAgain: (isInvalidationPending: boolean): boolean => !isInvalidationPending,
  /** A client accepts results only while its lease is valid; in jeopardy, calls block (§2.8). */
  mayAcceptResult: (isUnderLease: boolean): boolean => isUnderLease,
  /**
   * A new master serves once every session has acknowledged the failover or expired (§2.9, steps
   * 5–7).
   */
  mayServe: (unacknowledgedSessionCount: number): boolean => unacknowledgedSessionCount === 0,
  /**
   * An inherited session gets the longest lease that the old master may have granted (§2.9, step
   * 3).
   */
  inheritedLease: (_normal: Micros, longest: Micros): Micros => longest,
  /** The client's conservative lease end, which precedes the master's (§2.8). */
  leaseEnd: ({ sent, held, lease, driftBound }: LeaseTiming): Micros =>
    sent + computeSafeLeaseDuration(held + lease, driftBound),
  /** How long a lock stays unavailable after its holder's session expires (§2.4). */
  lockDelay: (requested: Micros): Micros => requested,
}

export type Rules = typeof rules
