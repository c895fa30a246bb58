import { type Opinion, overrides } from './member-status.ts'
import { getCurrentIndex, type Random, type Round } from './round.ts'

/** The rules of SWIM that planted bugs break. */
export const rules = {
  /** With Lifeguard, only confirmations from distinct members shorten a suspicion. */
  isNewWitness: (witnesses: readonly string[], witness: string): boolean =>
    !witnesses.includes(witness),
  /** Whether an update replaces the current status (§4.2). */
  overrides,
  /**
   * Whether a member with this status (`standing`) must be notified of it in the next message. A
   * member that is considered faulty is, so that it can refute.
   */
  mustHear: ({ standing }: Opinion): boolean => standing === 'faulty',
  /**
   * Whether a target that has not acked by the end of the period is suspected. It always is, even
   * if no member was available for an indirect probe (`helpers` is 0).
   */
  isSilent: (_helpers: number): boolean => true,
  /**
   * Picks the next probe target in round-robin order, so that a crash is detected within 2n − 1
   * periods (§4.3).
   */
  target: (round: Round, _random: Random): number => getCurrentIndex(round),
}

export type Rules = typeof rules
