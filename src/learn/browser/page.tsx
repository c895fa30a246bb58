import type { Classroom } from './classroom.ts'
import { ContentsPage } from './contents-page.tsx'
import { LessonPage } from './lesson-page.tsx'

/** Root component: the table of contents or one exercise. */
export function Page({ classroom }: { classroom: Classroom }) {
  const lesson = classroom.lesson.value
  const error = classroom.loadError.value
  if (error !== null)
    return (
      <main class="contents">
        <p role="alert">{error}</p>
        <a href="#contents">Back to contents</a>
      </main>
    )
  return lesson === null ? (
    <ContentsPage classroom={classroom} />
  ) : (
    <LessonPage key={lesson.name} classroom={classroom} lesson={lesson} />
  )
}
