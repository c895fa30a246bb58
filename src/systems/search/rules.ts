/** The rules of a search's root that planted bugs break. */
export const rules = {
  /** All of the top k may be in one shard. */
  hitsPerShard: (k: number, _shards: number): number => k,
  /** Only a shard's first response counts. */
  merges: (isFirst: boolean): boolean => isFirst,
  /** When everything is slow, hedges only add to the load. */
  mayHedge: (isAffordable: boolean): boolean => isAffordable,
  /** A replica does not know which writes the others have applied. */
  hedgesWrites: (): boolean => false,
}

export type Rules = typeof rules
