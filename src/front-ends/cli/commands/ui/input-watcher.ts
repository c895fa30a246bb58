import { setTimeout } from 'node:timers/promises'
import { type InputReport, readInputStamp } from '../../../../platform/compiler/input-reports.ts'
import { findImportedFiles } from '../../../../platform/runner/loader/imported-files.ts'

/** On average, polling delays the reaction to a save by half of this interval. */
const POLL_INTERVAL_MS = 40

/** Watches the files of one round. It polls, which works with every editor and file system. */
export class InputWatcher {
  /** By path: the file as the round first found it. */
  private readonly stamps = new Map<string, string>()

  async add({ path, stamp, isNative }: InputReport): Promise<void> {
    if (!this.stamps.has(path)) this.stamps.set(path, stamp)
    if (!isNative) return
    for (const imported of await findImportedFiles(path))
      await this.add({ path: imported, stamp: readInputStamp(imported) })
  }

  /** Resolves once a file has been changed, created or removed, or `signal` has aborted. */
  async waitForSave(signal: AbortSignal): Promise<void> {
    const hasChanged = ([path, stamp]: [string, string]) => readInputStamp(path) !== stamp
    while (!signal.aborted && ![...this.stamps].some(hasChanged)) await setTimeout(POLL_INTERVAL_MS)
  }
}
