import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { readCopied } from './clipboard.ts'
import { lowScreen, openReport } from './opened-report.ts'
import { openChromium, reloadPage } from './page.ts'

let browser: Browser
const command = new BuiltCommand()
beforeAll(async () => {
  for (const folder of ['scenarios', 'examples']) command.link(folder, folder)
  browser = await openChromium()
})
afterAll(async () => {
  command.remove()
  await browser.close()
})

const demo = ['demo', '--no-open']
const program = ['replay', 'programs/bugs/the-directory-is-not-synced', '--seed', '1']

const open = (args: readonly string[]) =>
  openReport(browser, command, args, { ...lowScreen, hash: '#' })
const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const readSummaryStep = (page: Page) => page.locator('[aria-current] .step-number').textContent()
const readTraceStep = (page: Page) => page.locator('.steps [aria-current] .number').textContent()
const readEvent = async (page: Page) =>
  Number(await page.getByRole('slider', { name: 'Event' }).inputValue())

async function press(page: Page, ...keys: string[]): Promise<void> {
  for (const key of keys) await page.keyboard.press(key)
}

/** Waits until the address is the link that the page copies, and loads it again. */
async function reload(page: Page): Promise<void> {
  const link = await readCopied(page, 'copied', () => press(page, 'y'))
  await expect.poll(() => page.url()).toBe(link)
  await reloadPage(page)
  await page.waitForSelector('h1')
}

test('the demo says what its bug is, and opens on the line that plants it', async () => {
  const { page } = await open(demo)
  expect(await page.locator('.causes').textContent()).toContain(
    'Planted bug “reads-without-confirming”: A leader answers reads from its own state',
  )
  const line = () => page.locator('.source mark').textContent()
  expect(await line()).toContain('isConfirmed: () => true')
  await click(page, 'Trace')
  expect(await line()).toContain('isConfirmed: () => true')
  await page.locator('.source h2 button', { hasText: 'requests.ts' }).click()
  expect(await line()).toContain('query(')
  const code = (await page.locator('.source pre').boundingBox())!
  const { height } = (await page.locator('.source mark').boundingBox())!
  expect(code.height / height).toBeGreaterThan(7)
  await click(page, 'Summary')
  await page.locator('.summary-steps .step-head', { hasText: 'partition' }).first().click()
  await page.getByText('This step has no code of its own.').waitFor()
  await page.locator('.source h2 button', { hasText: '◆' }).click()
  await expect.poll(line).toContain('isConfirmed: () => true')
  await page.close()
})

test('both screens keep one selection, and a reload restores it', async () => {
  const { page, problems } = await open(demo)
  const fault = page.locator('.summary-steps .is-fault').first()
  await fault.getByRole('button').first().click()
  const number = await readSummaryStep(page)
  await press(page, 'b')
  await reload(page)
  await page.waitForSelector('[data-size=large] .summary-screen')
  expect(await readSummaryStep(page)).toBe(number)
  await press(page, 'b')
  await click(page, 'Trace')
  expect(await readTraceStep(page)).toBe(number)
  await page.locator('.steps li:has(.departure) button').first().click()
  const marked = await readTraceStep(page)
  await click(page, 'Summary')
  expect(await readSummaryStep(page)).toBe(marked)
  expect(problems).toEqual([])
  await page.close()
})

test('a reload restores a zoom away from the selection, and the options', async () => {
  const { page, problems } = await open(demo)
  await click(page, 'Trace')
  await click(page, 'Light or dark')
  await page.getByLabel('Speed').selectOption('2')
  await page.locator('h1').click()
  await press(page, '+', '+', '+', '[', '[', '[', '[', '[', 'h', 'k', 'd')
  await page.locator('.legend .types button').first().click()
  await press(page, '3')
  const readView = async () => ({
    window: (await page.locator('.overview .window').getAttribute('style'))!.replace(
      /[\d.]+/g,
      (number) => Number(number).toFixed(1),
    ),
    event: await readEvent(page),
    rows: await page.locator('.search output').textContent(),
    hiddenTypes: await page.locator('.legend[open] [aria-pressed=false]').allTextContents(),
    speed: await page.getByLabel('Speed').inputValue(),
    scheme: await page.locator('html').getAttribute('data-scheme'),
  })
  const view = await readView()
  await reload(page)
  await expect.poll(readView).toEqual(view)
  await click(page, 'Summary')
  await reload(page)
  await page.waitForURL(/#summary&/)
  await click(page, 'Trace')
  await expect.poll(readView).toEqual(view)
  expect(problems).toEqual([])
  await page.close()
})

test('S goes on from an event that is no step, and Space plays after a click', async () => {
  const { page } = await open(demo)
  await click(page, 'Trace')
  await press(page, 'ArrowLeft')
  while ((await page.locator('.steps [aria-current]').count()) > 0) await press(page, 'ArrowLeft')
  const event = await readEvent(page)
  await press(page, 's')
  const next = await readEvent(page)
  expect(next).toBeGreaterThan(event)
  await press(page, 'Shift+S')
  expect(await readEvent(page)).toBeLessThan(event)

  await click(page, 'Large text')
  await press(page, 'Space')
  await page.getByRole('button', { name: 'Pause' }).waitFor()
  expect(await page.locator('html').getAttribute('data-size')).toBe('large')
  await press(page, 'Tab', 'Shift+Tab', 'Space')
  await page.waitForSelector('[data-size=usual]')
  await page.close()
})

test('no key opens a panel that has no tab, and the search finds what a step says', async () => {
  const { page } = await open(program)
  await click(page, 'Trace')
  for (const key of ['1', '2', '5', 'd']) {
    await press(page, key)
    expect(await page.getByRole('tab', { selected: true }).textContent()).toBe('Events')
  }
  await press(page, '/')
  await page.keyboard.type("existsSync('store.json')")
  await press(page, 'Enter')
  expect(await page.locator('.steps [aria-current]').textContent()).toContain('existsSync')
  await page.close()
})
