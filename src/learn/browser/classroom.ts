import { computed, signal } from '@preact/signals'
import {
  getExerciseChunkName,
  type SiteContents,
  type SiteExercise,
} from '../exercises/site-parts.ts'
import { AttemptRunner } from './attempt-runner.ts'
import { loadChunk } from './chunk-loader.ts'
import { createLesson, type Lesson } from './lesson.ts'
import { ProgressStore } from './progress-store.ts'

/** State of the course site. The URL fragment selects the current exercise. */
export class Classroom {
  readonly contents: SiteContents
  readonly exercises
  readonly store: ProgressStore
  /** `null` while the table of contents is shown or an exercise is loading. */
  readonly lesson = signal<Lesson | null>(null)
  readonly loadError = signal<string | null>(null)
  readonly doneCount
  private readonly attemptRunner = new AttemptRunner()

  constructor(contents: SiteContents) {
    this.contents = contents
    this.exercises = contents.topics.flatMap((topic) =>
      topic.exercises.map((exercise) => ({ ...exercise, topic: topic.title })),
    )
    this.store = new ProgressStore(contents.title)
    this.doneCount = computed(() => {
      const { done } = this.store.progress.value
      return this.exercises.filter(({ name }) => done.includes(name)).length
    })
    addEventListener('hashchange', () => this.route())
    this.route()
  }

  /** The first unsolved exercise after `index`, wrapping around; `null` if all are solved. */
  findNextUnsolved(index: number) {
    const { done } = this.store.progress.value
    const candidates = [...this.exercises.slice(index + 1), ...this.exercises.slice(0, index + 1)]
    return candidates.find(({ name }) => !done.includes(name)) ?? null
  }

  private async route(): Promise<void> {
    const name = decodeURIComponent(location.hash.slice(1))
    const exercise = this.exercises.find((candidate) => candidate.name === name)
    this.lesson.value?.stop()
    this.loadError.value = null
    document.title = exercise ? `${exercise.title} – ${this.contents.title}` : this.contents.title
    try {
      const chunk = exercise && (await loadChunk<SiteExercise>(getExerciseChunkName(name)))
      if (decodeURIComponent(location.hash.slice(1)) !== name) return
      this.lesson.value = chunk ? createLesson(name, chunk, this.store, this.attemptRunner) : null
      scrollTo(0, 0)
    } catch (error) {
      this.loadError.value = (error as Error).message
    }
  }
}
