import { batch } from '@preact/signals'
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { pluralize } from '../../../simulator/kernel/number-format.ts'
import { parseVersionPath, readAnswerFiles, type Work, zipAnswers } from './answer-files.ts'
import type { Classroom } from './classroom.ts'
import type { ImportOutcome } from './storage/answer-store.ts'
import { findOtherWork } from './storage/other-work.ts'

const LISTED_PATHS_MAX = 5

const outcomeLabels: Record<ImportOutcome, string> = {
  added: 'Imported',
  replaced: 'Imported, with your previous text under Earlier versions',
  'set-aside': 'Imported under Earlier versions, because you have solved it here',
  same: 'Already here',
  starter: 'Skipped, because the file is empty or has only the starter code',
}

/** Exports and imports answers, for grading or for continuing on another computer. */
export function AnswerTransfer({ classroom }: { classroom: Classroom }): JSX.Element {
  const [status, setStatus] = useState<string[]>([])
  return (
    <footer>
      <h2>Your answers</h2>
      <p>
        {classroom.store.storage.problem.value === null && 'They are saved in this browser. '}
        Save them as files, with their earlier versions, to hand them in or to continue on another
        computer.
      </p>
      <p class="actions">
        <button type="button" onClick={() => setStatus(downloadAnswers(classroom))}>
          Save them as files
        </button>
        <label class="button">
          Import files
          <input
            type="file"
            multiple
            accept=".zip,.ts,.json,.txt"
            onChange={({ currentTarget }) => {
              const files = [...(currentTarget.files ?? [])]
              currentTarget.value = ''
              if (files.length > 0) importFiles(classroom, files).then(setStatus)
            }}
          />
        </label>
      </p>
      <Status lines={status} />
    </footer>
  )
}

/** Offers the answers that other sites in this browser have to exercises of this course. */
export function OtherWorkOffer({ classroom }: { classroom: Classroom }): JSX.Element {
  const [status, setStatus] = useState<string[]>([])
  return (
    <div class="other-work">
      {findOtherWork(classroom.store, classroom.names).map((work, index) => (
        <p key={index} class="answer-notice">
          <span>
            This browser has {pluralize(work.answers.length, 'answer')} from another site with these
            exercises: {work.label}.
          </span>
          <button type="button" onClick={() => setStatus(importWork(classroom, work))}>
            Copy them here
          </button>
        </p>
      ))}
      {status.length > 0 && <Status lines={status} />}
    </div>
  )
}

function Status({ lines }: { lines: readonly string[] }) {
  return (
    <div role="status">
      {lines.map((line, index) => (
        <p key={index}>{line}</p>
      ))}
    </div>
  )
}

/** Starts the download, and returns messages that name the exercises that have not passed. */
export function downloadAnswers(classroom: Classroom): string[] {
  const { store, names, doneCount } = classroom
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([zipAnswers(store, names)], { type: 'application/zip' }))
  link.download = 'lightcone-course.zip'
  link.click()
  URL.revokeObjectURL(link.href)
  const isBegun = (name: string) => store.getAnswer(name) !== null || store.wasSolved(name)
  const unbegunCount = names.filter((name) => !isBegun(name)).length
  return [
    `Saved ${link.download}: ${doneCount.value} of ${names.length} done${unbegunCount > 0 ? `, ${unbegunCount} not begun` : ''}.`,
    ...listTitles(
      classroom,
      'The current text has not passed',
      (name) => isBegun(name) && !store.isDone(name) && !store.needsCheck(name),
    ),
    ...listTitles(classroom, 'The current text is still being checked', (name) =>
      store.needsCheck(name),
    ),
  ]
}

async function importFiles(classroom: Classroom, files: readonly File[]): Promise<string[]> {
  const { problems, unknownPaths, ...work } = await readAnswerFiles(files, classroom.names)
  const messages = [...importWork(classroom, work), ...problems]
  const isEmpty = messages.length === 0
  // A workspace also has project files, which are not worth a message.
  const skipped = unknownPaths.filter(
    (path) =>
      isEmpty ||
      parseVersionPath(path) !== null ||
      /\.[cm]?[jt]sx?(\.txt)?$/i.test(path) ||
      files.some(({ name }) => name === path),
  )
  if (isEmpty)
    messages.push(
      `Expected answers to exercises of this course, such as ${classroom.names[0]}.ts; there were none.`,
    )
  if (skipped.length > 0) {
    const omitted = skipped.length - LISTED_PATHS_MAX
    messages.push(
      `Not named after an exercise of this site: ${skipped.slice(0, LISTED_PATHS_MAX).join(', ')}${omitted > 0 ? ` and ${omitted} more` : ''}.`,
    )
  }
  return messages
}

/** Returns messages that say what became of each answer. */
function importWork(classroom: Classroom, { answers, versions = [], progress }: Work): string[] {
  const { store } = classroom
  const outcomes = new Map<string, ImportOutcome>()
  const ambiguous = new Set<string>()
  batch(() => {
    for (const { name, text } of answers) {
      if (text.trim() === '' || store.isStarter(name, text)) {
        if (!outcomes.has(name)) outcomes.set(name, 'starter')
        continue
      }
      const isOtherCopy = (outcomes.get(name) ?? 'starter') !== 'starter'
      if (!isOtherCopy) outcomes.set(name, store.importAnswer(name, text))
      else if (store.isNew(name, text)) store.storage.keepVersion(name, text, 'imported')
      if (isOtherCopy && text !== store.getAnswer(name)) ambiguous.add(name)
    }
    for (const { name, ...version } of versions) store.importVersion(name, version)
    for (const each of progress) store.importProgress(each)
  })
  const messages = Object.entries(outcomeLabels).flatMap(([outcome, label]) =>
    listTitles(classroom, label, (name) => outcomes.get(name) === outcome),
  )
  messages.push(
    ...listTitles(
      classroom,
      'The files have another answer too, now under Earlier versions',
      (name) => ambiguous.has(name),
    ),
    ...listTitles(classroom, 'Restored under Earlier versions', (name) =>
      versions.some((version) => version.name === name),
    ),
  )
  if (progress.length === 0) return messages
  return [
    ...messages,
    'Imported your progress and hints. An exercise is done once its answer has passed here.',
    ...listTitles(
      classroom,
      'Solved elsewhere, but the answer is missing',
      (name) => store.getAnswer(name) === null && progress.some(({ done }) => done.includes(name)),
    ),
  ]
}

/** Returns one message with the selected exercises, or none if there are none. */
function listTitles(
  { exercises }: Classroom,
  label: string,
  isSelected: (name: string) => boolean,
): string[] {
  const titles = exercises.filter(({ name }) => isSelected(name)).map(({ title }) => title)
  return titles.length === 0 ? [] : [`${label}: ${titles.join(', ')}.`]
}
