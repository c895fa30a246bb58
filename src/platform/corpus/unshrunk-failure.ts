// Shrinking may take minutes, and its process may be killed. A failure is therefore saved as it was
// found, and replaced afterwards. At every moment one of the two is on disk. Only a file that this
// object created, and that nobody has changed since, is ever overwritten or removed.

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import { corpusPath, locateFailure, saveFailure, writeFailure } from './corpus.ts'
import { usesNodeTest } from './current-test.ts'
import { formatFailureJson } from './failure-json.ts'
import { parseTestFileName } from './inline-failure.ts'

const stubText = '// `node --test` takes this folder for a test, and needs a module in it.\n'

export class UnshrunkFailure {
  /** `undefined` unless it was saved. `replace` tries again, and throws the error. */
  path: string | undefined
  /** The module that `node --test` needs beside the file, if any. */
  stub: string | undefined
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
      this.addStub(path, failure)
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
    this.addStub(saved.path, shrunk)
    if (saved.path !== path) this.discard()
    return saved
  }

  discard(): void {
    if (this.ownsFile()) rmSync(this.path!, { force: true })
  }

  /** `node --test` takes the folder that is named after a test file for a test, and loads it. */
  private addStub(savedPath: string, { scenario, testRunner }: FailureRecord): void {
    if (testRunner !== 'node' || !usesNodeTest() || parseTestFileName(scenario) === null) return
    const path = `${dirname(dirname(savedPath))}/index.js`
    try {
      if (!existsSync(path)) writeFileSync(path, stubText)
      this.stub = path
    } catch {
      // The failure is saved all the same, and `node --test` names the folder that it cannot load.
    }
  }

  private ownsFile(): boolean {
    try {
      return this.path !== undefined && readFileSync(this.path, 'utf8') === this.writtenText
    } catch {
      return false
    }
  }
}
