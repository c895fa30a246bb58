import { batch, computed, type ReadonlySignal, type Signal, signal } from '@preact/signals'
import {
  getChapterChunkName,
  getExerciseChunkName,
  type SiteChapter,
  type SiteContents,
  type SiteExercise,
  type SitePage,
} from '../exercises/site-parts.ts'
import { checkInBackground } from './answer-check.ts'
import { AttemptRunner } from './attempt-runner.ts'
import { loadChunk } from './chunk-loader.ts'
import { createLesson, type Lesson } from './lesson.ts'
import { AnswerStore } from './storage/answer-store.ts'
import { openCourseStorage } from './storage/course-identity.ts'
import { carryOver } from './storage/other-work.ts'

export interface Classroom {
  readonly contents: SiteContents
  readonly exercises: (SitePage & { topic: string; chapter: SitePage | null })[]
  /** The names of the exercises. */
  readonly names: readonly string[]
  /** The chapters and exercises, in order. */
  readonly pages: readonly SitePage[]
  readonly store: AnswerStore
  /** `null` unless an exercise is shown. */
  readonly lesson: Signal<Lesson | null>
  readonly chapter: Signal<SiteChapter | null>
  readonly loadError: Signal<string | null>
  readonly doneCount: ReadonlySignal<number>
  /**
   * The first unsolved exercise after `index`, wrapping around, or the first of the chapters before it
   * if the student has not begun its topic; `null` if all are solved.
   */
  readonly findNextUnsolved: (index: number) => SitePage | null
}

/** State of the course site. The URL fragment selects the current page. */
export function createClassroom(contents: SiteContents): Classroom {
  const lesson = signal<Lesson | null>(null)
  const chapter = signal<SiteChapter | null>(null)
  const loadError = signal<string | null>(null)
  const attemptRunner = new AttemptRunner()

  const exercises = contents.topics.flatMap((topic) =>
    topic.exercises.map((exercise) => ({
      ...exercise,
      topic: topic.title,
      chapter: topic.chapter,
    })),
  )
  const pages = contents.topics.flatMap((topic): readonly SitePage[] =>
    topic.chapter ? [topic.chapter, ...topic.exercises] : topic.exercises,
  )
  const names = exercises.map(({ name }) => name)
  const store = new AnswerStore(openCourseStorage(contents, exercises), exercises)
  if (names.length > 0) carryOver(store, contents, names)
  checkInBackground(store, names)
  const doneCount = computed(() => names.filter((name) => store.isDone(name)).length)
  addEventListener('hashchange', route)
  route()

  function findNextUnsolved(index: number) {
    const candidates = [...exercises.slice(index + 1), ...exercises.slice(0, index + 1)]
    const next = candidates.find(({ name }) => !store.isDone(name))
    if (next === undefined) return null
    const hasBegunTopic = exercises.some(
      ({ name, topic }) =>
        topic === next.topic && (store.wasSolved(name) || store.getAnswer(name) !== null),
    )
    if (hasBegunTopic || next.chapter === null) return next
    // A topic may consist of a chapter alone.
    let first = contents.topics.findIndex(({ chapter }) => chapter === next.chapter)
    while (contents.topics[first - 1]?.exercises.length === 0) first--
    return contents.topics[first]!.chapter ?? next.chapter
  }

  async function route(): Promise<void> {
    const name = decodeURIComponent(location.hash.slice(1))
    const exercise = exercises.find((candidate) => candidate.name === name)
    const page = pages.find((candidate) => candidate.name === name)
    lesson.value?.stop()
    loadError.value = null
    document.title = page ? `${page.title} – ${contents.title}` : contents.title
    try {
      const chunk = exercise && (await loadChunk<SiteExercise>(getExerciseChunkName(name)))
      const text =
        page && !exercise ? await loadChunk<SiteChapter>(getChapterChunkName(name)) : null
      if (decodeURIComponent(location.hash.slice(1)) !== name) return
      batch(() => {
        lesson.value = chunk ? createLesson(name, chunk, store, attemptRunner) : null
        chapter.value = text
      })
      scrollTo(0, 0)
    } catch (error) {
      loadError.value = (error as Error).message
    }
  }

  return {
    contents,
    exercises,
    names,
    pages,
    store,
    lesson,
    chapter,
    loadError,
    doneCount,
    findNextUnsolved,
  }
}
