import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { verdictTable } from '../../front-ends/learn/answers/verdict-table.ts'
import { courseFiles, solution } from '../../front-ends/learn/grading/counting-course.ts'
import { openChromium } from './page.ts'

interface Verdict {
  readonly passed: boolean
  readonly found: string
}

const command = new BuiltCommand()
const course = ['--course', 'course']
const grades = new Map<string, Verdict>()
let browser: Browser
let page: Page

beforeAll(async () => {
  for (const [path, text] of Object.entries(courseFiles)) command.write(`course/${path}`, text)
  for (const [name, source] of verdictTable) command.write(`class/${name}/small/count.ts`, source)
  const { out } = await command.run(['grade', 'class', ...course, '--only', 'count', '--json'])
  for (const line of out.trim().split('\n')) grades.set(JSON.parse(line).student, JSON.parse(line))
  await command.run(['learn', ...course, '--site', 'site'])
  browser = await openChromium()
  page = await openExercise()
}, 900_000)
afterAll(async () => {
  command.remove()
  await browser.close()
})

async function openExercise(): Promise<Page> {
  // Turkish has its own numbers, order and upper case.
  const host = { locale: 'tr-TR', timezoneId: 'Europe/Berlin' }
  const opened = await (await browser.newContext({ offline: true, ...host })).newPage()
  await opened.goto(`${pathToFileURL(join(command.folder, 'site/index.html'))}#small/count`)
  return opened
}

async function startCheck(target: Page, source: string): Promise<void> {
  await target.getByLabel('Your file').press('ControlOrMeta+a')
  await target.keyboard.press('Backspace')
  await target.keyboard.insertText(source)
  await target.keyboard.press('Control+Enter')
}

function readVerdict(target: Page): Promise<string | null> {
  return target.locator('[aria-busy=false] .verdict h2').textContent({ timeout: 240_000 })
}

test.each(verdictTable.map(([name, source, failure]) => ({ name, source, failure })))(
  'the site, learn and grade agree on $name',
  { timeout: 300_000 },
  async ({ name, source, failure }) => {
    const { passed, found } = grades.get(name)!
    expect(passed, found).toBe(failure === undefined)
    // After a failure, the words of the JavaScript engine may differ between its versions.
    const expected = failure ?? found.split('\n')[0]!
    expect(found).toMatch(expected)

    const learned = await command.run(['learn', 'count', ...course, '--folder', `class/${name}`])
    expect(learned.code, learned.err).toBe(passed ? 0 : 1)
    expect(learned.out.replace(/\s+/g, ' ')).toMatch(expected)

    await startCheck(page, source)
    const shown = await readVerdict(page)
    expect(shown).toMatch(passed ? /^✓/ : /^✗/)
    expect(shown).toMatch(expected)
  },
)

test('no time that passes during a check changes its verdict', async () => {
  const slow = await openExercise()
  await slow.clock.install()
  const loop = 'for (let i = 0; i < 30_000_000; i++);'
  await startCheck(slow, solution.replace('state.unused = 0', loop))
  while ((await slow.locator('.verdict').count()) === 0) await slow.clock.fastForward('01:00:00')
  expect(await readVerdict(slow)).toMatch(/^✓/)
}, 300_000)

test.each([
  ['a crash of the tab fails the answer once', true],
  ['a reload does not', false],
])('during a check, %s', { timeout: 300_000 }, async (_, crashes) => {
  const tab = await openExercise()
  // A page that crashes gets no event, and Playwright cannot reload it.
  if (crashes) {
    await tab.addInitScript(
      "addEventListener('pagehide', (event) => event.stopImmediatePropagation())",
    )
    await tab.reload()
  }
  await startCheck(tab, `/(a+)+b/.test('a'.repeat(99))\n${solution}`)
  await tab.locator('[aria-busy=true]').waitFor()
  await tab.reload()
  await tab.getByLabel('Your file').press('Control+Enter')
  if (crashes) {
    expect(await readVerdict(tab)).toContain('too much memory')
    await tab.getByLabel('Your file').press('Control+Enter')
  }
  await tab.locator('[aria-busy=true]').waitFor()
  await tab.context().close()
})
