// The files of an inline test (a `simulated()` call): its saved failures. They
// live beside the test file, like snapshots, because the command line cannot load a test's
// closure.

import { basename, dirname, join } from 'node:path'
import type { FailureSource } from '../../../failures/recording/create-failure-record.ts'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { digest } from '../../../platform/compiler/files.ts'
import { corpusSubfolder, readCorpus, type SavedFailure } from '../../../platform/corpus/corpus.ts'
import { createFailureSource } from '../../../platform/corpus/host.ts'
import {
  defaultCorpusName,
  listOwnerNames,
  readRequestedFailure,
} from '../../../platform/corpus/inline-failure.ts'
import { type NamedFailure, readNamedFailure } from '../../../platform/corpus/named-replay.ts'
import { formatPath, projectFolder } from '../../../platform/corpus/project.ts'
import { expandToken } from '../../../platform/corpus/token-original.ts'
import { equal } from '../../../simulator/data/equal.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import type { CallName } from '../jest/jest-state.ts'
import { identifyTestRunner } from '../scheduling/test-runners.ts'
import { classifyOwner } from '../../testing/request-owner.ts'

const slugLengthMax = 60

/** The digest separates titles that have the same slug. */
export function formatFolderName(title: string): string {
  const slug = title
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, slugLengthMax)
  return `${slug}-${digest(title)}`.replace(/^-|(?<=-)-/g, '')
}

export class FailureFiles {
  readonly testFile: string
  /** The name by which the test runner selects the test. */
  readonly testName: string | undefined
  readonly title: string
  /** False if neither an option nor the test runner names the test. */
  readonly hasTitle: boolean
  /** The test's name in saved failures: its file and a slug of its title. */
  readonly name: string
  /** The folder of saved failures; `null` if failures are neither replayed nor saved. */
  readonly corpus: string | null
  /** The base of `corpus` and `folder`. A test may change the working directory. */
  readonly workingDirectory: string = process.cwd()
  /** Whether the test has taken the failure that the environment names. */
  hasTakenRequest = false
  /** Whether no other test can own that failure, so that a token may become a file of this one. */
  ownsRequest = false
  private readonly testPath: string
  private readonly testTitle: string | undefined
  private readonly sameTitle: FailureRecord['sameTitle']
  private token: FailureRecord | undefined

  /** @param call `null` if the test runner does not say which test is running. */
  constructor(
    testFile: string | undefined,
    options: { readonly title?: string; readonly corpus?: string | false },
    call: CallName | null,
  ) {
    const title = options.title ?? call?.title
    this.testFile = testFile ?? 'test'
    this.testPath = formatPath(this.testFile, projectFolder())
    this.testName = call?.name
    this.title = title ?? 'An inline test'
    this.hasTitle = title !== undefined && testFile !== undefined
    if (options.title === undefined) {
      this.testTitle = call?.title
      this.sameTitle = call?.sameTitle
    }
    this.name = `${basename(this.testFile)}/${formatFolderName(this.title)}`
    const { corpus = formatPath(join(dirname(this.testFile), defaultCorpusName)) } = options
    this.corpus = this.hasTitle && corpus !== false ? corpus : null
  }

  /** The test's own folder in its corpus. */
  get folder(): string | null {
    return this.corpus && corpusSubfolder(this.corpus, this.name)
  }

  /** @throws UsageError if a file in the test's folder is not a saved failure. */
  readSaved(): readonly SavedFailure[] {
    if (this.folder === null) return []
    const { saved, unreadable } = readCorpus(this.folder)
    const [broken] = unreadable
    if (broken === undefined) return saved.filter(({ failure }) => this.mayOwn(failure))
    throw new UsageError(
      `The saved failure ${broken.path} cannot be read: ${broken.reason} Restore it from version control, or delete it.`,
    )
  }

  /** Returns the one failure that the `replay` option or the environment selects, if any. */
  readSelected(replay: string | undefined, scenario: Scenario): NamedFailure | null {
    const named = replay === undefined ? readRequestedFailure() : readNamedFailure(replay)
    if (named === null) return null
    const selected =
      named.path === undefined ? this.resolveToken(expandToken(scenario, named.failure)) : named
    if (replay === undefined) {
      const hasName = listOwnerNames(selected).includes(this.name) && this.mayOwn(selected.failure)
      const owner = hasName ? classifyOwner(named, this.testFile) : 'other'
      this.hasTakenRequest = owner !== 'other'
      this.ownsRequest = owner === 'own'
      if (!this.hasTakenRequest) return null
    }
    if (selected.path === undefined) this.token = selected.failure
    return selected
  }

  /** Prefers the test's file of the same failure, which also has its schedule. */
  private resolveToken(token: FailureRecord): NamedFailure {
    const saved = this.folder === null ? [] : readCorpus(this.folder).saved
    const file = saved.find(
      ({ failure }) =>
        failure.fromToken === token.fromToken ||
        (['scenario', 'sameTitle', 'hash', 'plan'] as const).every((field) =>
          equal(failure[field], token[field]),
        ),
    )
    return file ?? { failure: token }
  }

  /** Once a test with this title is added or removed, a position says nothing, and all replay it. */
  private mayOwn({ sameTitle }: FailureRecord): boolean {
    return (
      sameTitle?.count !== this.sameTitle?.count || sameTitle?.position === this.sameTitle?.position
    )
  }

  /** Tells apart the HTML reports of tests with equal names. */
  get reportKey(): string {
    return this.sameTitle ? `${this.testFile} ${this.sameTitle.position}` : this.testFile
  }

  /** The fields of a saved failure that identify its test, and those that a token passes on. */
  get source(): FailureSource &
    Pick<
      FailureRecord,
      | 'test'
      | 'testPath'
      | 'testTitle'
      | 'sameTitle'
      | 'testRunner'
      | 'fromToken'
      | 'original'
      | 'isShrunk'
    > {
    const testRunner = identifyTestRunner()
    return {
      ...createFailureSource(this.name),
      ...(this.testName !== undefined && { test: this.testName }),
      testPath: this.testPath,
      ...(this.testTitle !== undefined && { testTitle: this.testTitle }),
      ...(this.token?.fromToken && { fromToken: this.token.fromToken }),
      ...(this.token?.original && { original: this.token.original }),
      ...(this.token?.isShrunk && { isShrunk: true }),
      ...(this.sameTitle && { sameTitle: this.sameTitle }),
      ...(testRunner !== 'vitest' && { testRunner }),
    }
  }
}
