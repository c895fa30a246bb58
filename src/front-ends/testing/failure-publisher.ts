// The one way in which the failure of a test reaches people. It is saved and announced as it was
// found, then shrunk, and then published: saved again, written as a page, and returned as text. All of
// that passes one filter for credentials. A front end chooses the sentences and adds its commands.

import { mkdirSync } from 'node:fs'
import { basename, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Explanation } from '../../failures/explain/explain.ts'
import {
  type FailureSource,
  type RecordedFailure,
  recordFailure,
} from '../../failures/recording/create-failure-record.ts'
import { type Recording, recordRun } from '../../failures/recording/recording.ts'
import { addSchedule, addSteps } from '../../failures/regression/record-schedule.ts'
import type { FailureRecord } from '../../failures/replay/failure-record.ts'
import type { RunCache } from '../../failures/shrink/run-cache.ts'
import { attemptTrial, restrictToProperty } from '../../failures/trials/trial-runner.ts'
import { digest } from '../../platform/compiler/files.ts'
import { writeFileAtomically } from '../../platform/corpus/atomic-write.ts'
import { getReportFolder } from '../../platform/corpus/project.ts'
import { findStorageProblem } from '../../platform/corpus/read-back.ts'
import { UnshrunkFailure } from '../../platform/corpus/unshrunk-failure.ts'
import { CredentialFilter } from '../../platform/credentials/credential-filter.ts'
import {
  type BudgetOptions,
  explainWithinBudget,
} from '../../platform/runner/reports/budgeted-explanation.ts'
import type { FailureOrigin } from '../../platform/runner/reports/ending-text.ts'
import { renderReportHtml } from '../../platform/runner/reports/report-page.ts'
import { toViewerExplanation } from '../../platform/runner/reports/viewer-explanation.ts'
import { version } from '../../platform/version.ts'
import { getErrorMessage } from '../../simulator/kernel/errors.ts'
import type { Plan } from '../../simulator/simulation/scenario/plan.ts'
import type { Scenario } from '../../simulator/simulation/scenario/scenario.ts'
import { listLoadedFiles } from './exported-scenarios.ts'
import { LoopLimit } from './loop-limit.ts'
import { announceFailure, createProgressPrinter } from './shrinking-progress.ts'
import type { TestCall } from './test-call.ts'

interface SavedFile {
  readonly path: string
  /** See `UnshrunkFailure`. */
  readonly stub: string | undefined
}

/** The defaults are those of a scenario's test. */
interface Page {
  readonly call: TestCall
  readonly scenario: Scenario
  readonly explanation: Explanation
  readonly recording?: Recording
  readonly name?: string
  /** A page replaces one with the same name and key. By default, each call has its own. */
  readonly key?: string | undefined
  /** The user's files besides those that the test has loaded. */
  readonly userFiles?: readonly string[]
  /** Why the page cannot rerun the scenario. */
  readonly notLive?: string
}

export interface Publication {
  readonly paragraphs: readonly string[]
  readonly origin: FailureOrigin
  readonly saved: SavedFile | undefined
  /** Says why the failure was not saved, or has no token. */
  readonly problem?: string | undefined
  /** False if no file or token would repeat it. */
  readonly isStorable: boolean
  /** The URL of the page, or a sentence that says why there is none. */
  readonly link: string
}

const pageVariable = 'LIGHTCONE_WRITE_PAGES'

const omittedPageNote = `No page is written under CI. For one, repeat the failure on your machine, or set ${pageVariable}=1.`

/** A page has all that the nodes hold, such as `process.env`, and CI may upload or cache it. */
function mayWritePage(): boolean {
  const { CI = '', [pageVariable]: request } = process.env
  return ['', '0', 'false'].includes(CI.toLowerCase()) || request === '1'
}

export class FailurePublisher {
  readonly filter: CredentialFilter
  readonly loopLimit: LoopLimit
  private readonly cache: RunCache | undefined
  private readonly scenario: Scenario
  private readonly failsAssertion: ((plan: Plan) => boolean) | undefined
  private unshrunk: UnshrunkFailure | undefined

  /** @param failsAssertion Evaluates the test's `assert` function. */
  constructor(scenario: Scenario, cache?: RunCache, failsAssertion?: (plan: Plan) => boolean) {
    this.failsAssertion = failsAssertion
    this.scenario = scenario
    this.cache = cache
    this.filter = new CredentialFilter(scenario)
    this.loopLimit = new LoopLimit(scenario)
  }

  /** Repeats the failing run, from which the filter learns. */
  recordFailure(plan: Plan, property: string, source: FailureSource): RecordedFailure {
    const { scenario, cache, filter } = this
    // A seed may come from a variable, such as the hash of a commit.
    filter.addPublicNames(scenario, plan.seed)
    return this.loopLimit.calibrate(() =>
      filter.collect(() => recordFailure(scenario, plan, property, source, cache)),
    )
  }

  /**
   * @param corpus The folder in which to save it, if any.
   * @param finding A suite's contradicting requests or missing items.
   */
  announce(
    { record, message }: RecordedFailure,
    origin?: FailureOrigin,
    corpus?: string,
    finding?: string,
  ): void {
    if (corpus !== undefined) {
      this.unshrunk = new UnshrunkFailure(corpus)
      // The steps come with the shrunk failure. Finding them takes time, and may not end.
      if (this.findStorageProblem(record) === null) this.unshrunk.save(this.addSchedule(record))
    }
    const { scenario, filter, unshrunk } = this
    const hidden = filter.hide({ violation: { property: record.property, message }, finding })
    announceFailure(scenario.title, hidden.violation, {
      origin: origin?.text,
      path: unshrunk?.path,
      finding: hidden.finding,
    })
  }

  shrink(scenario: Scenario, plan: Plan, property: string, options: BudgetOptions): Explanation {
    return this.loopLimit.apply(() =>
      explainWithinBudget(scenario, plan, property, {
        ...options,
        cache: this.getCache(property),
        filter: this.filter,
        hasTooManyLoops: () => this.loopLimit.isExhausted,
        ...createProgressPrinter(this.filter),
      }),
    )
  }

  /** Adds what a replay needs to follow changed code. */
  addScheduleAndSteps(record: FailureRecord): FailureRecord {
    return this.addSteps(this.addSchedule(record))
  }

  /** Returns the record unchanged if a handler loops. */
  addSteps(record: FailureRecord): FailureRecord {
    const { scenario, loopLimit } = this
    if (record.failsAssertion || loopLimit.isExhausted) return record
    return attemptTrial(() => loopLimit.apply(() => addSteps(scenario, record))) ?? record
  }

  /** Removes the saved file of a failure that turns out to be none. */
  discard(): void {
    this.unshrunk?.discard()
  }

  /**
   * A file that cannot be written does not hide the failure, so this throws nothing for it.
   * @param record The shrunk failure, which replaces the one that `announce` has saved.
   * @param paragraphs The report, without its ending.
   */
  publish(
    record: FailureRecord,
    page: Page | null,
    origin: FailureOrigin,
    paragraphs: readonly string[],
  ): Publication {
    const stored = this.save(record)
    // The page comes first, because its states and source code name further credentials.
    const link = page === null ? '' : this.writePage(record, page)
    return { ...stored, link, ...this.filter.hide({ origin, paragraphs, problem: stored.problem }) }
  }

  private save(record: FailureRecord): Pick<Publication, 'saved' | 'problem' | 'isStorable'> {
    const { unshrunk } = this
    const reportProblem = (text: string, isStorable: boolean) => {
      // If no file was to be written, the failure may come from one.
      const unsaved = unshrunk ? 'was not saved' : 'has no token'
      const outcome = unshrunk?.path ? `remains unshrunk in ${unshrunk.path}` : unsaved
      return { saved: undefined, problem: `The failure ${outcome}: ${text}`, isStorable }
    }
    const problem = this.findStorageProblem(record)
    if (problem !== null) return reportProblem(problem, false)
    try {
      const path = unshrunk?.replace(this.addScheduleAndSteps(record)).path
      const saved = path === undefined ? undefined : { path, stub: unshrunk?.stub }
      return { saved, isStorable: true }
    } catch (error) {
      return reportProblem(getErrorMessage(error), true)
    }
  }

  private findStorageProblem(record: FailureRecord): string | null {
    return findStorageProblem(this.scenario, record, { failsAssertion: this.failsAssertion })
  }

  private writePage(record: FailureRecord, page: Page): string {
    const {
      call,
      scenario,
      explanation,
      name = record.scenario,
      key = call.identifyPage(record),
      userFiles = [],
      notLive = 'A test wrote it. For a page with the code, pass its token to lightcone replay with --report.',
    } = page
    try {
      const { plan, violation } = explanation
      const recording =
        page.recording ?? recordRun(restrictToProperty(scenario, violation.property), plan)
      const explained = toViewerExplanation(explanation, recording, [
        ...userFiles,
        ...listLoadedFiles(),
      ])
      const origin = { engine: version, scenario: name, notLive, commands: [], explained }
      const html = renderReportHtml(recording, origin, null, {
        explained: { scenario, explanation },
        filter: this.filter,
      })
      // Rendering has taught the filter credentials that the text may quote, so it is not skipped.
      if (!mayWritePage()) return omittedPageNote
      const folder = getReportFolder()
      const path = join(folder, `${basename(name)}-${digest(key)}.html`)
      mkdirSync(folder, { recursive: true })
      writeFileAtomically(path, html, 'the page', { isShared: true })
      return pathToFileURL(path).href
    } catch (error) {
      return `No report was written: ${getErrorMessage(error)}`
    }
  }

  /** The run of a failed `assert` violates no property that a schedule could lead to. */
  private addSchedule(record: FailureRecord): FailureRecord {
    if (record.failsAssertion) return record
    return addSchedule(this.scenario, record, this.getCache(record.property))
  }

  /** fast-check may have shrunk the plan to one that violates another property. */
  private getCache(property: string): RunCache | undefined {
    return this.cache?.property === property ? this.cache : undefined
  }
}
