// A document is an object with both data and methods that a fake hands out, such as an ORM's row or
// a queue's job. It stays with the fake, because its methods may close over it. Its nested data may
// be those of the stored row, as in `{ ...row, save }`, so the caller gets working copies of them.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import { type Copier, WorkingCopy } from './working-copy.ts'

export interface DocumentSource {
  /** The method that handed it out. */
  readonly method: string
  /** Whether it is a callback's argument, whose changes the fake expects in place. */
  readonly isDraft: boolean
  readonly copier: Copier
  readonly holdsAny: (objects: readonly object[]) => boolean
}

interface Field {
  original: unknown
  readonly copy: WorkingCopy
}

export class FakeDocument {
  readonly target: object
  readonly source: DocumentSource
  private readonly fields = new Map<PropertyKey, Field>()
  private readonly children = new Map<object, FakeDocument>()

  constructor(target: object, source: DocumentSource) {
    this.target = target
    this.source = source
  }

  /** Returns the document for a field that has methods itself. */
  getChild(value: object): FakeDocument {
    return getOrCreate(this.children, value, () => new FakeDocument(value, this.source))
  }

  /** Returns the caller's copy of a field, which follows the fake's until the caller changes it. */
  readField(key: PropertyKey, original: object): unknown {
    const field = this.fields.get(key)
    if (field?.original === original) field.copy.refresh()
    else this.fields.set(key, { original, copy: new WorkingCopy(original, this.source.copier) })
    return this.fields.get(key)!.copy.value
  }

  /** Call it when one of its methods has returned to the caller. */
  refresh(): void {
    for (const { copy } of this.fields.values()) copy.refresh()
  }

  /** Call it before the fake's code uses the document, and call its result when that code starts. */
  prepareWrite(): () => void {
    const writes = [...this.children.values()].map((child) => child.prepareWrite())
    for (const [key, field] of this.fields) {
      const changed = field.copy.listChangedOriginals()
      if (changed.length === 0 || Reflect.get(this.target, key) !== field.original) continue
      if (this.source.isDraft) writes.push(field.copy.prepareWrite())
      else if (!this.source.holdsAny(changed)) field.copy.prepareWrite()()
      else if (Object.isFrozen(this.target)) writes.push(field.copy.prepareWrite())
      else {
        // Only the method decides whether the stored row changes.
        field.original = field.copy.replaceOriginal()
        Reflect.set(this.target, key, field.original)
      }
    }
    return () => {
      for (const write of writes) write()
    }
  }
}
