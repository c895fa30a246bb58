import { render } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import { keepFocus } from '../../viewer/controls/focus-keeper.ts'
import type { SiteContents } from '../exercises/site-parts.ts'
import { ChapterPage } from './chapter-page.tsx'
import { loadChunk } from './chunk-loader.ts'
import { type Classroom, createClassroom } from './classroom.ts'
import { ContentsPage } from './contents-page.tsx'
import { LessonPage } from './lesson-page.tsx'
import { Links } from './markdown.tsx'
import { StorageNotice } from './storage-notice.tsx'
import './style/page.css'

const root = document.getElementById('page')!
keepFocus(root)
loadChunk<SiteContents>('contents').then(
  (contents) => {
    const classroom = createClassroom(contents)
    render(
      <>
        <Page classroom={classroom} />
        <StorageNotice classroom={classroom} />
      </>,
      root,
    )
  },
  (error: Error) => {
    root.textContent = `This page cannot be shown: ${error.message}`
  },
)

/** The table of contents, a chapter or an exercise. */
function Page({ classroom }: { classroom: Classroom }) {
  const lesson = classroom.lesson.value
  const error = classroom.loadError.value
  const chapter = classroom.chapter.value
  // The link that had the focus is gone with the previous page.
  useLayoutEffect(() => {
    root.querySelector('h1')?.focus({ preventScroll: true })
  }, [lesson, chapter])
  if (error !== null)
    return (
      <main class="contents">
        <p role="alert">{error}</p>
        <a href="#contents">Back to contents</a>
      </main>
    )
  if (chapter !== null)
    return <ChapterPage key={chapter.name} classroom={classroom} chapter={chapter} />
  return (
    <Links.Provider value={(lesson?.exercise ?? classroom.contents).links}>
      {lesson === null ? (
        <ContentsPage classroom={classroom} />
      ) : (
        <LessonPage key={lesson.name} classroom={classroom} lesson={lesson} />
      )}
    </Links.Provider>
  )
}
