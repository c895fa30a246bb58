import type { Micros } from '../../simulator/kernel/time.ts'

/** What a space-time diagram shows, as plain data without coordinates. */
export interface Diagram {
  /** The nodes from left to right. */
  readonly nodes: readonly string[]
  /** Whether a node gets a lane even if nothing refers to it. */
  readonly hasIdleLanes?: boolean
  readonly messages: readonly DiagramMessage[]
  readonly notes: readonly DiagramNote[]
  readonly outages: readonly Outage[]
}

/** A point of a run: the index of an event, and its virtual time. */
export interface Moment {
  readonly event: number
  readonly at: Micros
}

interface Labelled {
  readonly label: string
  readonly isFault: boolean
  /** The number of the summary's step that it belongs to, from 1. */
  readonly step?: number
}

export interface DiagramMessage extends Labelled {
  readonly from: string
  readonly to: string
  readonly sent: Moment
  /** Its delivery or loss; `null` if it is in flight when the run ends. */
  readonly ended: Moment | null
  readonly isLost: boolean
  readonly isReply: boolean
  /** A CSS colour, instead of blue or, for a fault, red. */
  readonly colour?: string | undefined
}

/** Something that happens at a node or, without one, to the whole cluster. */
export interface DiagramNote extends Labelled, Moment {
  readonly node: string | null
}

/** A period in which a node is down, paused, or outside the largest side of a partition. */
export interface Outage {
  readonly kind: 'down' | 'paused' | 'cut'
  readonly node: string
  readonly label: string
  readonly start: Moment
  /** `null` if it lasts until the run ends. */
  readonly end: Moment | null
}

export function compareMoments(a: Moment, b: Moment): number {
  return a.at - b.at || a.event - b.event
}
