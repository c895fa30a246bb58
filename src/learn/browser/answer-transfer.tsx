import { useSignal } from '@preact/signals'
import { exportAnswers, importAnswers } from './answers-file.ts'
import type { Classroom } from './classroom.ts'

/** Exports and imports answers, for grading or for continuing on another computer. */
export function AnswerTransfer({ classroom }: { classroom: Classroom }) {
  const status = useSignal('')
  const importFiles = async (files: FileList | null) => {
    if (files === null || files.length === 0) return
    try {
      const titles = await importAnswers(classroom, [...files])
      status.value =
        titles.length === 0
          ? `Expected answers to exercises of this course, such as ${classroom.exercises[0]!.name}.ts; there were none.`
          : `Imported: ${titles.join(', ')}.`
    } catch (error) {
      status.value = `Expected the files of a course, but they can't be read: ${(error as Error).message}.`
    }
  }
  return (
    <footer>
      <h2>Your answers</h2>
      <p>
        {classroom.store.isPersistent
          ? 'They are saved in this browser.'
          : 'This browser has no storage: save your answers before you close the page.'}{' '}
        Save them as files to hand them in or to continue on another computer.
      </p>
      <p class="actions">
        <button type="button" onClick={() => download(exportAnswers(classroom))}>
          Save them as files
        </button>
        <label class="button">
          Import files
          <input
            type="file"
            multiple
            accept=".zip,.ts,.json"
            onChange={({ currentTarget }) => {
              importFiles(currentTarget.files)
              currentTarget.value = ''
            }}
          />
        </label>
      </p>
      <p role="status">{status}</p>
    </footer>
  )
}

function download(zip: Uint8Array<ArrayBuffer>): void {
  const link = document.createElement('a')
  link.href = URL.createObjectURL(new Blob([zip], { type: 'application/zip' }))
  link.download = 'lightcone-course.zip'
  link.click()
  URL.revokeObjectURL(link.href)
}
