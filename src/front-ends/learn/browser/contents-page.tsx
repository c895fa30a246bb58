import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import type { SitePage } from '../exercises/site-parts.ts'
import { AnswerTransfer, OtherWorkOffer } from './answer-transfer.tsx'
import type { Classroom } from './classroom.ts'
import { Markdown } from './markdown.tsx'

/** The table of contents: exercises by topic, with the solved ones marked. */
export function ContentsPage({ classroom }: { classroom: Classroom }): JSX.Element {
  const { contents, exercises, store, doneCount } = classroom
  const nextExercise = classroom.findNextUnsolved(-1)
  const hasStarted = exercises.some(({ name }) => store.getAnswer(name) !== null)
  // A student who misses their answers must see the offer first. It stays there once it is accepted.
  const [isNewcomer] = useState(!hasStarted)
  const uncheckedCount = exercises.filter(({ name }) => store.needsCheck(name)).length
  return (
    <main class="contents">
      <header>
        <h1 tabIndex={-1}>{contents.title}</h1>
        <Markdown text={contents.about} />
        {exercises.length > 0 && (
          <div class="standing">
            {nextExercise && (
              <a class="primary" href={`#${nextExercise.name}`}>
                {hasStarted ? 'Continue' : 'Begin'}: {nextExercise.title}
              </a>
            )}
            <p>
              <progress
                value={doneCount.value}
                max={exercises.length}
                aria-label="Exercises that are done"
              />
              {nextExercise === null
                ? 'All exercises are done.'
                : `${doneCount.value} of ${exercises.length} done`}
            </p>
            {uncheckedCount > 0 && <p>Checking {pluralize(uncheckedCount, 'answer')} …</p>}
          </div>
        )}
      </header>
      {isNewcomer && <OtherWorkOffer classroom={classroom} />}
      {contents.topics.map((topic) => (
        <section key={topic.title}>
          <h2>{topic.title}</h2>
          <ol class="pages">
            {topic.chapter && (
              <li class="chapter-link">
                <a href={`#${topic.chapter.name}`}>
                  {topic.chapter.title} <small>Chapter</small>
                </a>
              </li>
            )}
            <ExerciseItems classroom={classroom} exercises={topic.exercises} />
          </ol>
        </section>
      ))}
      {exercises.length > 0 && <AnswerTransfer classroom={classroom} />}
      {!isNewcomer && <OtherWorkOffer classroom={classroom} />}
    </main>
  )
}

export function ExerciseItems({
  classroom,
  exercises,
}: {
  classroom: Classroom
  exercises: readonly SitePage[]
}): JSX.Element[] {
  return exercises.map(({ name, title }) => {
    const isDone = classroom.store.isDone(name)
    return (
      <li key={name} class={isDone ? 'done' : ''}>
        <a href={`#${name}`}>{title}</a>
        {isDone && <span class="sr-only"> (done)</span>}
      </li>
    )
  })
}
