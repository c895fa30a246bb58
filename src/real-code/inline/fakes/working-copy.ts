// A caller's copy of some of a fake's data, whose changes can be written back: the arguments of a
// callback, or a field of a document.

import { deleteEntry, type Entries, listChangedKeys, readEntries, writeEntry } from '../entries.ts'

/** Each function reuses the objects in `copies`, and adds those that it creates. */
export interface Copier {
  toCaller(value: unknown, copies: Map<object, object>): unknown
  toFake(value: unknown, copies: Map<object, object>): unknown
}

/** An object of the fake and its copy, with their entries when they last agreed. */
interface Pair {
  readonly original: object
  readonly originalEntries: Entries
  readonly copyEntries: Entries
}

export class WorkingCopy {
  readonly value: unknown
  private readonly copier: Copier
  private readonly pairs = new Map<object, Pair>()

  constructor(original: unknown, copier: Copier) {
    const copies = new Map<object, object>()
    this.copier = copier
    this.value = copier.toCaller(original, copies)
    for (const [part, copy] of copies) this.link(copy, part)
  }

  /** Takes over the fake's changes, in the objects that the caller has not changed. */
  refresh(): void {
    const copies = new Map([...this.pairs].map(([copy, { original }]) => [original, copy]))
    const toCaller = (value: unknown) => this.copier.toCaller(value, copies)
    for (const [original, copy] of copies) {
      const pair = this.pairs.get(copy)
      if (pair && hasChanged(copy, pair.copyEntries)) continue
      if (pair) prepareChanges(pair.originalEntries, readEntries(original), copy, toCaller)()
      this.link(copy, original)
    }
  }

  /** Lists the objects of the fake that a write would change. */
  listChangedOriginals(): object[] {
    return [...this.pairs]
      .filter(([copy, { copyEntries }]) => hasChanged(copy, copyEntries))
      .map(([, { original }]) => original)
  }

  /** Collects the caller's changes so far, and returns a function that writes them in place. */
  prepareWrite(): () => void {
    const originals = new Map([...this.pairs].map(([copy, { original }]) => [copy, original]))
    const toFake = (value: unknown) => this.copier.toFake(value, originals)
    const writes: (() => void)[] = []
    // The loop also reaches the objects that `toFake` adds, which need only a link.
    for (const [copy, original] of originals) {
      const entries = readEntries(copy)
      const pair = this.pairs.get(copy)
      if (pair && !hasChanged(copy, pair.copyEntries)) continue
      if (pair) writes.push(prepareChanges(pair.copyEntries, entries, original, toFake))
      writes.push(() => this.link(copy, original, entries))
    }
    return () => {
      for (const write of writes) write()
    }
  }

  /** Returns a new original with the caller's changes, and leaves the old one as it is. */
  replaceOriginal(): unknown {
    const originals = new Map<object, object>()
    const replacement = this.copier.toFake(this.value, originals)
    this.pairs.clear()
    for (const [copy, original] of originals) this.link(copy, original)
    return replacement
  }

  private link(copy: object, original: object, copyEntries = readEntries(copy)): void {
    this.pairs.set(copy, { original, originalEntries: readEntries(original), copyEntries })
  }
}

function hasChanged(value: object, before: Entries): boolean {
  return listChangedKeys(before, readEntries(value)).length > 0
}

/** Converts the changed entries now, and returns a function that writes them to `target`. */
function prepareChanges(
  before: Entries,
  after: Entries,
  target: object,
  convert: (value: unknown) => unknown,
): () => void {
  const changes = listChangedKeys(before, after).map((key) => ({
    key: convert(key),
    value: convert(after.get(key)),
    isDeleted: !after.has(key),
  }))
  return () => {
    for (const { key, value, isDeleted } of changes)
      if (isDeleted) deleteEntry(target, key)
      else writeEntry(target, key, value)
  }
}
