import { batch, computed, type ReadonlySignal, signal } from '@preact/signals'
import type { SiteExercise } from '../exercises/site-parts.ts'
import { checkAnswer } from './answer-check.ts'
import type { BrowserAttempt } from './attempt.ts'
import type { AttemptRunner } from './attempt-runner.ts'
import type { AnswerStore } from './storage/answer-store.ts'
import { findChange } from './text-change.ts'

/** A shorter deletion is ordinary typing, unless it takes most of the text. */
const KEPT_DELETION_LENGTH_MIN = 20

export interface Lesson {
  readonly name: string
  readonly exercise: SiteExercise
  /** The editor's contents. */
  readonly text: ReadonlySignal<string>
  /** The latest attempt, while the editor holds the text that it graded. */
  readonly attempt: ReadonlySignal<BrowserAttempt | null>
  readonly isRunning: ReadonlySignal<boolean>
  readonly isDone: ReadonlySignal<boolean>
  readonly hintsRevealed: ReadonlySignal<number>
  /** `replaced` is the text that the edit removed, even if it inserted much the same. */
  readonly edit: (newText: string, replaced: string) => void
  readonly startOver: () => void
  readonly restore: (version: string) => void
  readonly revealHint: () => void
  readonly run: () => Promise<void>
  readonly stop: () => void
}

/** State of the open exercise. */
export function createLesson(
  name: string,
  exercise: SiteExercise,
  store: AnswerStore,
  attemptRunner: AttemptRunner,
): Lesson {
  const latest = signal<{ text: string; attempt: BrowserAttempt } | null>(null)
  const isRunning = signal(false)
  let runCount = 0
  /** The text before and after the current series of deletions, such as by a held Backspace. */
  let deletions: { before: string; after: string } | null = null

  const text = computed(() => store.getAnswer(name) ?? exercise.start)
  const hintsRevealed = computed(() => store.countHints(name))
  const attempt = computed(() => (latest.value?.text === text.value ? latest.value.attempt : null))

  function edit(newText: string, replaced: string): void {
    const before = deletions?.after === text.value ? deletions.before : text.value
    const { from, to, insert } = findChange(before, newText)
    deletions = insert === '' ? { before, after: newText } : null
    batch(() => {
      if (isWorthKeeping(before.slice(from, to), before) || isWorthKeeping(replaced, before))
        store.storage.keepVersion(name, before, 'before-deletion')
      store.storage.setAnswer(name, newText === exercise.start ? null : newText)
    })
  }

  function isWorthKeeping(deleted: string, whole: string): boolean {
    if (deleted.length < Math.min(KEPT_DELETION_LENGTH_MIN, whole.length / 2)) return false
    return whole !== exercise.start && deleted.trim() !== ''
  }

  async function run(): Promise<void> {
    const runNumber = ++runCount
    const checked = text.value
    isRunning.value = true
    try {
      const result = await checkAnswer(attemptRunner, name, exercise, checked)
      if (result.verdict.passed) store.recordPass(name, checked)
      if (!result.isUnfinished) store.clearUnfinished(name, checked)
      if (runNumber === runCount) latest.value = { text: checked, attempt: result }
    } finally {
      if (runNumber === runCount) isRunning.value = false
    }
  }

  return {
    name,
    exercise,
    text,
    attempt,
    isRunning,
    isDone: computed(() => store.isDone(name)),
    hintsRevealed,
    edit,
    startOver: () => store.replaceAnswer(name, null, 'before-start-over'),
    restore: (version) => store.replaceAnswer(name, version, 'before-restore'),
    revealHint: () => store.recordHints(name, hintsRevealed.value + 1),
    run,
    stop: () => attemptRunner.stop(),
  }
}
