import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { illustratedFiles } from '../../front-ends/learn/publishing/illustrated-course.ts'
import { findSeriousIssues } from './accessibility.ts'
import { openChromium } from './page.ts'

let browser: Browser
let command: BuiltCommand
let page: Page
const problems: string[] = []
beforeAll(async () => {
  command = new BuiltCommand()
  for (const [path, text] of Object.entries(illustratedFiles)) command.write(`course/${path}`, text)
  await command.run(['learn', '--course', 'course', '--export', 'copy', '--keep', 'hints'])
  expect((await command.run(['learn', '--course', 'copy', '--site', 'site'])).err).toBe('')
  browser = await openChromium()
  const viewport = { width: 375, height: 800 }
  page = await browser.newPage({ offline: true, reducedMotion: 'reduce', viewport })
  page.on('console', (message) => problems.push(message.text()))
  page.on('pageerror', (error) => problems.push(String(error)))
  await page.goto(pathToFileURL(join(command.folder, 'site/index.html')).href)
  await page.getByRole('link', { name: 'Begin: Pings' }).click()
  await page.locator('.figure-controls').nth(1).waitFor()
}, 600_000)
afterEach(() => expect(problems.splice(0)).toEqual([]))
afterAll(async () => {
  command.remove()
  await browser.close()
})

const press = (scope, name) => scope.getByRole('button', { name, exact: true }).press('Enter')

test("a student copy's chapter has images, tables and formulas, and fits a phone", async () => {
  await page.locator('h1:focus').waitFor()
  expect(await page.getByAltText('A sketch').evaluate((image) => image.naturalWidth)).toBe(40)
  expect(await page.locator('td math msub').count()).toBe(1)
  expect(await page.getByRole('cell', { name: '<b>all</b>' }).count()).toBe(1)
  expect(await page.getByText('Exactly one.').isVisible()).toBe(false)
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(375)
})

test('the keyboard disturbs a live figure, and a step returns to its story', async () => {
  const figure = page.locator('.figure').first()
  await press(figure, 'Start')
  await press(figure, 'ping from ann to bob')
  await press(figure, 'Duplicate')
  await press(figure, 'Play')
  await figure.getByText('✗ counts once').waitFor()
  expect(await findSeriousIssues(page)).toEqual([])
  await press(figure, 'Step 2')
  await figure.getByText('✓ counts once').waitFor()
  expect(await figure.getByRole('cell').textContent()).toBe('1')
  await press(figure, 'Step 1')
  await press(figure, 'ping from ann to bob')
  await press(figure, 'Drop')
  await figure.locator(':focus').waitFor()
})

test('an animated step stops where its script ends', async () => {
  const figure = page.locator('.figure').first()
  await page.emulateMedia({ reducedMotion: 'no-preference' })
  await press(figure, 'Step 2')
  await figure.getByRole('cell', { name: '1' }).waitFor()
  await figure.getByRole('button', { name: 'Pause', disabled: true }).waitFor()
  expect(await figure.locator('.message').count()).toBe(0)
})

test('a figure that runs a solution is a recording with the same steps', async () => {
  const figure = page.locator('.figure').last()
  await press(figure, 'Next')
  await figure.getByRole('cell', { name: '1' }).waitFor()
  expect(await figure.locator('.member').count()).toBe(0)
})

test('a link leads to the exercise, whose last hint takes the focus', async () => {
  await page.getByRole('link', { name: 'try it' }).click()
  await press(page, 'Give me a hint')
  await page.locator(':focus').getByAltText('The last hint').waitFor()
  expect(await findSeriousIssues(page)).toEqual([])
})
