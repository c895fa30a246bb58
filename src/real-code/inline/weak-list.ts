/** An iterable collection that does not keep its items alive. */
export class WeakList<Item extends object> {
  private readonly references = new Set<WeakRef<Item>>()
  private readonly registry = new FinalizationRegistry<WeakRef<Item>>((reference) =>
    this.references.delete(reference),
  )

  add(item: Item): void {
    const reference = new WeakRef(item)
    this.references.add(reference)
    this.registry.register(item, reference)
  }

  list(): Item[] {
    return [...this.references].map((it) => it.deref()).filter((item) => item !== undefined)
  }
}
