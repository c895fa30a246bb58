import { signal } from '@preact/signals'
import { type Progress, progressFormat } from '../exercises/progress.ts'

const emptyProgress: Progress = { format: progressFormat, done: [], hints: {} }

/** A student's answers and progress: in `localStorage` if available, otherwise in memory. */
export class ProgressStore {
  /** Whether the data survives closing the page. */
  readonly isPersistent: boolean
  readonly progress = signal(emptyProgress)
  private readonly storage: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>
  private readonly prefix: string

  constructor(course: string) {
    this.prefix = `lightcone: ${course}: `
    const persistent = tryLocalStorage()
    this.isPersistent = persistent !== null
    this.storage = persistent ?? new MemoryStorage()
    this.readProgress()
    // Another tab may update the progress.
    addEventListener('storage', () => this.readProgress())
  }

  getAnswer(exercise: string): string | null {
    return this.storage.getItem(this.prefix + exercise)
  }

  /** Passing `null` deletes the answer. */
  saveAnswer(exercise: string, text: string | null): void {
    if (text === null) this.storage.removeItem(this.prefix + exercise)
    else this.storage.setItem(this.prefix + exercise, text)
  }

  markDone(exercises: readonly string[]): void {
    this.saveProgress({ done: [...new Set([...this.progress.value.done, ...exercises])] })
  }

  recordHints(exercise: string, count: number): void {
    const { hints } = this.progress.value
    this.saveProgress({ hints: { ...hints, [exercise]: Math.max(hints[exercise] ?? 0, count) } })
  }

  private saveProgress(changed: Partial<Progress>): void {
    this.progress.value = { ...this.progress.value, ...changed }
    this.storage.setItem(`${this.prefix}progress`, JSON.stringify(this.progress.value))
  }

  private readProgress(): void {
    const text = this.storage.getItem(`${this.prefix}progress`)
    if (text !== null) this.progress.value = JSON.parse(text)
  }
}

/** `null` if the browser has storage disabled. */
function tryLocalStorage(): Storage | null {
  try {
    localStorage.setItem('lightcone', '')
    localStorage.removeItem('lightcone')
    return localStorage
  } catch {
    return null
  }
}

class MemoryStorage {
  private readonly items = new Map<string, string>()

  getItem(name: string): string | null {
    return this.items.get(name) ?? null
  }

  setItem(name: string, text: string): void {
    this.items.set(name, text)
  }

  removeItem(name: string): void {
    this.items.delete(name)
  }
}
