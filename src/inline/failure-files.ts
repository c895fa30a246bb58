// The files of an inline test (a `simulated()` call): its saved failures and its HTML report. Saved
// failures live beside the test file, like snapshots, because the command line cannot load a test's
// closure and would prune them from the project's corpus.

import { createHash } from 'node:crypto'
import { mkdirSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { corpusSubfolder, readCorpus, type SavedFailure, saveFailure } from '../corpus/corpus.ts'
import { projectFolder } from '../corpus/project.ts'
import type { FailureRecord } from '../explore/replay/failure-record.ts'
import { UsageError } from '../simulator/kernel/errors.ts'

const slugLengthMax = 60

export class FailureFiles {
  /** The test's name in saved failures: its file and a slug of its title. */
  readonly name: string
  /** The folder of saved failures; `null` if failures are neither replayed nor saved. */
  private readonly corpus: string | null
  readonly testFile: string

  /** @param corpus The user's `corpus` option. */
  constructor(testFile: string, title: string, corpus: string | false | undefined) {
    const slug = title
      .toLowerCase()
      .replace(/[^a-z0-9]+/g, '-')
      .slice(0, slugLengthMax)
    // The digest separates titles that have the same slug.
    this.name = `${basename(testFile)}/${`${slug}-${digest(title)}`.replace(/^-|(?<=-)-/g, '')}`
    this.testFile = testFile
    const defaultCorpus = relative(process.cwd(), join(dirname(testFile), '__failures__'))
    this.corpus = corpus === false ? null : (corpus ?? defaultCorpus)
  }

  /** @throws UsageError if a file in the test's folder is not a saved failure. */
  readSaved(): readonly SavedFailure[] {
    if (this.corpus === null) return []
    const { saved, unreadable } = readCorpus(corpusSubfolder(this.corpus, this.name))
    const [broken] = unreadable
    if (broken === undefined) return saved
    throw new UsageError(
      `The saved failure ${broken.path} cannot be read: ${broken.reason} Restore it from version control, or delete it.`,
    )
  }

  /** Returns the path of the saved file; `null` if there is no corpus. */
  save(failure: FailureRecord): string | null {
    return this.corpus === null ? null : saveFailure(this.corpus, failure).path
  }

  /** Writes the report, replacing the test's previous one, and returns its absolute path. */
  writeReport(html: string): string {
    const folder = join(projectFolder(), 'node_modules/.cache/lightcone-reports')
    const path = join(folder, `${basename(this.name)}-${digest(this.testFile)}.html`)
    mkdirSync(folder, { recursive: true })
    writeFileSync(path, html)
    return path
  }
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 6)
}
