/**
 * Behaviours of real Node.js that the emulated runtime shows only under a `runtimeFault`. A correct
 * program tolerates them at all times.
 */
export const runtimeFaultKinds = [
  /** TCP reads ignore the boundaries of writes: waiting data is joined, and split at any byte. */
  'rechunked-tcp',
  /**
   * Timers count whole milliseconds, and so fire up to 1 ms early or late, as measured by the
   * node's clocks.
   */
  'early-timers',
  /** Data from one node may arrive before its earlier data on another connection. */
  'reordered-connections',
  /** Under the disk fault `full`, files can be created, and each takes half of one more write. */
  'short-writes',
] as const

/** A kind of runtime fault. */
export type RuntimeFaultKind = (typeof runtimeFaultKinds)[number]

/** What a runtime fault does to a node. `faults/early-timers.ts` says which fault has which. */
export type RuntimeEffect =
  | Exclude<RuntimeFaultKind, 'early-timers'>
  | 'early-program-timers'
  | 'early-async-timers'
  /** A fault at time 0 also covers the timers that a node sets as it starts. */
  | 'early-first-timers'
  /** An async node's first early timer does not overtake an exact one. */
  | 'early-timers-in-order'

export const databaseFaultKinds = ['restart', 'failover', 'demotion'] as const

/** A kind of fault of a PostgreSQL or Redis node. */
export type DatabaseFaultKind = (typeof databaseFaultKinds)[number]

/** The timer by which a `deploy` delivers its signal. Every node that runs real code handles it. */
export const terminationTimer = 'SIGTERM'
