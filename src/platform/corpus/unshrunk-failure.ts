// Shrinking may take minutes, and its process may be killed. A failure is therefore saved as it was
// found, and replaced afterwards. At every moment one of the two is on disk. Only a file that this
// object created, and that nobody has changed since, is ever overwritten or removed.

import { readFileSync, rmSync } from 'node:fs'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { corpusPath, locateFailure, saveFailure, writeFailure } from './corpus.ts'
import { formatFailureJson } from './failure-json.ts'

export class UnshrunkFailure {
  /** `undefined` unless it was saved. `replace` tries again, and throws the error. */
  path: string | undefined
  private readonly folder: string
  /** `undefined` unless this object created the file. */
  private writtenText: string | undefined

  /** @param folder The corpus. */
  constructor(folder: string) {
    this.folder = folder
  }

  /** Saves the failure as it was found. */
  save(failure: FailureRecord): void {
    try {
      const { path, isNew } = saveFailure(this.folder, failure)
      this.path = path
      if (isNew) this.writtenText = formatFailureJson(failure)
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
    }
  }

  /** @throws UsageError if the shrunk failure cannot be written. The unshrunk one then remains. */
  replace(shrunk: FailureRecord): ReturnType<typeof saveFailure> {
    const { folder, path } = this
    // Two plans may have the same run, and so the same file name.
    const hasSamePath =
      path === corpusPath(folder, shrunk) || path === locateFailure(folder, shrunk)
    if (hasSamePath && this.ownsFile()) {
      writeFailure(path, shrunk)
      return { path, isNew: true }
    }
    const saved = saveFailure(folder, shrunk)
    if (saved.path !== path) this.discard()
    return saved
  }

  discard(): void {
    if (this.ownsFile()) rmSync(this.path!, { force: true })
  }

  private ownsFile(): boolean {
    try {
      return this.path !== undefined && readFileSync(this.path, 'utf8') === this.writtenText
    } catch {
      return false
    }
  }
}
