import { signal } from '@preact/signals'
import { type Progress, progressFormat } from '../exercises/progress.ts'

const emptyProgress: Progress = { format: progressFormat, done: [], hints: {} }

/** A student's answers and progress: in `localStorage` if available, otherwise in memory. */
export function createProgressStore(course: string) {
  const progress = signal(emptyProgress)

  const prefix = `lightcone: ${course}: `
  const storage = tryLocalStorage()
  /** Whether the data survives closing the page. */
  const isPersistent = storage !== null
  const memory = new Map<string, string | null>()
  readProgress()
  // Another tab may update the progress.
  addEventListener('storage', readProgress)

  function read(name: string): string | null {
    return storage?.getItem(prefix + name) ?? memory.get(name) ?? null
  }

  /** Passing `null` deletes the item. */
  function write(name: string, text: string | null): void {
    if (storage === null) memory.set(name, text)
    else if (text === null) storage.removeItem(prefix + name)
    else storage.setItem(prefix + name, text)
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
    write('progress', JSON.stringify(progress.value))
  }

  function readProgress(): void {
    const text = read('progress')
    if (text !== null) progress.value = JSON.parse(text)
  }

  return { isPersistent, progress, getAnswer: read, saveAnswer: write, markDone, recordHints }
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
