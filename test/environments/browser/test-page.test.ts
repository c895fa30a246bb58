import { readFileSync } from 'node:fs'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { builtPackage } from '../../front-ends/cli/built-package.ts'
import { writePageOfScript, writePageOfTest } from '../../platform/runner/reports/page-data.ts'
import { findSeriousIssues } from './accessibility.ts'
import { observeLabels, readLabels } from './legibility.ts'
import { openChromium } from './page.ts'

let browser: Browser
beforeAll(async () => {
  builtPackage()
  browser = await openChromium()
})
afterAll(async () => {
  await browser.close()
})

/** Runs a failing inline test, and opens the page that it links to. */
function openTestPage(...failing: Parameters<typeof writePageOfTest>) {
  return openLinkedPage(writePageOfTest(...failing))
}

async function openLinkedPage({ out, url }: ReturnType<typeof writePageOfTest>) {
  const page = await browser.newPage({ offline: true, viewport: { width: 1366, height: 768 } })
  await observeLabels(page)
  const errors: Error[] = []
  page.on('pageerror', (error) => errors.push(error))
  onTestFinished(async () => {
    await page.close()
    expect(errors).toEqual([])
  })
  await page.goto(url)
  await page.waitForSelector('h1')
  return { page, out, read: (selector: string) => page.locator(selector).textContent() }
}

test("a class's step has its number and words from the text, its method, fields and logs", async () => {
  const source = `export class Tally {
      term = 0
      #votes = 0
      receive(message) {
        if (message.type === 'vote') this.onVote()
        else this.onTerm(message)
      }
      onTerm({ term }) {
        this.term = term
      }
      onVote() {
        console.log('counts vote', ++this.#votes)
      }
    }`
  const { page, out, read } = await openTestPage(
    "import { Tally } from './lib/tally.mjs'",
    `sim.node('a', (node) => {
      const tally = new Tally()
      node.onMessage((message) => tally.receive(message))
      return tally
    })
    sim.node('b', async (node) => {
      for (const message of [{ type: 'term', term: 3 }, { type: 'vote' }, { type: 'term', term: 4 }]) {
        node.send('a', message)
        await sim.sleep(seconds(1))
      }
    })
    await sim.sleep(seconds(5))
    assert.fail()`,
    { 'lib/tally.mjs': source },
  )
  const [, number, head] = /(\d+)\. .*(a gets vote from b)/.exec(out)!
  await page.locator('.step-head', { hasText: head }).click()
  expect(await read('[aria-current] .step-number')).toBe(number)
  expect(await read('[aria-current] .log-line')).toContain('counts vote 1')
  expect(await read('.source mark')).toMatch(/onVote\(\) \{|counts vote/)
  expect(await read('.step-fields .here')).toContain('term 3')
  expect(await read('.step-fields .changed')).toBe('#votes 0 1')
  expect(await findSeriousIssues(page)).toEqual([])
  await page.getByRole('button', { name: 'Show in the trace' }).click()
  expect(await read('#panel .changed')).toBe('#votes 0 1')
})

test("a service's last step shows its change and its own line, and leads to the assertion", async () => {
  const { page, read } = await openTestPage(
    "import { createServer } from 'node:http'",
    `const stock = { lamps: 10 }
    sim.node('warehouse', () => createServer((_, response) => {
      stock.lamps -= 2
      response.end()
    }).listen(80))
    for (const id of ['a', 'b'])
      await fetch('http://warehouse/take/' + id, { signal: AbortSignal.timeout(1000) })
    await sim.endFaults()
    assert.equal(stock.lamps, 8)`,
  )
  expect(await read('.summary-steps [aria-current]')).toMatch(/\/take\/b.*8 → 6/)
  const labels = (await readLabels(page)).map(({ text }) => text)
  expect(labels.filter((text) => /10 → 8|8 → 6/.test(text))).toHaveLength(2)
  expect(await read('.source mark')).toContain('fetch(')
  await page.locator('.source').getByRole('button', { name: '✗' }).click()
  expect(await read('.source mark')).toContain('assert.equal')
})

test("the summary has a fake's changes, the counts of folded calls, and room for a long time", async () => {
  const { page, out, read } = await openTestPage(
    '',
    `const db = sim.fake('db', { count: 0, async add() { this.count++ } })
    await sim.sleep(seconds(12_040))
    for (let count = 0; count < 50; count++) await db.add()
    assert.fail()`,
  )
  const calls = page.locator('.summary-steps li', { hasText: 'calls db' })
  expect(await calls.first().textContent()).toMatch(/48 more.*count: 0 → 1/)
  expect(await calls.count()).toBe(out.match(/calls db/g)!.length)
  expect(await read('.step-fields .changed')).toBe('count 49 50')
  const time = page.locator('[aria-current] time')
  expect(await time.evaluate((it) => it.scrollWidth - it.clientWidth)).toBe(0)
})

test("a program's trace has one font, and the words of the steps in every panel", async () => {
  const source = `import { readFile } from 'node:fs/promises'
    import { createServer } from 'node:http'
    createServer(async (_, response) => response.end(await readFile('notes.txt'))).listen(80)`
  const { page, read } = await openTestPage(
    "import { program } from 'lightcone/host'",
    `sim.node('app', program('./notes.mjs', { files: { 'notes.txt': 'milk' } }))
    for (const title of ['milk', 'eggs'])
      await fetch('http://app', { method: 'POST', body: JSON.stringify({ title }) })
    assert.deepEqual([await (await fetch('http://app')).text()], ['milk', 'eggs'])`,
    { 'notes.mjs': source },
  )
  await page.getByRole('button', { name: 'Show in the trace' }).click()
  expect(await page.locator('.steps [data-reasons~=value]').count()).toBeGreaterThan(0)
  const fonts = await page
    .locator('.steps .text')
    .evaluateAll((all) => all.map((it) => getComputedStyle(it).fontFamily))
  expect(new Set(fonts).size).toBe(1)
  for (const name of ['Events', 'Why']) {
    await page.getByRole('tab', { name }).click()
    expect(await read('#panel')).toContain('readFile(')
    expect(await read('#panel')).not.toMatch(/timeout disk|no-crash|test crashes/)
  }
})

test("a store's page has every sentence, marks the contradicting requests, and opens on the last", async () => {
  const readExample = (name: string) => readFileSync(`examples/key-value/${name}`, 'utf8')
  const written = writePageOfScript(
    "await import('./check.mjs').catch(({ message }) => console.log(message))",
    {
      'check.mjs': readExample('check.mjs').replace('timeout:', 'seed: 6, timeout:'),
      'server.mjs': readExample('server.mjs'),
    },
  )
  const { page, out, read } = await openLinkedPage(written)
  const [, ...sentences] = out.split('\n\n')[0]!.split('\n')
  expect(sentences.join()).toMatch(/finds no value.*held back/)
  const lines = page.locator('.message-lines p')
  expect(await lines.allInnerTexts()).toEqual(sentences.map((line) => line.trim()))
  for (const width of [390, 1366]) {
    await page.setViewportSize({ width, height: 768 })
    const hidden = await page
      .locator('.message-lines')
      .evaluate((it) => [it.scrollWidth - it.clientWidth, it.scrollHeight - it.clientHeight])
    expect(hidden).toEqual([0, 0])
  }
  const marked = page.locator('.summary-steps li', { has: page.locator('.citation-mark') })
  expect((await marked.allTextContents()).join('\n')).toMatch(
    /^.*put.*v1.*\n.*get.*n1.*→ "v1".*\n.*get.*n2.*→ null.*$/,
  )
  expect(await marked.last().getAttribute('aria-current')).toBe('step')
  expect(await page.locator('.step-markers .is-cited').count()).toBe(3)
  const markedNumbers = await marked.locator('.step-number').allTextContents()
  const { boxes } = (await readLabels(page)).find(({ text }) => text.startsWith('✗ put'))!
  await page.mouse.click(boxes[0].left + 5, boxes[0].top + 5)
  expect(await marked.first().getAttribute('aria-current')).toBe('step')
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme })
    expect(await findSeriousIssues(page)).toEqual([])
  }

  await page.getByRole('button', { name: 'Trace', exact: true }).click()
  // The step that was selected in the summary.
  expect(await read('.steps .is-cited [aria-current]')).toContain('gets POST /put')
  const numbers = await page.locator('.steps .is-cited .number').allTextContents()
  expect(numbers).toEqual(expect.arrayContaining(markedNumbers))
  await page.getByRole('tab', { name: 'History' }).click()
  expect((await page.locator('#panel .is-cited').allTextContents()).at(-1)).toMatch(/n2.* → null$/)
  await page.locator('.failure summary').click()
  expect(await lines.last().isVisible()).toBe(true)
  expect(await findSeriousIssues(page)).toEqual([])

  await page.goto('about:blank')
  await page.goto(`${written.url}#event=7`)
  expect(await read('.transport')).toContain('event 7 of')
})

test('a huge message is whole on the page, and leaves room for the steps', async () => {
  const { page, read } = await openTestPage(
    '',
    `await sim.fake('db', { async get() {} }).get()
    throw new Error('word '.repeat(5_000) + 'last')`,
  )
  expect(await read('.message-lines')).toContain(`${'word '.repeat(5_000)}last`)
  await readLabels(page)
  const { y, height } = (await page.locator('.summary-steps').boundingBox())!
  expect(y + height).toBeLessThanOrEqual(768)
  expect(await findSeriousIssues(page)).toEqual([])
})
