import { effect, signal } from '@preact/signals'
import { getExerciseChunkName, type SiteExercise } from '../exercises/site-parts.ts'
import type { BrowserAttempt } from './attempt.ts'
import { AttemptRunner, loadRuntime } from './attempt-runner.ts'
import { loadChunk } from './chunk-loader.ts'
import type { AnswerStore } from './storage/answer-store.ts'

/** Nobody can stop a background check, so it gives way to the next after this time, without a verdict. */
const BACKGROUND_MS_MAX = 30_000
/** A check that is younger when the student leaves the page has had no chance to end. */
const BACKGROUND_MS_MIN = 5_000

/** Grades a text as the answer to an exercise. */
export function checkAnswer(
  runner: AttemptRunner,
  name: string,
  exercise: SiteExercise,
  text: string,
): Promise<BrowserAttempt> {
  const file = `${name.split('/').at(-1)}.ts`
  return runner.run({ judge: exercise.judge, answer: text, file })
}

/**
 * Grades each answer that needs a check, one at a time, beside the student's own attempts. A check that
 * does not end, such as one that crashes the tab, is not repeated: only the student runs that text again.
 */
export function checkInBackground(store: AnswerStore, names: readonly string[]): void {
  const runner = new AttemptRunner()
  const isBusy = signal(false)

  async function attempt(name: string, exercise: SiteExercise, text: string): Promise<void> {
    const clear = () => store.clearUnfinished(name, text)
    addEventListener('pagehide', clear)
    const timers = [
      setTimeout(() => removeEventListener('pagehide', clear), BACKGROUND_MS_MIN),
      setTimeout(() => runner.stop(), BACKGROUND_MS_MAX),
    ]
    const { verdict, isUnfinished } = await checkAnswer(runner, name, exercise, text)
    for (const timer of timers) clearTimeout(timer)
    removeEventListener('pagehide', clear)
    if (isUnfinished) return
    if (verdict.passed) store.recordPass(name, text)
    else store.recordFailure(name, text)
    clear()
  }

  async function check(name: string, text: string): Promise<void> {
    isBusy.value = true
    try {
      const [exercise] = await Promise.all([
        loadChunk<SiteExercise>(getExerciseChunkName(name)),
        loadRuntime(),
      ])
      // Meanwhile, the student may have typed, or another tab may have begun this check.
      if (store.getAnswer(name) === text && store.needsCheck(name))
        await store.trackCheck(name, text, () => attempt(name, exercise, text))
    } catch (error) {
      store.recordFailure(name, text)
      throw error
    } finally {
      isBusy.value = false
    }
  }

  effect(() => {
    const next = names.find((name) => store.needsCheck(name))
    if (!isBusy.value && next !== undefined) check(next, store.getAnswer(next)!)
  })
}
