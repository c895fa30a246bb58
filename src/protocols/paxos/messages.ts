import type { Ballot } from './ballot.ts'

/** A proposed value: any plain data except `null`. */
export type Value = string | number | boolean | { readonly [name: string]: unknown }

/** A proposal that an acceptor has accepted. */
export interface Proposal {
  readonly ballot: Ballot
  readonly value: Value
}

/**
 * The messages of single-decree Paxos, by the names of "Paxos Made Simple" (Lamport 2001,
 * §2.2–2.3).
 */
export type PaxosMessage =
  /** Phase 1a: asks for a promise never again to accept a proposal numbered less than `ballot`. */
  | { readonly type: 'prepare'; readonly ballot: Ballot }
  /** Phase 1b: the promise, with the highest-numbered proposal that was accepted. */
  | { readonly type: 'promise'; readonly ballot: Ballot; readonly accepted: Proposal | null }
  /** Phase 2a: asks to accept a proposal. */
  | { readonly type: 'accept'; readonly ballot: Ballot; readonly value: Value }
  /** Phase 2b, to the learners. */
  | { readonly type: 'accepted'; readonly ballot: Ballot; readonly value: Value }
  /**
   * Tells a proposer to abandon its proposal, as a higher number has been promised (§2.2, last
   * paragraph).
   */
  | { readonly type: 'rejected'; readonly ballot: Ballot; readonly promised: Ballot }
  /**
   * A learner requests the accepted proposal, in case it missed the `accepted` message (§2.3). With
   * `subscribes`, it also requests all later ones.
   */
  | { readonly type: 'inquire'; readonly subscribes?: true }
  /**
   * An undecided learner requests a new proposal, which re-chooses any value already chosen (§2.3).
   */
  | { readonly type: 'unlearned' }
  /** A learner tells proposers that there is nothing left to propose. */
  | { readonly type: 'chosen'; readonly value: Value }
  /** A client's request, and the response to it. */
  | { readonly type: 'propose'; readonly value: Value }
  | { readonly type: 'decided'; readonly value: Value }
