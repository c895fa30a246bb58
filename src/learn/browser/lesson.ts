import { computed, signal } from '@preact/signals'
import type { SiteExercise } from '../exercises/site-parts.ts'
import type { Attempt } from './attempt.ts'
import type { AttemptRunner } from './attempt-runner.ts'
import type { ProgressStore } from './progress-store.ts'

/** State of the open exercise. */
export class Lesson {
  readonly name: string
  readonly exercise: SiteExercise
  /** The editor's contents. */
  readonly text
  readonly attempt = signal<Attempt | null>(null)
  readonly isRunning = signal(false)
  readonly isDone
  readonly hintsRevealed
  private readonly store: ProgressStore
  private readonly attemptRunner: AttemptRunner

  constructor(
    name: string,
    exercise: SiteExercise,
    store: ProgressStore,
    attemptRunner: AttemptRunner,
  ) {
    this.name = name
    this.exercise = exercise
    this.store = store
    this.attemptRunner = attemptRunner
    this.text = signal(store.getAnswer(name) ?? exercise.start)
    this.isDone = computed(() => store.progress.value.done.includes(name))
    this.hintsRevealed = computed(() => store.progress.value.hints[name] ?? 0)
  }

  setText(text: string): void {
    this.text.value = text
    this.store.saveAnswer(this.name, text === this.exercise.start ? null : text)
  }

  revealHint(): void {
    this.store.recordHints(this.name, this.hintsRevealed.value + 1)
  }

  async run(): Promise<void> {
    this.isRunning.value = true
    const { judge: graderScript } = this.exercise
    const answer = this.text.value
    try {
      const attempt = await this.attemptRunner.run({ judge: graderScript, answer })
      this.attempt.value = attempt
      if (attempt.verdict.passed) this.store.markDone([this.name])
    } finally {
      this.isRunning.value = false
    }
  }

  stop(): void {
    this.attemptRunner.stop()
  }
}
