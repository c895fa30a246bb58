/** A physical node that keys can be placed on. */
export interface Member {
  readonly id: string
  /**
   * Relative capacity, above 0.
   * @defaultValue 1
   */
  readonly weight?: number
}

/**
 * Where keys live: a pure function from a key and a set of members to an ordered list of nodes, the
 * primary first.
 *
 * It is immutable, and depends on the set of members alone, never on the order in which they were
 * given or joined.
 */
export interface Placement {
  /** The algorithm's name in the literature, such as `ring` or `maglev`. */
  readonly algorithm: string
  /** Ordered by id. */
  readonly members: readonly Required<Member>[]
  /** The ids of the members, in the same order. */
  readonly nodes: readonly string[]

  /**
   * The nodes that hold `key`: distinct members, the primary first, as many as `replicas` or as
   * there are members. A shorter list is a prefix of a longer one.
   * @throws UsageError if `key` is not a string, or `replicas` is not a positive integer.
   */
  place(key: string, replicas: number): readonly string[]

  /** @throws UsageError if a member has that id already. */
  join(member: Member): Placement

  /** @throws UsageError if no member has that id. */
  leave(id: string): Placement

  /**
   * Returns an upper bound on the fraction of keys (0 to 1) whose primary is `id`. The bound fails
   * with probability at most e^−`surprise` over the choice of hash function, so a higher `surprise`
   * gives a looser and safer bound.
   */
  shareBound(id: string, surprise: number): number
}

/** Builds a placement from its members, with all other options fixed. */
export type PlacementFactory = (members: readonly Member[]) => Placement
