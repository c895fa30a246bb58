import { contains, type Epoch, type KeySpan } from './routes.ts'

/** The fields of a range that decide whether it serves a key. */
export interface ServingRange extends KeySpan {
  readonly version: number
  readonly merging: object | null
  readonly isOver: boolean
}

/** What the safety and the progress of ranges hang on, each rule by itself, so that it can be seen what happens without it. */
export const rules = {
  /** Of two epochs the one of the later version is newer, whatever became of the members since (TiKV, PR 8558). */
  isNewer(one: Epoch, other: Epoch): boolean {
    return one.version === other.version
      ? one.configuration > other.configuration
      : one.version > other.version
  },

  /**
   * Whether a range answers a read, asked as the read is answered and not as it comes: the client knows the range as it is now, and
   * nobody is about to take it over.
   */
  mayRead(range: ServingRange, key: string, version: number): boolean {
    return mayServe(range, key, version)
  },
}

/** The rules as one that breaks some of them has to provide them. */
export type Rules = typeof rules

/** Whether a range serves a client that knows it by a version. */
export function mayServe(range: ServingRange, key: string, version: number): boolean {
  return range.version === version && range.merging === null && !range.isOver && contains(range, key)
}
