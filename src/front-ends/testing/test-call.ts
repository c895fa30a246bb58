// One call of a test function, such as `toUphold` or `simulated`. Its name is in the tokens that it
// prints, and so decides which call takes the failure that the environment names.

import { basename, dirname, join } from 'node:path'
import type { FailureSource } from '../../failures/recording/create-failure-record.ts'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import { digest } from '../../platform/compiler/files.ts'
import { readCorpus } from '../../platform/corpus/corpus.ts'
import type { CurrentTest } from '../../platform/corpus/current-test.ts'
import { describeRunningTest } from '../../platform/corpus/current-test.ts'
import { createFailureSource } from '../../platform/corpus/host.ts'
import {
  defaultCorpusName,
  listOwnerNames,
  type ReplayRequest,
  readReplayRequest,
} from '../../platform/corpus/inline-failure.ts'
import type { NamedFailure } from '../../platform/corpus/named-replay.ts'
import { formatPath, projectFolder } from '../../platform/corpus/project.ts'
import { formatRegion } from '../../platform/corpus/region/region.ts'
import type { SearchOptions } from '../../platform/corpus/token.ts'
import { expandToken } from '../../platform/corpus/token-original.ts'
import {
  type CapturedStack,
  captureStack,
  findUserFrame,
  listUserAndPackageFrames,
} from '../../real-code/inline/stack-frames.ts'
import { equal } from '../../simulator/data/equal.ts'
import { escapeForTerminal } from '../../simulator/data/format.ts'
import { withoutUndefined } from '../../simulator/options/defaults.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { classifyOwner } from './request-owner.ts'
import { noteRequestTaken, watchForSkippedReplay } from './test-file-end.ts'

const slugLengthMax = 60

/** The digest separates titles that have the same slug. */
export function formatFolderName(title: string): string {
  const slug = title
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, '-')
    .slice(0, slugLengthMax)
  return `${slug}-${digest(title)}`.replace(/^-|(?<=-)-/g, '')
}

/** Lists the frames of a call from the user's code on, without those of lightcone. */
export function listTestFrames(stack: CapturedStack): string[] {
  const frames = listUserAndPackageFrames(stack)
  return frames.slice(Math.max(0, frames.indexOf(findUserFrame(stack)!)))
}

/** The fields of a failure that say where it comes from. */
export type CallSource = FailureSource & Partial<FailureRecord>

export class TestCall {
  readonly test: CurrentTest = describeRunningTest()
  readonly testFile: string
  /** The call's name in tokens and saved failures: its file and a slug of its title. */
  readonly name: string
  /** Whether it has taken the failure that the environment names. */
  hasTakenRequest = false
  /** Whether no other test can own that failure, so that a token may become a file of this one. */
  ownsRequest = false
  /** Where the user's test makes the call. */
  stack: CapturedStack = captureStack()
  protected readonly sameTitle: FailureRecord['sameTitle']
  protected readonly testPath: string
  /** If it replays one. Its next token or file keeps the original plan. */
  protected token: FailureRecord | undefined

  constructor(testFile: string | undefined, title: string, sameTitle?: FailureRecord['sameTitle']) {
    this.testFile = testFile ?? 'test'
    this.testPath = formatPath(this.testFile, projectFolder())
    this.name = `${basename(this.testFile)}/${formatFolderName(title)}`
    this.sameTitle = sameTitle
    watchForSkippedReplay(testFile)
  }

  /** The folder of saved failures beside the test file. */
  get ownCorpus(): string {
    return formatPath(join(dirname(this.testFile), defaultCorpusName))
  }

  /** Tells apart the pages of failures, also those of tests with equal names. */
  identifyPage({ property, plan, hash }: FailureRecord): string {
    return [this.testFile, this.name, this.sameTitle?.position, property, plan.seed, hash].join(' ')
  }

  /** Creates an error whose stack is that of the call. */
  createError(message: string, options?: ErrorOptions): Error {
    const stack = [`Error: ${message}`, ...listTestFrames(this.stack)].join('\n')
    return Object.assign(new Error(message, options), { stack })
  }

  /** Returns the options that repeat a search, if the environment has a token for this call's. */
  takeSearch(): SearchOptions {
    const request = readReplayRequest()
    if (request === null || !('search' in request) || !this.claim(request)) return {}
    const { engine, host } = request.failure
    const origin = `lightcone ${engine}${host ? `, Node ${host.node}, ${formatRegion(host)}` : ''}`
    process.stderr.write(
      `lightcone: the token repeats a search, which needs the same code to find its failure. A pass does not show a fix. It was found with ${escapeForTerminal(origin)}.\n`,
    )
    return request.search
  }

  /**
   * Returns the failure that the environment names, if it is this call's.
   * @param folder The call's own saved failures, if any.
   */
  takeFailure(scenario: Scenario, folder: string | null): NamedFailure | null {
    const request = readReplayRequest()
    if (request === null || 'search' in request || !this.mayOwn(request.failure)) return null
    const resolved = resolveToken(request, scenario, folder)
    if (!this.claim(request, resolved)) return null
    if (resolved.path === undefined) this.token = resolved.failure
    return resolved
  }

  /** Once a test with this title is added or removed, a position says nothing, and all replay it. */
  protected mayOwn({ sameTitle }: ReplayRequest['failure']): boolean {
    return (
      sameTitle?.count !== this.sameTitle?.count || sameTitle?.position === this.sameTitle?.position
    )
  }

  protected identifyOwner(
    request: ReplayRequest,
    resolved: ReplayRequest,
  ): ReturnType<typeof classifyOwner> {
    const hasName = listOwnerNames(resolved).includes(this.name) && this.mayOwn(resolved.failure)
    return hasName ? classifyOwner(request, this.testFile) : 'other'
  }

  private claim(request: ReplayRequest, resolved = request): boolean {
    const owner = this.identifyOwner(request, resolved)
    this.hasTakenRequest = owner !== 'other'
    this.ownsRequest = owner === 'own'
    if (this.hasTakenRequest) noteRequestTaken()
    return this.hasTakenRequest
  }

  /** The fields of a token that identify this call. */
  get identity(): Partial<FailureRecord> {
    const { sameTitle, testPath, test } = this
    const testRunner = test.runner === 'vitest' ? undefined : test.runner
    return withoutUndefined({ test: test.name, testPath, sameTitle, testRunner }) as object
  }

  /** The fields of a saved failure that identify its test, and those that a token passes on. */
  get source(): CallSource {
    return { ...createFailureSource(this.name), ...this.identity, ...this.tokenFields }
  }

  protected get tokenFields(): Partial<FailureRecord> {
    const { fromToken, original, isShrunk } = this.token ?? {}
    return withoutUndefined({ fromToken, original, isShrunk }) as object
  }
}

/** For a token, prefers a file of the same failure in the folder, which also has its schedule. */
export function resolveToken(
  named: NamedFailure,
  scenario: Scenario,
  folder: string | null,
): NamedFailure {
  if (named.path !== undefined) return named
  const token = expandToken(scenario, named.failure)
  const saved = folder === null ? [] : readCorpus(folder).saved
  const file = saved.find(
    ({ failure }) =>
      failure.fromToken === token.fromToken ||
      (['scenario', 'sameTitle', 'hash', 'plan'] as const).every((field) =>
        equal(failure[field], token[field]),
      ),
  )
  return file ?? { failure: token }
}
