import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { stripRegionMarkers } from '../../../src/front-ends/learn/grading/regions.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { openChromium } from './page.ts'
import { buildSite, Student } from './student.ts'

/** The part of a reference solution that the student writes. */
function readSolution(exercise: string): string {
  const text = readFileSync(join('course', exercise, 'solution.ts'), 'utf8')
  return stripRegionMarkers(text.match(/^ *\/\/ <([a-z-]+)>\n.*?<\/\1>/gms)!.join('\n'))
}

/** What an editor is apt to close, indent or complete. */
const traps = `switch (a) {
case 'it\\'s': return [
    \`\${b}
  \`, "(", /[{]/]
      }

/* don't
 */ `

let browser: Browser
beforeAll(async () => {
  browser = await openChromium()
})
afterAll(() => browser.close())

describe.each([
  ['without TypeScript', false],
  ['with TypeScript', true],
])('the editor %s', (_, hasTypes) => {
  const command = new BuiltCommand()
  let student: Student
  let page: Page
  const findOption = (name: string) => page.getByRole('option', { name, exact: true })

  beforeAll(async () => {
    if (hasTypes) command.link('node_modules/typescript', 'node_modules/typescript-6')
    const url = await buildSite(command, 'site', { names: ['time/one'] })
    // The editor draws only the lines in view.
    page = await browser.newPage({ offline: true, viewport: { width: 1366, height: 1500 } })
    await page.clock.install()
    student = new Student(page, url)
    await student.open('time/one')
    // Completion is loaded after the editor, and only TypeScript marks an unknown name.
    await student.type('scena')
    const loaded = hasTypes ? page.locator('.cm-lintRange') : findOption('scenario')
    while ((await loaded.count()) === 0) {
      await page.keyboard.press('Control+Space')
      await pause()
    }
  })
  afterAll(async () => {
    await page.close()
    command.remove()
  })

  /** Lets completions appear and accept keys, as they do while a person looks for the next key. */
  async function pause(): Promise<void> {
    // One jump each for the query, the list, and the time in which a new list ignores keys.
    for (let jump = 0; jump < 3; jump++) await page.clock.fastForward(150)
  }

  async function openCompletions(text: string, option: string): Promise<void> {
    await student.type('const ctx = { send: 1 }\n')
    await page.keyboard.type(text)
    await findOption(option).waitFor()
    await pause()
  }

  test.each([
    ...['raft/one-vote-a-term', 'broadcast/reliable-broadcast'].map((name) => [
      name,
      readSolution(name),
    ]),
    ['brackets, quotes and indentation', traps],
  ])('holds what is typed key by key: %s', async (_name, text) => {
    await student.type('')
    for (const line of text.split('\n')) {
      await page.keyboard.type(line)
      if (/\w$/.test(line)) await pause()
      await page.keyboard.press('Enter')
    }
    expect(await student.readEditor()).toBe(`${text}\n`)
  })

  test.each([
    ['Enter', 'ctx.sen\n'],
    ['Shift+Enter', 'ctx.sen\n'],
    ['Tab', '  ctx.sen'],
    ['( . ; Space', 'ctx.sen(.; '],
    ['ArrowDown Enter', 'ctx.send'],
  ])('inserts a completion only if it is chosen: %s', async (keys, expected) => {
    await openCompletions('ctx.sen', 'send')
    for (const key of keys.split(' ')) await page.keyboard.press(key)
    expect(await student.readEditor()).toBe(`const ctx = { send: 1 }\n${expected}`)
  })

  test('offers only names that start with the typed word', async () => {
    await openCompletions('ctx.se', 'send')
    await page.keyboard.press('d')
    await pause()
    await expect.poll(() => findOption('send').count()).toBe(0)
  })

  test.each(['// ', '/* ', "'", '"', '`'])('offers nothing after %s', async (opening) => {
    await student.type(`type Name = 'ctx.send'\nconst name: Name = ${opening}ctx.se`)
    await page.keyboard.press('n')
    await page.keyboard.press('Control+Space')
    await pause()
    await pause()
    expect(await page.getByRole('option').count()).toBe(0)
  })

  test('says how to leave it, which works beside completions and at any pace', async () => {
    await page.getByText('press Esc and then Tab').waitFor()
    await openCompletions('ctx.sen', 'send')
    const text = await student.readEditor()
    await page.keyboard.press('Escape')
    await page.clock.fastForward('00:10')
    await page.keyboard.press('Tab')
    expect(await student.readEditor()).toBe(text)
    expect(await page.locator('.cm-content:focus').count()).toBe(0)
  })
})
