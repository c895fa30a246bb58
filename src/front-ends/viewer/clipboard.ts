import { getCurrentFragment } from './url-sync.ts'
import type { Viewer } from './viewer.ts'

/** Copies a link to the current view and shows a notice. */
export async function copyLink(viewer: Viewer): Promise<void> {
  const url = location.href.replace(/#.*$/, '') + getCurrentFragment(viewer)
  const hint = location.protocol === 'file:' ? 'The link works for anyone who has this file.' : ''
  await copy(viewer, url, `Link copied. ${hint}`)
}

/** Copies text and shows a notice of success or failure. */
export async function copy(
  viewer: Pick<Viewer, 'notice'>,
  text: string,
  successMessage: string,
): Promise<void> {
  let isCopied = true
  try {
    await navigator.clipboard.writeText(text)
  } catch {
    isCopied = copyViaSelection(text)
  }
  viewer.notice.value = {
    text: isCopied ? successMessage : 'The browser does not allow copying from this page.',
  }
}

/** Fallback for plain HTTP, where the Clipboard API is unavailable. */
function copyViaSelection(text: string): boolean {
  const focused = document.activeElement
  const field = document.createElement('textarea')
  field.value = text
  document.body.append(field)
  field.select()
  const isCopied = document.execCommand('copy')
  field.remove()
  if (focused instanceof HTMLElement) focused.focus()
  return isCopied
}
