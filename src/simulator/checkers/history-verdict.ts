/** The result of checking a whole history. */
export interface HistoryVerdict {
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  /** Human-readable; may span several lines. */
  readonly explanation: string
  /** Machine-readable. */
  readonly details: Readonly<Record<string, unknown>>
}
