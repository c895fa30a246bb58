import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { courseFiles, solution } from '../../front-ends/learn/grading/counting-course.ts'
import { findMarkedLine, throwingAnswers } from '../../front-ends/learn/grading/throwing-answers.ts'
import { openChromium, reloadPage } from './page.ts'

const course = {
  'course.md': '# A small course\n\n## Time\n\n- [Two ways](two-ways)\n',
  'two-ways/exercise.md': [
    '# Two ways',
    'How long does a question take, and its answer?',
    '## Start',
    '```ts answer\nexport const takes: number | undefined = undefined\n```',
    '## Hint',
    'There and back.',
    '## Afterwards',
    'It is called a *round trip*.',
  ].join('\n\n'),
  'two-ways/solution.ts': `${'// given\n'.repeat(150)}// <answer>\nexport const takes = 6\n// </answer>\n`,
  'two-ways/judge.ts': `
    import { constant, defineNode, ms, scenario } from 'lightcone'
    import { predict } from 'lightcone/course'
    const asking = defineNode('asking', {
      initial: () => ({ answered: 0 }),
      boot: (_, ctx) => ctx.send('asked', { type: 'question' }),
      on: { answer(state, _, ctx) { state.answered = ctx.now } },
    })
    const asked = defineNode('asked', {
      initial: () => ({}),
      on: { question: (_, __, ctx) => ctx.reply({ type: 'answer' }) },
    })
    export default predict({
      world: scenario({
        title: 'A question',
        nodes: { asking: asking(), asked: asked() },
        network: { latency: constant(ms(3)) },
        until: ms(20),
      }),
      truth: (run) => ({ takes: [...run.trace.events].findLast(({ kind }) => kind === 'deliver').at / ms(1) }),
    })`,
}

let browser: Browser
let command: BuiltCommand
let page: Page
const problems: string[] = []
beforeAll(async () => {
  command = new BuiltCommand()
  for (const [path, text] of Object.entries(course)) command.write(`course/${path}`, text)
  const { out, err } = await command.run(['learn', '--course', 'course', '--site', 'site'])
  expect(err).toBe('')
  expect(out).toContain(join('site', 'index.html'))
  browser = await openChromium()
})
beforeEach(async () => {
  problems.length = 0
  const context = await browser.newContext({ offline: true })
  page = await context.newPage()
  page.on('console', (message) => problems.push(message.text()))
  page.on('pageerror', (error) => problems.push(String(error)))
  await page.goto(pathToFileURL(join(command.folder, 'site/index.html')).href)
  return () => context.close()
})
afterAll(async () => {
  command.remove()
  await browser.close()
})

/**
 * Uses key presses: `fill` bypasses the editor, which may restore its own selection before the text
 * arrives.
 */
async function emptyEditor(): Promise<void> {
  await page.getByLabel('Your file').press('ControlOrMeta+a')
  await page.keyboard.press('Backspace')
}

async function submitAnswer(text: string): Promise<string> {
  await emptyEditor()
  await page.keyboard.insertText(text)
  await page.keyboard.press('Control+Enter')
  await page.waitForSelector('[aria-busy=false] .verdict')
  return (await page.locator('.verdict h2').textContent())!
}

test('a course opens from disk and grades answers in the page', async () => {
  await page.getByRole('link', { name: 'Begin: Two ways' }).click()
  expect(await submitAnswer('export const takes: number = 3')).toContain('takes is not 3')
  expect(await page.getByText('round trip').count()).toBe(0)
  expect(await submitAnswer('export const takes = ')).toContain(
    'Expression expected (line 1, column 21)',
  )
  expect(await submitAnswer("import 'node:fs'")).toContain(
    "an answer imports 'lightcone', and nothing else",
  )
  expect(await submitAnswer('export const takes: number = 6')).toContain('That is what happens')
  await page.getByRole('button', { name: 'Inspect this run' }).click()
  await page.frameLocator('iframe').getByRole('heading', { name: 'A question' }).waitFor()
  expect(await page.frameLocator('iframe').locator('.top').innerText()).not.toMatch(
    /hash|seed|link/,
  )
  await page.getByRole('button', { name: 'Back to the exercise' }).click()
  expect(await page.getByText('round trip').count()).toBe(1)
  await page.getByRole('link', { name: 'A small course' }).click()
  await reloadPage(page)
  await expect.poll(() => page.getByText('All exercises are done').count()).toBe(1)
  expect(problems).toEqual([])
})

test('the editor opens at the task, and leaves room for the whole result', async () => {
  await page.setViewportSize({ width: 1440, height: 900 })
  await page.getByRole('link', { name: 'Begin: Two ways' }).click()
  const isUncovered = (selector: string) =>
    page.locator(selector).evaluate((element) => {
      const { left, top, bottom } = element.getBoundingClientRect()
      const findAt = (y: number) => element.ownerDocument.elementFromPoint(left + 20, y)
      return [top + 2, bottom - 2].every((y) => element.contains(findAt(y)))
    })
  await expect.poll(() => isUncovered('.cm-line:has-text("takes")')).toBe(true)
  await submitAnswer(`${'// long\n'.repeat(150)}export const takes = 3`)
  await expect.poll(() => isUncovered('.verdict'), { timeout: 10_000 }).toBe(true)
})

test("the editor completes lightcone's names and shows their documentation", async () => {
  await page.getByRole('link', { name: 'Begin: Two ways' }).click()
  await emptyEditor()
  await page.getByLabel('Your file').pressSequentially('ctx.sen')
  await page.getByRole('option', { name: 'send' }).waitFor()
  // For 75 ms after it has opened, a list leaves keys to the editor, which would close it.
  await page.waitForTimeout(200)
  await page.keyboard.press('ArrowDown')
  await page.getByText('Sends a message to a node').waitFor()
})

test("the feedback has the line of an exception, and the shown run's output", async () => {
  for (const [path, text] of Object.entries(courseFiles)) command.write(`counting/${path}`, text)
  await command.run(['learn', '--course', 'counting', '--site', 'counting-site'])
  await page.goto(`${pathToFileURL(join(command.folder, 'counting-site/index.html'))}#small/count`)
  for (const { name, source, expected } of throwingAnswers) {
    expect(await submitAnswer(source), name).toContain(expected(findMarkedLine('count.ts', source)))
    expect(await page.locator('.verdict').innerText(), name).not.toMatch(/property|no-crash/)
  }
  expect(await submitAnswer('// Twice.\nconst twice = 1\nconst twice = 2')).toMatch(
    /count\.ts: .*line 3/,
  )
  const code = "console.log(ctx.self, state.count); if (ctx.self === 'b') state.count = 7"
  await submitAnswer(`console.log('loaded')\n${solution.replace('state.unused = 0', code)}`)
  const lines = await page.locator('.story .printed').allTextContents()
  expect(lines.map((line) => line.trim())).toEqual(['> a 1', '> a 2', '> b 1'])
  expect(await page.locator('section:has(h2:text("Printed")) pre').textContent()).toBe('loaded')
}, 300_000)

test('a site overwrites an older site, but no other files', async () => {
  const write = (folder: string) => command.run(['learn', '--course', 'course', '--site', folder])
  expect(await write('site')).toMatchObject({ code: 0 })
  expect(await write('course')).toMatchObject({
    code: 64,
    err: expect.stringContaining('has other files'),
  })
  expect(await write('course/course.md')).toMatchObject({
    code: 64,
    err: expect.stringContaining('--site'),
  })
})
