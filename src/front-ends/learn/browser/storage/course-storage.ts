import { signal } from '@preact/signals'
import { digestText } from '../../exercises/text-digest.ts'
import {
  type Entry,
  formatKey,
  hasKind,
  type Key,
  type Kind,
  parseEntry,
  readItems,
  type StoredValues,
  type VersionReason,
} from './stored-format.ts'

/**
 * One course's entries: a copy in memory that follows other tabs, and writes through to
 * `localStorage`. Reading it subscribes a component to its changes.
 *
 * A write that the browser refuses stays in memory, and is tried again with the next. Two rules
 * protect a stored answer: it is not overwritten while a version of that exercise is unsaved, and it
 * becomes a version if the tab that overwrites it has not seen it.
 */
export class CourseStorage {
  /** Why some entries are only in memory. */
  readonly problem = signal<'full' | 'disabled' | null>(null)
  readonly course: string
  private readonly entries = new Map<string, Entry>()
  /** The keys that are only in memory, each with the stored value that this tab last saw. */
  private readonly unsaved = new Map<string, string | null>()
  private readonly revision = signal(0)

  constructor(course: string) {
    this.course = course
    this.refresh()
    addEventListener('storage', (event) => this.follow(event))
    // A page in the back-forward cache receives no events.
    addEventListener('pageshow', ({ persisted }) => persisted && this.refresh())
    addEventListener('beforeunload', (event) => {
      if (this.listUnsaved().some(({ kind }) => kind === 'answer' || kind === 'version'))
        event.preventDefault()
    })
  }

  get<K extends Kind>(kind: K, name: string, detail = ''): StoredValues[K] | undefined {
    this.revision.value
    const entry = this.entries.get(formatKey({ course: this.course, kind, name, detail }))
    return entry?.value as StoredValues[K] | undefined
  }

  /** Leaves out damaged entries. */
  list<K extends Kind>(kind: K): (Key<K> & { readonly value: StoredValues[K] })[] {
    this.revision.value
    return [...this.entries.values()].flatMap((entry) =>
      hasKind(entry, kind) && entry.value !== undefined ? [{ ...entry, value: entry.value }] : [],
    )
  }

  set<K extends Kind>(kind: K, name: string, value: StoredValues[K], detail = ''): void {
    this.stage(kind, name, value, detail)
    this.save()
  }

  setAnswer(name: string, text: string | null): void {
    this.set('answer', name, { text, base: digestAnswer(this.get('answer', name)) })
  }

  keepVersion(name: string, text: string, reason: VersionReason): void {
    this.stageVersion(name, text, reason)
    this.save()
  }

  keepDamaged(name: string, raw: string): void {
    this.stageDamaged(name, raw)
    this.save()
  }

  private stage<K extends Kind>(
    kind: K,
    name: string,
    value: StoredValues[K],
    detail: string,
  ): void {
    const entry = { course: this.course, kind, name, detail, value, raw: JSON.stringify(value) }
    const key = formatKey(entry)
    const previous = this.entries.get(key)?.raw ?? null
    if (previous === entry.raw) return
    if (!this.unsaved.has(key)) this.unsaved.set(key, previous)
    this.entries.set(key, entry)
  }

  private stageVersion(name: string, text: string, reason: VersionReason): void {
    this.stage('version', name, { text, reason, at: Date.now() }, digestText(text))
  }

  private stageDamaged(name: string, raw: string): void {
    const digest = digestText(raw)
    if (this.get('damaged', name, digest) === undefined)
      this.stage('damaged', name, { raw, isDismissed: false }, digest)
  }

  /** Keeps a stored answer that is, or has been, overwritten by a tab that did not see it. */
  private stageUnseen({ name, raw, value }: Entry<'answer'>): void {
    if (value === undefined) this.stageDamaged(name, raw)
    else if (value.text !== null) this.stageVersion(name, value.text, 'other-tab')
  }

  private listUnsaved(): Entry[] {
    return [...this.unsaved.keys()].map((key) => this.entries.get(key)!)
  }

  private save(): void {
    for (const { name, raw, value } of [...this.entries.values()])
      if (value === undefined) this.stageDamaged(name, raw)
    try {
      const answers = this.listUnsaved().filter(({ kind }) => kind === 'answer')
      for (const key of answers.map(formatKey)) {
        const stored = localStorage.getItem(key)
        if (stored !== null && stored !== this.unsaved.get(key))
          this.stageUnseen(parseEntry(key, stored) as Entry<'answer'>)
        this.unsaved.set(key, stored)
      }
      for (const entry of this.listUnsaved()) if (entry.kind !== 'answer') this.write(entry)
      const copies = this.listUnsaved().filter(
        ({ kind }) => kind === 'version' || kind === 'damaged',
      )
      for (const entry of answers)
        if (!copies.some(({ name }) => name === entry.name)) this.write(entry)
      this.problem.value = this.unsaved.size > 0 ? 'full' : null
    } catch {
      this.problem.value = 'disabled'
    }
    this.revision.value = this.revision.peek() + 1
  }

  /** @throws Error if storage is disabled. If it is full, the entry stays unsaved. */
  private write(entry: Entry): void {
    const key = formatKey(entry)
    try {
      localStorage.setItem(key, entry.raw)
      this.unsaved.delete(key)
    } catch (error) {
      if ((error as Error).name !== 'QuotaExceededError') throw error
    }
  }

  private follow({ key, oldValue, newValue }: StorageEvent): void {
    if (key === null || newValue === null) {
      this.refresh()
      return
    }
    const written = parseEntry(key, newValue)
    if (written?.course !== this.course) return
    // Two tabs may write at once, each before the other's value has reached it.
    if (hasKind(written, 'answer') && oldValue !== null) {
      const replaced = parseEntry(key, oldValue) as Entry<'answer'>
      if (written.value?.base !== digestAnswer(replaced.value)) this.stageUnseen(replaced)
    }
    // The event may be older than this tab's last write.
    this.load(key, localStorage.getItem(key) ?? newValue)
    this.save()
  }

  /** Reads all entries, and stores again those that were cleared while the page was open. */
  private refresh(): void {
    const items = readItems()
    for (const key of this.entries.keys()) if (!items.has(key)) this.unsaved.set(key, null)
    for (const [key, raw] of items) this.load(key, raw)
    this.save()
  }

  private load(key: string, raw: string): void {
    const entry = parseEntry(key, raw)
    if (entry?.course !== this.course || this.unsaved.has(key)) return
    this.entries.set(key, entry)
  }
}

function digestAnswer(answer: StoredValues['answer'] | undefined): string | null {
  const text = answer?.text ?? null
  return text === null ? null : digestText(text)
}
