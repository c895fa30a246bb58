// The files of an inline test (a `simulated()` call): its saved failures. They
// live beside the test file, like snapshots, because the command line cannot load a test's
// closure.

import { corpusSubfolder, readCorpus, type SavedFailure } from '../../../platform/corpus/corpus.ts'
import type { CurrentTest } from '../../../platform/corpus/current-test.ts'
import { describeRunningTest, numberCall } from '../../../platform/corpus/current-test.ts'
import { type NamedFailure, readNamedFailure } from '../../../platform/corpus/named-replay.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Scenario } from '../../../simulator/simulation/scenario/scenario.ts'
import { type CallSource, resolveToken, TestCall } from '../../testing/test-call.ts'

export class FailureFiles extends TestCall {
  readonly title: string
  /** False if neither an option nor the test runner names the test. */
  readonly hasTitle: boolean
  /** The folder of saved failures; `null` if failures are neither replayed nor saved. */
  readonly corpus: string | null
  /** Whether a new failure is written to `corpus`. The files there are replayed either way. */
  readonly savesFailures: boolean
  /** The base of `corpus` and `folder`. A test may change the working directory. */
  readonly workingDirectory: string = process.cwd()
  private readonly testTitle: string | undefined

  /** @param call `null` outside vitest and Jest, and among concurrent tests. */
  constructor(
    testFile: string | undefined,
    options: { readonly title?: string; readonly corpus?: string | false; readonly save?: boolean },
    call: Pick<CurrentTest, 'title' | 'sameTitle'> | null,
  ) {
    const given = options.title ?? call?.title
    const runningTitle = describeRunningTest().title
    const unnumbered = given ?? runningTitle ?? 'An inline test'
    const isOfTest = options.title === undefined
    super(testFile, given ?? numberCall(unnumbered), isOfTest ? call?.sameTitle : undefined)
    this.title = unnumbered
    this.testTitle = isOfTest ? call?.title : undefined
    this.hasTitle = (given ?? runningTitle) !== undefined && testFile !== undefined
    const { corpus = this.ownCorpus } = options
    // Under node:test and mocha, a test without the option `title` saves only on request.
    this.savesFailures = options.save ?? (given ?? options.corpus) !== undefined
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

  /** Returns the one failure that the environment or the `replay` option selects, if any. */
  readSelected(replay: string | undefined, scenario: Scenario): NamedFailure | null {
    const requested = this.takeFailure(scenario, this.folder)
    if (requested !== null || replay === undefined) return requested
    const selected = resolveToken(readNamedFailure(replay), scenario, this.folder)
    if (selected.path === undefined) this.token = selected.failure
    return selected
  }

  override get source(): CallSource {
    return { ...super.source, ...(this.testTitle !== undefined && { testTitle: this.testTitle }) }
  }
}
