import { useSignalEffect } from '@preact/signals'
import { useViewer } from '../viewer-context.ts'

const displayMs = 4_000

/** A toast that confirms the last action. */
export function Notice() {
  const viewer = useViewer()
  useSignalEffect(() => {
    if (viewer.notice.value === null) return
    const timer = setTimeout(() => {
      viewer.notice.value = null
    }, displayMs)
    return () => clearTimeout(timer)
  })
  return (
    <output class="notice" aria-live="polite">
      {viewer.notice.value?.text}
    </output>
  )
}
