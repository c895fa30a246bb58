import { render } from 'preact'
import type { SiteContents } from '../exercises/site-parts.ts'
import { loadChunk } from './chunk-loader.ts'
import { type Classroom, createClassroom } from './classroom.ts'
import { ContentsPage } from './contents-page.tsx'
import { LessonPage } from './lesson-page.tsx'
import './style/page.css'

const root = document.getElementById('page')!
loadChunk<SiteContents>('contents').then(
  (contents) => render(<Page classroom={createClassroom(contents)} />, root),
  (error: Error) => {
    root.textContent = `This page cannot be shown: ${error.message}`
  },
)

/** Root component: the table of contents or one exercise. */
function Page({ classroom }: { classroom: Classroom }) {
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
