import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { shippedCourse } from '../../../src/front-ends/learn/grading/bundled-course.ts'
import { listChapters, readCourse } from '../../../src/front-ends/learn/grading/course-folder.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { openChromium } from './page.ts'

const chapters = listChapters(readCourse(shippedCourse))
const phone = { width: 390, height: 750 }

let browser: Browser
let command: BuiltCommand
let page: Page
beforeAll(async () => {
  command = new BuiltCommand()
  await command.run(['learn', '--site', 'site'])
  browser = await openChromium()
  page = await browser.newPage({ offline: true, reducedMotion: 'reduce', viewport: phone })
}, 600_000)
afterAll(async () => {
  command.remove()
  await browser.close()
})

async function open(name: string) {
  await page.goto(`${pathToFileURL(join(command.folder, 'site/index.html')).href}#${name}`)
  const { title } = chapters.find((chapter) => chapter.name === name)!
  await page.getByRole('heading', { name: title }).waitFor()
  await page.locator('.figure-loading').first().waitFor({ state: 'detached' })
}

/** Opens a figure of a chapter at its last step. */
async function finish(name: string, caption: string) {
  await open(name)
  const figure = page.locator('.figure', { hasText: caption })
  await figure.locator('.figure-steps button').last().press('Enter')
  return figure
}

test.each(chapters)('each figure of $name fits a phone, at every step', async ({ name }) => {
  await open(name)
  const { room, heights } = await page.evaluate(async () => {
    const heights: number[] = []
    for (const figure of document.querySelectorAll<HTMLElement>('.figure')) {
      let height = figure.offsetHeight
      for (const step of figure.querySelectorAll<HTMLElement>('.figure-steps button')) {
        step.click()
        await new Promise((resolve) => setTimeout(resolve))
        height = Math.max(height, figure.offsetHeight)
      }
      heights.push(height)
    }
    const bar = document.querySelector<HTMLElement>('.page-navigation')!
    return { room: innerHeight - bar.offsetHeight, heights }
  })
  expect(await page.getByRole('alert').count()).toBe(0)
  for (const [index, height] of heights.entries())
    expect.soft(height, `Figure ${index + 1}`).toBeLessThanOrEqual(room)
})

test('on a phone, a diagram takes the place of the nodes', async () => {
  const figure = await finish('ring/chapter', 'keeps accepting writes')
  const listVisible = () =>
    Promise.all(['.play-stage', '.figure-diagram'].map((view) => figure.locator(view).isVisible()))
  expect(await listVisible()).toEqual([true, false])
  await figure.getByRole('button', { name: 'Show diagram' }).press('Enter')
  expect(await listVisible()).toEqual([false, true])
})

test("the ring has the nodes' points and one key's walk, and no registry or timer", async () => {
  const figure = await finish('ring/chapter', 'three different nodes')
  await figure.getByText('read 8').waitFor()
  expect(await figure.locator('.ring-point').count()).toBe(32)
  expect(await figure.locator('.ring-walk text').allTextContents()).toEqual(['n2', 'n4', 'n1'])
  expect(await figure.locator('[data-node="registry"], .timer').count()).toBe(0)
})

test('Paxos shows both chosen values when all acceptors hold the second', async () => {
  const figure = await finish('paxos/chapter', 'takes the first')
  await figure.getByText('✗ only one value is chosen').waitFor()
  expect(await figure.locator('.coloured').allTextContents()).toEqual(['2 blue', '3 red'])
})

test.each([
  ['go through Ann', true],
  ['which is behind', false],
])("the bars of '%s' show whether the read of 0 overlaps the write", async (caption, overlaps) => {
  const bars = (await finish('consistency/chapter', caption)).locator('.operation-bar')
  await bars.nth(2).waitFor()
  const [write, read] = [(await bars.nth(0).boundingBox())!, (await bars.nth(1).boundingBox())!]
  expect(read.x < write.x + write.width).toBe(overlaps)
})

test('a chapter without exercises leads to the next', async () => {
  await open('models/chapter')
  await page.locator('main').getByRole('link', { name: 'Next: Failure detection' }).waitFor()
})
