import { effect, signal } from '@preact/signals'
import { getExerciseChunkName, type SiteExercise } from '../exercises/site-parts.ts'
import type { BrowserAttempt } from './attempt.ts'
import { AttemptRunner } from './attempt-runner.ts'
import { loadChunk } from './chunk-loader.ts'
import type { AnswerStore } from './storage/answer-store.ts'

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

/** Grades each answer that needs a check, one at a time, beside the student's own attempts. */
export function checkInBackground(store: AnswerStore, names: readonly string[]): void {
  let runner: AttemptRunner | undefined
  const isBusy = signal(false)

  async function check(name: string, text: string): Promise<void> {
    isBusy.value = true
    let hasPassed = false
    try {
      const exercise = await loadChunk<SiteExercise>(getExerciseChunkName(name))
      runner ??= new AttemptRunner()
      hasPassed = (await checkAnswer(runner, name, exercise, text)).verdict.passed
    } finally {
      if (hasPassed) store.recordPass(name, text)
      else store.recordFailure(name, text)
      isBusy.value = false
    }
  }

  effect(() => {
    const next = names.find((name) => store.needsCheck(name))
    if (!isBusy.value && next !== undefined) check(next, store.getAnswer(next)!)
  })
}
