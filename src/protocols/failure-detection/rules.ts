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
   * A member that is considered faulty is notified in the next message to it, so that it can
   * refute.
   */
  mustHear: ({ standing }: Opinion): boolean => standing === 'faulty',
  /**
   * A target that has not acked by the end of the period is suspected, even if no indirect probe
   * was possible.
   */
  isSilent: (_helpers: number): boolean => true,
  /**
   * Picks the next probe target in round-robin order, so that a crash is detected within 2n − 1
   * periods (§4.3).
   */
  target: (round: Round, _random: Random): number => getCurrentIndex(round),
}

export type Rules = typeof rules
