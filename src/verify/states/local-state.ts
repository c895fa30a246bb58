import type { Micros } from '../../kernel/time.ts'
import type { Location } from '../../network/topology.ts'
import type { VerifyBounds } from '../../simulation/verify-bounds.ts'
import type { Files } from './files.ts'
import type { Carried, Ends } from './segments.ts'
import type { Sharing } from './sharing.ts'

/** One node at one moment. */
export interface LocalState extends Sharing {
  readonly node: number
  readonly up: boolean
  readonly state: object
  /** The timers that are set, in the order of their names (see `setTimer`). */
  readonly timers: readonly string[]
  /** How many operations it has invoked. */
  readonly invoked: number
  /** What its clock shows, µs; left out where no time passes. */
  readonly now?: Micros
  /** Its files; left out where it has none. */
  readonly files?: Files
  /** Its connections; left out where none are searched. */
  readonly ends?: Ends
}

/** Some fields of a node's state. */
export type Fields = Readonly<Record<string, unknown>>

/** A message on its way. */
export interface Envelope extends Carried, Sharing {
  readonly from: number
  readonly to: number
}

/** What happens to a node, besides deliveries and timeouts. */
export const crashInput = -1

export const bootInput = -2

export const tickInput = -3

export const deliverInput = (envelope: number) => 2 * envelope

export const isDelivery = (input: number) => input >= 0 && input % 2 === 0

export const timeoutInput = (timer: number) => 2 * timer + 1

/** A property that a step violated, and how. */
export interface Breach {
  readonly property: string
  readonly message: string
  readonly stack?: string
}

/** What of nodes and messages makes a difference. */
export interface LocalRules {
  /** Messages that their receivers have no handler for are left out. */
  readonly leavesOutUnheard: boolean
  /** For how long timers are set. */
  readonly keepsWaits?: boolean
  /** Messages are a set: one that is sent twice is sent once. */
  readonly isSet?: boolean
  /** The messages of each link arrive in the order in which they were sent. */
  readonly isOrdered?: boolean
  /** A message may be delivered more than once. */
  readonly mayDuplicate?: boolean
  /** States and messages that differ only in their layout are kept apart (see `layouts.ts`). */
  readonly keepsLayouts?: boolean
  /** By the names of nodes, what they are ready to receive. */
  readonly receives?: VerifyBounds['receives']
  /** How time passes. */
  readonly clock?: VerifyBounds['clock']
  /** Nodes may use their disks. */
  readonly hasDisks?: boolean
  /** Nodes may connect. */
  readonly hasConnections?: boolean
  /** Where the nodes stand. */
  readonly locations?: readonly Location[]
}
