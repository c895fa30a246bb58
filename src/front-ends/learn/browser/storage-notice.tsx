import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { downloadAnswers } from './answer-transfer.tsx'
import type { Classroom } from './classroom.ts'

const problemMessages = {
  full: "This browser's storage is full, so your latest work is only in this tab. Save your answers before you close or reload it.",
  disabled:
    "This browser's storage is disabled, so your work is only in this tab. Save your answers before you close or reload it.",
}

/** Warns on every page if work is not stored, or if stored work is damaged. */
export function StorageNotice({ classroom }: { classroom: Classroom }): JSX.Element | null {
  const [download, setDownload] = useState({ answers: '', status: '' })
  const { storage } = classroom.store
  const problem = storage.problem.value
  const damaged = storage.list('damaged').filter(({ value }) => !value.isDismissed)
  if (classroom.exercises.length === 0 || (problem === null && damaged.length === 0)) return null
  const titles = classroom.exercises
    .filter(({ name }) => damaged.some((entry) => entry.name === name))
    .map(({ title }) => title)
  const answers = JSON.stringify(storage.list('answer'))
  const save = () => setDownload({ answers, status: downloadAnswers(classroom).join(' ') })
  const dismiss = () => {
    for (const { name, detail, value } of damaged)
      storage.set('damaged', name, { ...value, isDismissed: true }, detail)
  }
  return (
    <div class="answer-notice storage-notice" role="alert">
      <span>
        {problem !== null && `${problemMessages[problem]} `}
        {damaged.length > 0 &&
          `Some of what this browser stored is damaged${titles.length > 0 ? ` (${titles.join(', ')})` : ''}. The rest is intact, and the saved files include the damaged data. `}
        {download.answers === answers && download.status}
      </span>
      <button type="button" onClick={save}>
        Download your answers
      </button>
      {damaged.length > 0 && (
        <button type="button" class="quiet" onClick={dismiss}>
          Dismiss
        </button>
      )}
    </div>
  )
}
