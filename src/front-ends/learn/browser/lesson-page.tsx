import type { JSX } from 'preact'
import { useEffect, useRef, useState } from 'preact/hooks'
import type { Classroom } from './classroom.ts'
import { Editor } from './editor.tsx'
import type { Lesson } from './lesson.ts'
import { Markdown } from './markdown.tsx'
import { Outcome } from './outcome.tsx'
import { PageNavigation } from './page-navigation.tsx'
import { VersionList } from './version-list.tsx'

/**
 * An exercise: the task, the editor and the latest result. `classroom` is the state of the course
 * site, `lesson` that of this exercise, and `exercise.start` its starter code.
 */
export function LessonPage({
  classroom,
  lesson,
}: {
  classroom: Classroom
  lesson: Lesson
}): JSX.Element {
  const { exercises, store } = classroom
  const index = exercises.findIndex(({ name }) => name === lesson.name)
  const { title, topic, chapter } = exercises[index]!
  const isRunning = lesson.isRunning.value
  const versionCount = store.listVersions(lesson.name).length
  const [showsVersions, setShowsVersions] = useState(false)
  useEffect(() => {
    const onKeyDown = (event: KeyboardEvent) => {
      if (event.key !== 'Enter' || !(event.ctrlKey || event.metaKey)) return
      event.preventDefault()
      event.stopPropagation()
      lesson.run()
    }
    // Capture phase, because the editor would insert a new line.
    addEventListener('keydown', onKeyDown, { capture: true })
    return () => removeEventListener('keydown', onKeyDown, { capture: true })
  }, [lesson])
  return (
    <main class="lesson">
      <PageNavigation
        classroom={classroom}
        name={lesson.name}
        position={`${topic} · ${index + 1} of ${exercises.length}`}
      />
      <article>
        <h1 tabIndex={-1}>
          {title}
          {lesson.isDone.value && <span class="badge">done</span>}
        </h1>
        {chapter && (
          <p class="reading">
            Read first: <a href={`#${chapter.name}`}>{chapter.title}</a>
          </p>
        )}
        <Markdown text={lesson.exercise.task} />
        <Hints lesson={lesson} />
      </article>
      <section class="work">
        <div class="bar">
          <button
            type="button"
            class="primary"
            onClick={() => (isRunning ? lesson.stop() : lesson.run())}
          >
            {isRunning ? 'Stop' : 'Run'}
          </button>
          <kbd>{/Mac|iP/.test(navigator.platform) ? '⌘' : 'Ctrl'} Enter</kbd>
          {versionCount > 0 && (
            <button
              type="button"
              class="quiet"
              aria-expanded={showsVersions}
              onClick={() => setShowsVersions(!showsVersions)}
            >
              Earlier versions ({versionCount})
            </button>
          )}
          <button type="button" class="quiet" onClick={lesson.startOver}>
            Start over
          </button>
        </div>
        {showsVersions && versionCount > 0 && (
          <VersionList store={store} lesson={lesson} onRestore={() => setShowsVersions(false)} />
        )}
        <Editor contents={classroom.contents} lesson={lesson} />
        <Outcome classroom={classroom} lesson={lesson} exerciseIndex={index} />
      </section>
    </main>
  )
}

function Hints({ lesson }: { lesson: Lesson }) {
  const { hints } = lesson.exercise
  const revealed = lesson.hintsRevealed.value
  const container = useRef<HTMLDivElement>(null)
  const revealedAtFirst = useRef(revealed)
  // The button disappears with the last hint, and a screen reader should read each new one.
  useEffect(() => {
    if (revealed > revealedAtFirst.current)
      container.current!.querySelector<HTMLElement>(':scope > section:last-of-type')?.focus()
  }, [revealed])
  return (
    <div class="hints" ref={container}>
      {hints.slice(0, revealed).map((hint, index) => (
        <section key={hint} tabIndex={-1}>
          <h2>Hint {index + 1}</h2>
          <Markdown text={hint} />
        </section>
      ))}
      {revealed < hints.length && (
        <button type="button" onClick={lesson.revealHint}>
          {revealed === 0 ? 'Give me a hint' : 'Another hint'}
        </button>
      )}
    </div>
  )
}
