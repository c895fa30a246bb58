import { type StatsListener, unwatchFile, watchFile } from 'node:fs'

/** ms: half of it is added to the wait for each verdict. */
const interval = 40

/**
 * Calls whenever one of the files changes. They are looked at, not listened to: so it works with every editor, and on
 * every disk.
 * @returns what ends it
 */
export function watchSaves(paths: readonly string[], onSave: StatsListener): () => void {
  for (const path of paths) watchFile(path, { interval }, onSave)
  return () => {
    for (const path of paths) unwatchFile(path, onSave)
  }
}
