// A call that tests a scenario. If a file exports the scenario, its failures belong to that file, and
// go to the project's corpus. Otherwise they belong to the call, like those of an inline test.

import { resolve } from 'node:path'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { corpusSubfolder, readCorpus, type SavedFailure } from '../../platform/corpus/corpus.ts'
import { describeRunningTest, numberCall } from '../../platform/corpus/current-test.ts'
import { createFailureSource } from '../../platform/corpus/host.ts'
import { listOwnerNames, type ReplayRequest } from '../../platform/corpus/inline-failure.ts'
import type { NamedFailure } from '../../platform/corpus/named-replay.ts'
import {
  defaultCorpusFolder,
  formatPath,
  isFile,
  projectFolder,
} from '../../platform/corpus/project.ts'
import type { SearchOptions } from '../../platform/corpus/token.ts'
import type { CapturedStack } from '../../real-code/inline/stack-frames.ts'
import { UsageError } from '../../simulator/kernel/errors.ts'
import type { Property } from '../../simulator/properties/property.ts'
import { noCrash } from '../../simulator/simulation/properties/property-checker.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { contradictsFixedParameters } from '../../simulator/simulation/scenario/swarm.ts'
import { declaresProperty, withOnlyProperty } from './property-under-test.ts'
import { locateScenario, type ScenarioLocation } from './scenario-file.ts'
import { type CallSource, TestCall } from './test-call.ts'
import { ignoreFileErrors, listUnusedFolders } from './unused-folders.ts'

interface CallOptions {
  readonly file?: string
  readonly corpus?: string | false
  readonly save?: boolean
}

interface CallDetails {
  /**
   * - `run`: it is given its run. A property of fast-check makes any number of such calls, so they
   *   are not numbered.
   * - `negated`: it expects a failure.
   */
  readonly kind: 'seeds' | 'check' | 'run' | 'negated'
  readonly testFile: string | undefined
  /** The only one under test, if any. */
  readonly property?: Property | null
  /** The scenario with the parameters of one test of a suite. */
  readonly variant?: Scenario
  /** By default, the current one. */
  readonly stack?: CapturedStack
}

export class ScenarioCall extends TestCall {
  /** With only the properties under test. */
  readonly scenario: Scenario
  readonly location: ScenarioLocation
  /** The folder in which a new failure is saved, if any. */
  readonly corpus: string | undefined
  /** Whether the option `save` would have an effect. */
  readonly offersSaving: boolean
  /** The only failure to run, if the environment names one of this call's. */
  readonly request: NamedFailure | null
  /** Replaces options of the call, if the environment asks it to repeat a search. */
  readonly search: SearchOptions
  private readonly kind: CallDetails['kind']
  /** `null` unless the command line can check the scenario's property. */
  private readonly fileName: string | null

  /** @throws UsageError if the options contradict each other, or the request cannot be read. */
  constructor(scenario: Scenario, options: CallOptions, details: CallDetails) {
    const { kind, testFile, property = null, variant = scenario } = details
    const subject = kind === 'run' ? `a run of ${scenario.title}` : scenario.title
    const title = [describeRunningTest().title ?? [], subject].flat().join(' > ')
    super(testFile, kind === 'run' ? title : numberCall(title))
    const location = locateScenario(scenario, { file: options.file, test: testFile })
    this.kind = kind
    this.stack = details.stack ?? this.stack
    this.scenario = withOnlyProperty(variant, property)
    this.fileName = declaresProperty(scenario, property) ? location.name : null
    const { corpus = this.fileName === null ? this.ownCorpus : defaultCorpusFolder() } = options
    if (options.save && corpus === false)
      throw new UsageError(
        'Expected a corpus to save failures in, got corpus: false with save: true.',
      )
    const folder = corpus !== false && (kind === 'seeds' || kind === 'check') ? corpus : null
    this.corpus = (options.save && folder) || undefined
    this.offersSaving = folder !== null && !options.save
    const ownFolder = folder && corpusSubfolder(folder, this.fileName ?? this.name)
    this.search = this.takeSearch()
    this.request = this.takeFailure(this.scenario, ownFolder)
    this.location = { ...location, call: this }
  }

  /** Reads the failures that this call may have saved before its test file moved to another folder. */
  readLeftBehind(): SavedFailure[] {
    if (this.fileName !== null) return []
    const { name, test, ownCorpus: corpus } = this
    const call = { name, test, title: this.scenario.title, workingDirectory: '.', corpus }
    return ignoreFileErrors(() =>
      listUnusedFolders({ path: this.testFile, calls: [{ ...call, folder: null }] })
        .filter(({ folder }) => resolve(folder, '../..') !== resolve(corpus))
        .flatMap(({ folder }) => readCorpus(formatPath(folder)).saved)
        .filter(({ failure }) => this.mayInherit(failure)),
    )
  }

  /** Whether this call may have saved the failure of another, before something was renamed. */
  mayInherit({ testCall, testPath, test }: FailureRecord): boolean {
    // That of an inline test has no `testCall`.
    if (testCall === undefined || testPath === undefined) return false
    if (testPath !== this.testPath) return !isFile(resolve(projectFolder(), testPath))
    const isDeclared = this.test.titles.some((title) => ` > ${title}`.endsWith(` > ${test}`))
    return test === this.test.name || !isDeclared
  }

  override get identity(): Partial<FailureRecord> {
    return { ...super.identity, testCall: this.name }
  }

  /** A file in the corpus serves every test of its scenario, and so names none. */
  override get source(): CallSource {
    if (this.fileName === null) return super.source
    return { ...createFailureSource(this.fileName), ...this.tokenFields }
  }

  protected override identifyOwner(request: ReplayRequest): 'own' | 'possible' | 'other' {
    if (this.kind === 'negated') return 'other'
    if ('search' in request) return super.identifyOwner(request, request)
    const { scenario, property, plan, failsAssertion } = request.failure
    const isNamed = listOwnerNames(request).length > 0
    const isUnderTest =
      [...this.scenario.holds, noCrash].some(({ name }) => name === property) &&
      !contradictsFixedParameters(this.scenario, plan)
    if (failsAssertion && this.kind !== 'check') return 'other'
    if (isNamed && (isUnderTest || this.kind !== 'run'))
      return super.identifyOwner(request, request)
    // The tokens of the command line, and the files of the corpus, name only their scenario.
    return !isNamed && isUnderTest && scenario === this.fileName ? 'own' : 'other'
  }
}
