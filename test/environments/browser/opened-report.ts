import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import type { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { observeLabels } from './legibility.ts'

/**
 * A report opened from disk in Chromium, with its console messages, errors and network requests.
 */
export interface OpenedReport {
  readonly page: Page
  readonly problems: readonly string[]
  /** The command's standard output. */
  readonly out: string
}

/** The window of a browser on a small laptop. */
export const lowScreen = { width: 1366, height: 650 }

/**
 * Runs the command to write a report, and opens its trace, or else the view of `hash`.
 * @throws Error if no report was written.
 */
export async function openReport(
  browser: Browser,
  command: BuiltCommand,
  args: readonly string[],
  { hash = '', width = 1280, height = 800 } = {},
): Promise<OpenedReport> {
  const { file, out } = await writeReport(command, args)
  // Reusing a context halves the time to open a page.
  const context = browser.contexts()[0] ?? (await browser.newContext({ offline: true }))
  const page = await context.newPage()
  await page.setViewportSize({ width, height })
  await observeLabels(page)
  const problems: string[] = []
  page.on('console', (message) => problems.push(message.text()))
  page.on('pageerror', (error) => problems.push(String(error)))
  const report = pathToFileURL(join(command.folder, file)).href
  page.on('request', (request) => {
    const url = request.url()
    if (!url.startsWith(report) && !/^(?:data|blob):/.test(url)) problems.push(url)
  })
  await page.goto(`${report}${hash}`)
  await page.waitForSelector('h1')
  const button = page.locator('.screens').getByRole('button', { name: 'Trace' })
  if (hash === '' && (await button.count()) > 0) await button.click()
  return { page, problems, out }
}

/** Reports already written, by folder and command arguments. */
const reportCache = new Map<string, { readonly file: string; readonly out: string }>()

async function writeReport(command: BuiltCommand, args: readonly string[]) {
  const key = [command.folder, ...args].join(' ')
  const cached = reportCache.get(key)
  if (cached) return cached
  const file = `report-${reportCache.size + 1}.html`
  const { out, err } = await command.run([...args, '--report', file])
  if (!out.includes(file)) throw new Error(`Expected a report, got ${out}${err}`)
  const report = { file, out }
  reportCache.set(key, report)
  return report
}
