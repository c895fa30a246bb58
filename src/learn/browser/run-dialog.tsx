import { useSignal } from '@preact/signals'
import { useEffect, useRef } from 'preact/hooks'
import type { SiteContents } from '../exercises/site-parts.ts'
import { createRunPage, type RunPage, type RunPageInput } from './run-page.ts'

/**
 * A button that opens a run in the viewer, in a modal dialog. `parts` has everything needed to
 * reproduce the run.
 */
export function RunDialog({ contents, parts }: { contents: SiteContents; parts: RunPageInput }) {
  const openPage = useSignal<RunPage | null>(null)
  const dialog = useRef<HTMLDialogElement>(null)
  const page = openPage.value
  useEffect(() => {
    if (page === null) return
    dialog.current!.showModal()
    return () => URL.revokeObjectURL(page.url)
  }, [page])
  const open = async () => {
    openPage.value = await createRunPage(contents, parts)
  }
  const close = () => {
    openPage.value = null
  }
  return (
    <>
      <button type="button" onClick={open}>
        Inspect this run
      </button>
      {page && (
        <dialog class="picture" ref={dialog} onClose={close}>
          <button type="button" onClick={close}>
            Back to the exercise
          </button>
          <iframe
            title="The run"
            src={page.url}
            onLoad={({ currentTarget }) =>
              currentTarget.contentWindow!.postMessage(page.scripts, '*')
            }
          />
        </dialog>
      )}
    </>
  )
}
