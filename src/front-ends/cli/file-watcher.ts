import { type StatsListener, unwatchFile, watchFile } from 'node:fs'

/** On average, polling delays the reaction to a save by half of this interval. */
const POLL_INTERVAL_MS = 40

/**
 * Calls `onSave` whenever one of the files changes. Polls instead of using change events, which
 * works with every editor and file system.
 * @returns a function that stops watching
 */
export function watchSaves(paths: readonly string[], onSave: StatsListener): () => void {
  for (const path of paths) watchFile(path, { interval: POLL_INTERVAL_MS }, onSave)
  return () => {
    for (const path of paths) unwatchFile(path, onSave)
  }
}
