// Finds the changes to a fake's objects that `SharedValues` cannot follow: those behind a proxy, and
// those that a method makes to an object which may be either a row or a handle. Correct code makes
// them too, so they get a note. The inspector is slow, so a test examines only the first of each kind.

import { increment } from '../../../../simulator/data/collections.ts'
import { className, isObject } from '../../../../simulator/data/kind.ts'
import { DiagnosticSet } from '../../../../simulator/kernel/diagnostics.ts'
import { readEntries } from '../../entries.ts'
import { hasBehaviour, isPlatformObject } from '../../values.ts'
import { listClosureState, readPrivateFields } from '../held-objects.ts'
import { createMethodNote, createProxyNote, type Subject } from './sharing-messages.ts'

const examinationsMax = 16

export class UncheckedRows {
  readonly notes = new DiagnosticSet()
  private readonly counts = new Map<string, number>()

  /** Call it for a changed object that the fake holds, if at all, only behind a proxy. */
  checkProxies(fake: string, subject: Subject, isHeld: () => boolean): void {
    if (this.allowsExamination(fake, subject, '') && isHeld())
      this.notes.add(createProxyNote(fake, subject))
  }

  /** Call it when a method of a result starts, and call the returned function when it has ended. */
  watchMethod(fake: string, subject: Subject, method: string, isHeld: () => boolean): () => void {
    if (!this.allowsExamination(fake, subject, method) || !isHeld()) return () => {}
    const before = listState(subject.value)
    return () => {
      const after = listState(subject.value)
      if (after.length !== before.length || after.some((item, at) => !Object.is(item, before[at])))
        this.notes.add(createMethodNote(fake, subject, `${method}()`))
    }
  }

  /** Call it when an async method of a result has changed an object that is nested in it. */
  noteNestedChange(fake: string, subject: Subject): void {
    this.notes.add(createMethodNote(fake, subject, 'an async method'))
  }

  private allowsExamination(fake: string, subject: Subject, method: string): boolean {
    const kind = `${fake}.${subject.method} ${className(subject.value)}.${method}`
    return increment(this.counts, kind) <= examinationsMax
  }
}

/** Lists the keys and values of an object's fields and closure, and of the data in them. */
function listState(root: object): unknown[] {
  const state: unknown[] = []
  const pending = new Set([root, listClosureState(root)])
  for (const value of pending)
    for (const item of [...readEntries(value), ...readPrivateFields(value)].flat()) {
      state.push(item)
      if (isObject(item) && !hasBehaviour(item) && !isPlatformObject(item)) pending.add(item)
    }
  return state
}
