import type { Micros } from '../../kernel/time.ts'

/** The rules of lease locks that planted bugs break. */
export const rules = {
  /** A waiter may take a granted lock only while its own lease is valid. */
  mayHold: (leaseEnd: Micros, now: Micros): boolean => now < leaseEnd,
  /** A grant is announced only after a majority has replicated it. */
  answersAtOnce: (): boolean => false,
}

export type Rules = typeof rules
