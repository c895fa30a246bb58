import { batch, signal } from '@preact/signals'
import { sortBy } from '../../../../simulator/data/collections.ts'
import type { Progress } from '../../exercises/progress.ts'
import type { ListedExercise } from '../../exercises/site-parts.ts'
import { digestStarter, digestText } from '../../exercises/text-digest.ts'
import type { CourseStorage } from './course-storage.ts'
import type { Version, VersionReason } from './stored-format.ts'

/**
 * What became of an imported text. It was `starter` code or empty, or the `same` as the answer; it
 * was `added`, or `replaced` an answer; or it was `set-aside` as a version, because the answer passes.
 */
export type ImportOutcome = 'starter' | 'same' | 'added' | 'replaced' | 'set-aside'

/**
 * A student's answers, their earlier versions, and their progress. A result belongs to a text, so an
 * exercise is done exactly while its answer is a text that this site's grader has passed.
 */
export class AnswerStore {
  readonly storage: CourseStorage
  private readonly exercises: ReadonlyMap<string, ListedExercise>
  /** Not stored: the cause may be a lost connection, so the next visit checks these texts again. */
  private readonly failures = signal<readonly string[]>([])
  /** The exercise and digest of this tab's background check. */
  private readonly checking = signal<string | null>(null)
  /** Saves hashing every answer at each key press. */
  private readonly digests = new WeakMap<object, string>()

  constructor(storage: CourseStorage, exercises: readonly ListedExercise[]) {
    this.storage = storage
    this.exercises = new Map(exercises.map((exercise) => [exercise.name, exercise]))
  }

  /** `null` stands for the starter code. */
  getAnswer(name: string): string | null {
    return this.storage.get('answer', name)?.text ?? null
  }

  /** Replaces an answer, and keeps it as a version. */
  replaceAnswer(name: string, text: string | null, reason: VersionReason): void {
    const answer = this.getAnswer(name)
    if (answer === text) return
    batch(() => {
      if (answer !== null) this.storage.keepVersion(name, answer, reason)
      this.storage.setAnswer(name, text)
    })
  }

  importAnswer(name: string, text: string): ImportOutcome {
    const answer = this.getAnswer(name)
    if (this.isStarter(name, text) || (answer !== null && text.trim() === '')) return 'starter'
    const isSolved = this.isDone(name) || (this.needsCheck(name) && this.wasSolved(name))
    this.storage.keepVersion(name, text, 'imported')
    if (text === answer) return 'same'
    if (isSolved) return 'set-aside'
    this.replaceAnswer(name, text, 'before-import')
    return answer === null ? 'added' : 'replaced'
  }

  /** A version that passed elsewhere unlocks the discussion, and is checked once it is restored. */
  importVersion(name: string, version: Version): void {
    if (version.reason === 'passed') this.storage.set('solved', name, true)
    const digest = digestText(version.text)
    if (this.storage.get('version', name, digest) === undefined)
      this.storage.set('version', name, version, digest)
  }

  /** `done` does not say which text passed, so it only unlocks the discussions. */
  importProgress({ done, hints }: Pick<Progress, 'done' | 'hints'>): void {
    for (const name of done) this.storage.set('solved', name, true)
    for (const [name, count] of Object.entries(hints)) this.recordHints(name, count)
  }

  isStarter(name: string, text: string): boolean {
    return digestStarter(text) === this.exercises.get(name)?.starterDigest
  }

  /** Whether a text is neither the starter code, nor the answer, nor one of its versions. */
  isNew(name: string, text: string): boolean {
    const version = this.storage.get('version', name, digestText(text))
    return version === undefined && text !== this.getAnswer(name) && !this.isStarter(name, text)
  }

  /** The versions that differ from the answer, newest first. */
  listVersions(name: string): (Version & { readonly hasPassed: boolean })[] {
    const answer = this.getAnswer(name)
    const versions = this.storage
      .list('version')
      .filter((entry) => entry.name === name && ![answer, ''].includes(entry.value.text))
      .map(({ detail, value }) => ({ ...value, hasPassed: this.hasPassed(name, detail) }))
    return sortBy(versions, ({ at }) => -at)
  }

  isDone(name: string): boolean {
    const digest = this.digestAnswer(name)
    return digest !== null && this.hasPassed(name, digest)
  }

  wasSolved(name: string): boolean {
    return this.storage.get('solved', name) === true
  }

  /**
   * Whether the answer is a version that this grader has not passed yet: one that was imported or restored,
   * or that passed before the course changed.
   */
  needsCheck(name: string): boolean {
    const digest = this.digestAnswer(name)
    if (digest === null || this.hasPassed(name, digest)) return false
    if (this.failures.value.includes(name + digest) || this.isUnfinished(name)) return false
    return this.storage.get('version', name, digest) !== undefined
  }

  /** Whether a background check of the answer has not ended, other than the one that this tab runs. */
  isUnfinished(name: string): boolean {
    const digest = this.digestAnswer(name)
    if (digest === null || this.checking.value === name + digest) return false
    return this.storage.get('unfinished', name, digest) === true
  }

  /** Runs a background check. Its text stays unfinished, in every tab, until `clearUnfinished`. */
  async trackCheck(name: string, text: string, check: () => Promise<void>): Promise<void> {
    const digest = digestText(text)
    this.checking.value = name + digest
    this.storage.set('unfinished', name, true, digest)
    try {
      // Without the stored mark, a check that ends the tab would end the next one too.
      if (this.storage.problem.value !== 'full') await check()
    } finally {
      this.checking.value = null
    }
  }

  clearUnfinished(name: string, text: string): void {
    const digest = digestText(text)
    if (this.storage.get('unfinished', name, digest))
      this.storage.set('unfinished', name, false, digest)
  }

  recordPass(name: string, text: string): void {
    batch(() => {
      this.storage.keepVersion(name, text, 'passed')
      this.storage.set('solved', name, true)
      this.storage.set('passed', name, true, this.formatPassDetail(name, digestText(text)))
    })
  }

  recordFailure(name: string, text: string): void {
    this.failures.value = [...this.failures.value, name + digestText(text)]
  }

  countHints(name: string): number {
    return this.storage.get('hints', name) ?? 0
  }

  recordHints(name: string, count: number): void {
    if (count > this.countHints(name)) this.storage.set('hints', name, count)
  }

  hasPassed(name: string, digest: string): boolean {
    return this.storage.get('passed', name, this.formatPassDetail(name, digest)) === true
  }

  /** Unlike `hasPassed`, it also counts the graders of earlier releases and editions. */
  hasEverPassed(name: string, digest: string): boolean {
    return this.storage
      .list('passed')
      .some((entry) => entry.name === name && entry.value && entry.detail.startsWith(`${digest}-`))
  }

  private formatPassDetail(name: string, digest: string): string {
    return `${digest}-${this.exercises.get(name)?.graderDigest}`
  }

  private digestAnswer(name: string): string | null {
    const answer = this.storage.get('answer', name)
    if (answer === undefined || answer.text === null) return null
    if (!this.digests.has(answer)) this.digests.set(answer, digestText(answer.text))
    return this.digests.get(answer)!
  }
}
