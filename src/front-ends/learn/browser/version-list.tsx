import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Code } from './editor.tsx'
import type { Lesson } from './lesson.ts'
import type { AnswerStore } from './storage/answer-store.ts'
import type { VersionReason } from './storage/stored-format.ts'

const labels: Record<VersionReason, string> = {
  passed: 'Checked',
  imported: 'Imported',
  'before-import': 'Before an import',
  'before-start-over': 'Before you started over',
  'before-restore': 'Before you restored another',
  'before-deletion': 'Before a deletion',
  'other-tab': 'From another tab',
}

interface VersionProps {
  readonly store: AnswerStore
  readonly lesson: Lesson
}

/** The earlier versions of an answer, to read and to restore. */
export function VersionList({
  store,
  lesson,
  onRestore,
}: VersionProps & { onRestore: () => void }): JSX.Element {
  const [shownText, setShownText] = useState<string | null>(null)
  return (
    <ol class="versions" aria-label="Earlier versions">
      {store.listVersions(lesson.name).map(({ text, reason, at, hasPassed }) => (
        <li key={text}>
          <p>
            <span>
              {labels[reason]}, {new Date(at).toLocaleString()}
              {hasPassed && <span class="badge">passed</span>}
            </span>
            <button
              type="button"
              class="quiet"
              aria-expanded={text === shownText}
              onClick={() => setShownText(text === shownText ? null : text)}
            >
              {text === shownText ? 'Hide' : 'Show'}
            </button>
            <button
              type="button"
              onClick={() => {
                lesson.restore(text)
                onRestore()
              }}
            >
              Restore
            </button>
          </p>
          {text === shownText && <Code text={text} label="An earlier version" />}
        </li>
      ))}
    </ol>
  )
}

/** Explains why an exercise that was solved or imported is not done, and offers the text that passed. */
export function UnpassedNote({ store, lesson }: VersionProps): JSX.Element | null {
  const { name } = lesson
  if (lesson.isDone.value) return null
  const isUnfinished = store.isUnfinished(name)
  if (!isUnfinished && !store.wasSolved(name)) return null
  if (store.needsCheck(name)) return <p class="running">Checking this answer …</p>
  const versions = store.listVersions(name)
  const passed =
    versions.find(({ hasPassed }) => hasPassed) ??
    versions.find(({ reason }) => reason === 'passed')
  return (
    <p class="answer-notice">
      <span>
        {isUnfinished
          ? 'The automatic check of this text has not finished. Press Run to check it.'
          : 'You solved this before, but the text above has not passed.'}
      </span>
      {passed && (
        <button type="button" onClick={() => lesson.restore(passed.text)}>
          Restore the answer that passed
        </button>
      )}
    </p>
  )
}
