/** The rules of primary–backup that planted bugs break. */
export const rules = {
  /** The primary answers once every backup has an operation (§4). */
  waitsFor: (backups: readonly string[]): readonly string[] => backups,
  /** A primary whose lease has expired may have been replaced, so it must not respond. */
  mayServe: (steadyNow: number, leaseUntil: number): boolean => steadyNow < leaseUntil,
  /** A copy from a later primary proves that this one is deposed, before any roles say so. */
  isDeposed: (dataTerm: number, rolesTerm: number): boolean => dataTerm > rolesTerm,
}

export type Rules = typeof rules
