// A consumer stays alive through its driver's socket, which a fake lacks. So a function that a
// process has passed to a fake keeps it alive, until the process closes the object that got the
// function, or one from which it has obtained that object.

/** The use of a method or a property of a fake's object. */
export interface MemberUse {
  readonly access: { readonly receiver?: object; readonly key?: PropertyKey }
}

const closingKeys: readonly unknown[] = [
  'close',
  'end',
  'destroy',
  'disconnect',
  '$disconnect',
  'quit',
  Symbol.dispose,
  Symbol.asyncDispose,
]

export class Listeners {
  /** The uses that have passed a function. */
  private readonly uses = new Set<MemberUse>()
  /** The use that first gave the process each object. */
  private readonly sources = new WeakMap<object, MemberUse>()

  get isEmpty(): boolean {
    return this.uses.size === 0
  }

  add(use: MemberUse): void {
    this.uses.add(use)
  }

  noteResult(result: object, use: MemberUse): void {
    if (!this.sources.has(result)) this.sources.set(result, use)
  }

  noteCall({ access: { receiver, key } }: MemberUse): void {
    if (receiver === undefined || !closingKeys.includes(key)) return
    // As in `new Worker(handler).close()`.
    this.uses.delete(this.sources.get(receiver)!)
    for (const use of this.uses) if (this.listOwners(use).has(receiver)) this.uses.delete(use)
  }

  private listOwners({ access }: MemberUse): Set<object | undefined> {
    const owners = new Set([access.receiver])
    for (const owner of owners) owners.add(owner && this.sources.get(owner)?.access.receiver)
    return owners
  }
}
