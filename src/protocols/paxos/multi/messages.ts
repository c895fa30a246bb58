import type { LogRequest, LogResponse } from '../../../problems/replicated-log.ts'
import type { LoggedCommand, Replica } from '../../../problems/sessions.ts'
import type { MessagesByType } from '../../../simulator/node/context.ts'
import type { Ballot } from '../ballot.ts'

/** A slot's value: a client command, or a no-op that fills a gap (Lamport 2001, §3). */
export type SlotValue = LoggedCommand | { readonly type: 'noOp' }

/** A value in a slot of the log. */
export interface Chosen {
  readonly slot: number
  readonly value: SlotValue
}

/** A proposal for a slot that an acceptor has accepted. */
export interface Accepted extends Chosen {
  readonly ballot: Ballot
}

/** The replica state after applying the log up to `slot`. */
export interface Snapshot {
  readonly slot: number
  readonly replica: Replica
}

/** The chosen slots that one replica sends to another that lacks them. */
export interface ChosenSlots {
  /** Covers the slots that the sender has compacted. */
  readonly snapshot: Snapshot | null
  readonly chosen: readonly Chosen[]
}

/** The messages among replicas; phase 1 is for all slots at once (Lamport 2001, §3). */
export type MultiPaxosMessage =
  | LogRequest
  | LogResponse
  /** Phase 1a, for every slot from `from` on. The sender knows the earlier slots to be chosen. */
  | { readonly type: 'prepareAll'; readonly ballot: Ballot; readonly from: number }
  /** Phase 1b. `known` holds the slots that the acceptor already knows to be chosen. */
  | {
      readonly type: 'promiseAll'
      readonly ballot: Ballot
      readonly accepted: readonly Accepted[]
      readonly known: ChosenSlots
    }
  /** Phase 2a for one slot. The leader knows all slots up to `chosenUpTo` to be chosen. */
  | {
      readonly type: 'acceptSlot'
      readonly ballot: Ballot
      readonly slot: number
      readonly value: SlotValue
      readonly chosenUpTo: number
    }
  /** Phase 2b. */
  | { readonly type: 'acceptedSlot'; readonly ballot: Ballot; readonly slot: number }
  /** A quorum of responses to a heartbeat `round` confirms that the sender still leads. */
  | {
      readonly type: 'heartbeat'
      readonly ballot: Ballot
      readonly round: number
      readonly chosenUpTo: number
    }
  /** Acknowledges a heartbeat. */
  | { readonly type: 'heartbeatHeard'; readonly ballot: Ballot; readonly round: number }
  /** Asks whether a replica can be reached and would promise, without disturbing it. */
  | { readonly type: 'probe' }
  | { readonly type: 'probeResponse' }
  /** Rejects a request, because a higher ballot has been promised. */
  | { readonly type: 'outbid'; readonly promised: Ballot }
  /** A lagging replica requests the chosen slots from `from` on. */
  | { readonly type: 'catchUp'; readonly from: number }
  /** The response to `catchUp`. */
  | { readonly type: 'known'; readonly known: ChosenSlots }

export type Messages = MessagesByType<MultiPaxosMessage>
