type Names = readonly string[]

/** Removes entries of a failing plan, alone and in groups, and records which the failure needs. */
export class RemovalTests {
  readonly necessary = new Set<string>()
  private readonly tested = new Set<string>()
  private readonly failsWithout: (names: Names) => boolean
  private readonly stop: () => boolean

  constructor(failsWithout: (names: Names) => boolean, stop: () => boolean) {
    this.failsWithout = failsWithout
    this.stop = stop
  }

  removeEach(names: Names): void {
    for (const name of names) {
      if (this.stop()) return
      if (!this.failsWithout([name])) this.necessary.add(name)
      this.tested.add(name)
    }
  }

  /**
   * Returns the faults that can each be removed alone, and those that can all be removed at once.
   * @param lossesByLink Pins count messages, so the removal of one shifts the others, which may hide
   * a failure that needs none of them. These are also removed all at once, and link by link.
   */
  classifyFaults(
    faults: Names,
    lossesByLink: readonly Names[],
  ): { removable: Names; unnecessary: Names } {
    const losses = new Set(lossesByLink.flat())
    const listOthers = () => faults.filter((name) => !this.necessary.has(name))
    this.removeEach(faults.filter((name) => !losses.has(name)))
    const needsNoLoss = losses.size > 1 && this.canRemove(listOthers())
    if (!needsNoLoss) this.removeEach(faults.filter((name) => losses.has(name)))
    const removable = listOthers().filter((name) => this.tested.has(name))
    const removed = needsNoLoss ? listOthers() : this.removeTogether(removable)
    return { removable, unnecessary: this.removeGroups(removed, lossesByLink) }
  }

  /** Of entries that can each be removed alone, returns as many as can be removed at once. */
  private removeTogether(names: Names): Names {
    if (names.length <= 1 || this.canRemove(names)) return names
    const singles = names.map((name) => [name])
    return this.removeGroups([], singles)
  }

  /** Adds each group that can be removed together with the entries so far. */
  private removeGroups(removed: Names, groups: readonly Names[]): Names {
    for (const group of groups) {
      const more = [...new Set([...removed, ...group])]
      if (more.length === removed.length || !this.canRemove(more)) continue
      removed = more
      for (const name of group) this.necessary.delete(name)
    }
    return removed
  }

  private canRemove(names: Names): boolean {
    return !this.stop() && this.failsWithout(names)
  }
}
