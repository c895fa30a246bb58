/** A set of indices in a fixed range, with constant-time updates and ordered iteration. */
export class IndexSet {
  private readonly flags: Uint8Array
  /** A lower bound on the smallest member. */
  private lowest = 0
  /** Cached result of `all()`; `null` when stale. */
  private sorted: readonly number[] | null = null
  count = 0

  constructor(capacity: number) {
    this.flags = new Uint8Array(capacity)
  }

  set(index: number, isMember: boolean): void {
    const flag = isMember ? 1 : 0
    if (this.flags[index] === flag) return
    this.flags[index] = flag
    this.count += isMember ? 1 : -1
    if (isMember && index < this.lowest) this.lowest = index
    this.sorted = null
  }

  /** Returns the smallest member, or −1 if the set is empty. */
  first(): number {
    if (this.count === 0) return -1
    this.lowest = this.flags.indexOf(1, this.lowest)
    return this.lowest
  }

  /** Returns the members in ascending order. */
  all(): readonly number[] {
    if (this.sorted !== null) return this.sorted
    const indices: number[] = []
    for (
      let index = this.first();
      indices.length < this.count;
      index = this.flags.indexOf(1, index + 1)
    )
      indices.push(index)
    this.sorted = indices
    return indices
  }
}
