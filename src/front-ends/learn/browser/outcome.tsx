import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import type { ShownRun, Verdict } from '../exercises/exercise.ts'
import type { Classroom } from './classroom.ts'
import { Code } from './editor.tsx'
import { HarmFigure } from './harm-figure.tsx'
import type { Lesson } from './lesson.ts'
import { Markdown } from './markdown.tsx'
import { RunDialog } from './run-dialog.tsx'
import { SpaceTimeDiagram } from './space-time-diagram.tsx'
import { UnpassedNote } from './version-list.tsx'

interface OutcomeProps {
  readonly classroom: Classroom
  readonly lesson: Lesson
  readonly exerciseIndex: number
}

/**
 * The result of the latest attempt and, once the exercise is solved, its discussion (`afterwards`).
 * `judge` is the exercise's grader script.
 */
export function Outcome({ classroom, lesson, exerciseIndex }: OutcomeProps): JSX.Element {
  const attempt = lesson.attempt.value
  const element = useRef<HTMLDivElement>(null)
  const isRunning = lesson.isRunning.value
  // A long file would push the result off screen. A result that an undo brings back does not scroll.
  useEffect(() => {
    if (attempt && !isRunning)
      element.current!.scrollIntoView({ block: 'nearest', behavior: 'smooth' })
  }, [isRunning])
  const next = classroom.findNextUnsolved(exerciseIndex)
  return (
    <div class="outcome" ref={element} aria-live="polite" aria-busy={isRunning}>
      {isRunning && <p class="running">Running it …</p>}
      {attempt && <VerdictReport verdict={attempt.verdict} />}
      {attempt?.verdict.run && attempt.script && (
        <RunDialog
          contents={classroom.contents}
          parts={{
            run: attempt.verdict.run,
            judge: lesson.exercise.judge,
            answer: attempt.script,
            scenario: lesson.name,
          }}
        />
      )}
      {attempt && attempt.printed.length > 0 && (
        <section>
          <h2>Printed</h2>
          <pre>{attempt.printed.join('\n')}</pre>
        </section>
      )}
      <UnpassedNote store={classroom.store} lesson={lesson} />
      {classroom.store.wasSolved(lesson.name) && (
        <section class="afterwards">
          {lesson.exercise.afterwards !== '' && (
            <>
              <h2>What this is about</h2>
              <Markdown text={lesson.exercise.afterwards} />
            </>
          )}
          {lesson.exercise.solution !== '' && (
            <details>
              <summary>A solution</summary>
              <Code text={lesson.exercise.solution} label="A solution" />
            </details>
          )}
          <a class="primary" href={`#${next?.name ?? 'contents'}`}>
            {next ? `Next: ${next.title}` : 'All exercises are done'}
          </a>
        </section>
      )}
    </div>
  )
}

function VerdictReport({ verdict: { passed, found, run } }: { verdict: Verdict }) {
  const [first, ...rest] = found.split('\n')
  return (
    <section class={passed ? 'verdict passed' : 'verdict failed'}>
      <h2>
        {passed ? '✓' : '✗'} {first}
      </h2>
      {rest.length > 0 && <p>{rest.join('\n')}</p>}
      {run && <RunReport key={run} run={run} />}
    </section>
  )
}

function classifyLine(line: string): string | undefined {
  if (/^\s*◆/.test(line)) return 'marked'
  return /^\s*> /.test(line) ? 'printed' : undefined
}

function RunReport({ run: { story, diagram, drawing, frames } }: { run: ShownRun }) {
  return (
    <>
      {drawing && frames && <HarmFigure diagram={drawing} frames={frames} />}
      {drawing && !frames && <SpaceTimeDiagram diagram={drawing} />}
      {story.length > 0 && (
        <ol class="story">
          {story.map((line, index) => (
            <li key={index} class={classifyLine(line)}>
              {line}
            </li>
          ))}
        </ol>
      )}
      {/* A lecturer's own grader may supply only text. */}
      {!drawing && diagram.length > 0 && <pre class="diagram">{diagram.join('\n')}</pre>}
    </>
  )
}
