import type { JSX } from 'preact'
import { useEffect, useRef } from 'preact/hooks'
import { formatKey, listKeyBindings } from '../key-bindings.ts'
import { useViewer } from '../viewer-context.ts'

/** The dialog that lists keyboard shortcuts. */
export function Help(): JSX.Element {
  const viewer = useViewer()
  const { display } = viewer
  const dialog = useRef<HTMLDialogElement>(null)
  const isOpen = display.helpIsOpen.value
  useEffect(() => {
    if (isOpen) dialog.current?.showModal()
    else dialog.current?.close()
  }, [isOpen])
  return (
    <dialog
      ref={dialog}
      aria-label="Keys"
      onClose={() => {
        display.helpIsOpen.value = false
      }}
    >
      <h2>Keys</h2>
      <dl>
        {listKeyBindings(viewer).map(({ keys, description }) => (
          <div key={description}>
            <dt>
              <kbd>{keys.map(formatKey).join(' or ')}</kbd>
            </dt>
            <dd>{description}</dd>
          </div>
        ))}
      </dl>
      <form method="dialog">
        <button type="submit">Close</button>
      </form>
    </dialog>
  )
}
