// A plan that an `assert` function has failed means nothing to another one, although both may check
// one scenario. So the plan names its call of `check`: by its test, and by a fingerprint of what the
// call generates and asserts. The name survives an edit of the call, and the fingerprint a rename.

import { resolve } from 'node:path'
import * as fc from 'fast-check'
import type { FailureRecord } from '../../../failures/replay/failure-record.ts'
import { findCurrentTest } from '../../../platform/corpus/current-test.ts'
import { formatPath, isFile, projectFolder } from '../../../platform/corpus/project.ts'
import { getOrCreate, increment } from '../../../simulator/data/collections.ts'
import { hashText } from '../../../simulator/kernel/text-hash.ts'
import type { CheckOptions } from './check-options.ts'
import { drawSample } from './sampling.ts'

const fingerprintSeeds = ['1', '2', '3']

const callCounts = new WeakMap<object, Map<string, number>>()

/** One call of `check` with an `assert` function. */
export class AssertionOwner {
  private readonly options: CheckOptions
  private readonly testPath: string | undefined
  private readonly title: string | undefined
  private readonly titles: readonly string[]
  /** Among the calls of its test, from 1. */
  private readonly number: number

  /** @param callerFile Stands for the test's file under other runners than vitest and Jest. */
  constructor(options: CheckOptions, callerFile: string | undefined) {
    const test = findCurrentTest()
    const file = test?.file ?? callerFile
    this.options = options
    this.testPath = file && formatPath(file, projectFolder())
    this.title = test?.title
    this.titles = test?.titles ?? []
    const counts = test && getOrCreate(callCounts, test.fileRun, () => new Map<string, number>())
    this.number = counts ? increment(counts, test.title ?? '') : 1
  }

  /** The fields of a saved failure that name this call. */
  get source(): Pick<FailureRecord, 'testPath' | 'testTitle' | 'assertion'> {
    return {
      ...(this.testPath !== undefined && { testPath: this.testPath }),
      ...(this.title !== undefined && { testTitle: this.title }),
      assertion: { number: this.number, fingerprint: this.computeFingerprint() },
    }
  }

  /**
   * Says whose plan it is.
   * - `heir`: its test is gone, and this call looks the same. Like the rows of `test.each`, it may
   *   still assert something else.
   * - `unknown`: its test is gone, or cannot be told from this one, and this call differs but
   *   saves failures too.
   */
  classify({
    testPath,
    testTitle,
    assertion,
  }: FailureRecord): 'own' | 'other' | 'heir' | 'unknown' {
    // Plans up to 0.10.0 name no test.
    if (assertion === undefined) return 'own'
    const isAlike = () => assertion.fingerprint === this.computeFingerprint()
    const unlike = this.options.save ? 'unknown' : 'other'
    const hasMoved = testPath === undefined || !isFile(resolve(projectFolder(), testPath))
    const isOfFile = testPath === this.testPath
    if (testTitle !== undefined && testTitle === this.title) {
      if (isOfFile) return assertion.number === this.number || isAlike() ? 'own' : 'other'
      if (isAlike()) return hasMoved ? 'own' : 'heir'
      return hasMoved ? unlike : 'other'
    }
    const isDeclared = this.title !== undefined && this.titles.includes(testTitle!)
    if (isDeclared || !(isOfFile || hasMoved)) return 'other'
    return isAlike() ? 'heir' : unlike
  }

  private computeFingerprint(): string {
    const { assert, plan } = this.options
    // vitest numbers the imports of a file.
    const code = String(assert).replace(/\s+|(?<=__vi(?:te)?_(?:ssr_)?import_)\d+/g, '')
    const plans = plan && fingerprintSeeds.map((seed) => drawSample(plan, seed).value)
    return (hashText(code + fc.stringify(plans)) >>> 0).toString(16)
  }
}
