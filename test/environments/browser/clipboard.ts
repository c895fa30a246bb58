import type { Page } from 'playwright-core'
import { expect } from 'vitest'

// The notice disappears after a few seconds, so the page itself reads it, directly after the copy.
const watchNextCopy = `void (window.noticeOfCopy = new Promise((resolve) => {
  const { clipboard } = navigator
  clipboard.writeText = async (text) => {
    delete clipboard.writeText
    await clipboard.writeText(text)
    setTimeout(() => resolve(document.querySelector('.notice').textContent))
  }
}))`

/** Returns the text that `action` puts on the clipboard, and expects a notice that confirms it. */
export async function readCopied(
  page: Page,
  notice: string,
  action: () => Promise<void>,
): Promise<string> {
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write'])
  await page.evaluate(watchNextCopy)
  await action()
  expect(await page.evaluate('noticeOfCopy')).toContain(notice)
  return page.evaluate<string>('navigator.clipboard.readText()')
}
