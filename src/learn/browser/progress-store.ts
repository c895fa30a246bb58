import { signal } from '@preact/signals'
import { type Progress, progressFormat } from '../exercises/progress.ts'

const emptyProgress: Progress = { format: progressFormat, done: [], hints: {} }

/** A student's answers and progress: in `localStorage` if available, otherwise in memory. */
export function createProgressStore(course: string) {
  const progress = signal(emptyProgress)

  const prefix = `lightcone: ${course}: `
  const persistent = tryLocalStorage()
  /** Whether the data survives closing the page. */
  const isPersistent = persistent !== null
  const storage = persistent ?? new MemoryStorage()
  readProgress()
  // Another tab may update the progress.
  addEventListener('storage', readProgress)

  function getAnswer(exercise: string): string | null {
    return storage.getItem(prefix + exercise)
  }

  /** Passing `null` deletes the answer. */
  function saveAnswer(exercise: string, text: string | null): void {
    if (text === null) storage.removeItem(prefix + exercise)
    else storage.setItem(prefix + exercise, text)
  }

  function markDone(exercises: readonly string[]): void {
    saveProgress({ done: [...new Set([...progress.value.done, ...exercises])] })
  }

  function recordHints(exercise: string, count: number): void {
    const { hints } = progress.value
    saveProgress({ hints: { ...hints, [exercise]: Math.max(hints[exercise] ?? 0, count) } })
  }

  function saveProgress(changed: Partial<Progress>): void {
    progress.value = { ...progress.value, ...changed }
    storage.setItem(`${prefix}progress`, JSON.stringify(progress.value))
  }

  function readProgress(): void {
    const text = storage.getItem(`${prefix}progress`)
    if (text !== null) progress.value = JSON.parse(text)
  }

  return { isPersistent, progress, getAnswer, saveAnswer, markDone, recordHints }
}

export type ProgressStore = ReturnType<typeof createProgressStore>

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
