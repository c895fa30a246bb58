import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser, BrowserContext } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { findSeriousIssues } from './accessibility.ts'
import { openChromium } from './page.ts'
import { buildSite, createZip, readZip, Student, solved, starter, unsolved } from './student.ts'

let browser: Browser
let command: BuiltCommand
let context: BrowserContext
let url: string
let student: Student

beforeAll(async () => {
  command = new BuiltCommand()
  url = await buildSite(command, 'site', { names: ['time/one', 'time/two', 'space/two'] })
  browser = await openChromium()
})
beforeEach(async () => {
  const errors: Error[] = []
  context = await browser.newContext({ offline: true })
  context.on('weberror', (error) => errors.push(error.error()))
  student = await openTab('time/one')
  return async () => {
    await context.close()
    expect(errors).toEqual([])
  }
})
afterAll(async () => {
  command.remove()
  await browser.close()
})

async function openTab(name: string): Promise<Student> {
  const tab = new Student(await context.newPage(), url)
  await tab.open(name)
  await waitForEqualStorage()
  return tab
}

/** Each tab has a copy of the storage, which receives the writes of other tabs with a delay. */
async function waitForEqualStorage(): Promise<void> {
  const read = 'JSON.stringify(Object.entries(localStorage).sort())'
  const readCopies = () => Promise.all(context.pages().map((page) => page.evaluate(read)))
  await expect.poll(async () => new Set(await readCopies()).size).toBe(1)
}

const formatProgress = (done: string[], hints = {}) =>
  JSON.stringify({ format: 'lightcone-progress/1', done, hints })

const fillStorage = `for (let size = 2 ** 22, key = 0; size >= 1; )
  try { localStorage.setItem(key++, 'x'.repeat(size)) } catch { size /= 2 }`

describe('editing', () => {
  test('Start over ends "done", and the answer can be restored after a reload', async () => {
    await student.solve('time/one')
    await student.click('Start over')
    await expect.poll(() => student.readEditor()).toBe(starter)
    expect(await student.page.locator('h1 .badge, .verdict').count()).toBe(0)
    expect(await student.countDone()).toBe(0)
    const files = readZip(await student.download())
    expect(JSON.parse(files['progress.json']!).done).toEqual([])
    expect(await student.readStatus()).toContain('has not passed: time/one.')
    await student.reload('time/one')
    await student.click('Restore the answer that passed')
    await expect.poll(() => student.readEditor()).toBe(solved)
    expect(await student.countDone()).toBe(1)
    expect(readZip(await student.download())['time/one.ts']).toBe(solved)
    expect(await student.readStatus()).not.toContain('not passed')
  })

  test('Start over and Restore keep a text that never passed', async () => {
    await student.type(unsolved)
    await student.click('Start over')
    await student.type('// Another idea')
    await student.reload('time/one')
    await student.click(/Earlier versions/)
    expect(await findSeriousIssues(student.page)).toEqual([])
    await student.click('Restore')
    await expect.poll(() => student.readEditor()).toBe(unsolved)
    expect(await student.readVersions()).toEqual(['// Another idea'])
  })

  test('one key after a pass ends "done", but leaves the discussion and the version', async () => {
    await student.solve('time/one')
    await student.page.keyboard.press('x')
    await student.page.getByText('the text above has not passed').waitFor()
    expect(await student.page.locator('h1 .badge, .verdict').count()).toBe(0)
    expect(await student.page.getByText('A round trip').count()).toBe(1)
    await student.reload('time/one')
    expect(await student.readVersions()).toEqual([solved])
  })

  test('typing over a selection, or holding Backspace, keeps the text', async () => {
    await student.type(unsolved)
    await student.page.keyboard.press('ControlOrMeta+a')
    await student.page.keyboard.press('x')
    await student.page.keyboard.insertText(solved)
    for (const _ of `x${solved}`) await student.page.keyboard.press('Backspace')
    await student.reload('time/one')
    expect(await student.readEditor()).toBe('')
    expect(await student.readVersions()).toEqual([`x${solved}`, unsolved])
  })

  test('pasting almost the same text over a selection keeps the text', async () => {
    await student.type(unsolved)
    await student.page.keyboard.press('ControlOrMeta+a')
    await student.page.getByLabel('Your file').evaluate(
      (editor, text) => {
        const { ClipboardEvent, DataTransfer } = editor.ownerDocument.defaultView
        const clipboardData = new DataTransfer()
        clipboardData.setData('text/plain', text)
        editor.dispatchEvent(new ClipboardEvent('paste', { clipboardData }))
      },
      unsolved.replace('3', '4'),
    )
    expect(await student.readVersions()).toEqual([unsolved])
  })

  test('a second Ctrl+Enter shows the state of the second run', async () => {
    await student.type('for (;;) new Array(100_000).fill(0)')
    await student.page.keyboard.press('Control+Enter')
    await student.page.keyboard.press('Control+Enter')
    await student.type(solved)
    expect(await student.page.locator('.verdict').count()).toBe(0)
    expect(await student.page.getByRole('button', { name: 'Stop' }).count()).toBe(1)
    await student.page.keyboard.press('Control+Enter')
    await student.page.waitForSelector('[aria-busy=false] .verdict.passed')
  })

  test('a failure is shown only beside its text', async () => {
    const { page } = student
    const countFailures = () => page.locator('.verdict.failed').count()
    await student.solve('time/one')
    const other = await openTab('time/one')
    // A change that is still in flight would arrive between the keys of the next one.
    const expectInBothTabs = (text: string) =>
      expect
        .poll(() => Promise.all([student.readEditor(), other.readEditor()]))
        .toEqual([text, text])
    for (const [change, text] of [
      [() => student.click('Restore the answer that passed'), solved],
      [() => student.click('Start over'), starter],
      [() => other.type('// From another tab'), '// From another tab'],
      // Moving the cursor makes the edit a step of its own in the history.
      [
        () => page.keyboard.press('ArrowUp').then(() => page.keyboard.press('x')),
        unsolved.replace('export', 'xexport'),
      ],
    ] as const) {
      await student.type(unsolved)
      await page.keyboard.press('Control+Enter')
      await page.waitForSelector('[aria-busy=false] .verdict.failed')
      await expectInBothTabs(unsolved)
      await change()
      await expectInBothTabs(text)
      await expect.poll(countFailures).toBe(0)
    }
    await page.keyboard.press('ControlOrMeta+z')
    await expect.poll(countFailures).toBe(1)
  })

  test('a failure that arrives after an edit is not shown', async () => {
    await student.type(unsolved)
    await student.page.evaluate(`
      document.querySelector('.bar .primary').click()
      document.querySelector('.bar .quiet:last-child').click()`)
    await student.page.waitForSelector('[aria-busy=false]', { state: 'attached' })
    expect(await student.page.locator('.verdict').count()).toBe(0)
    await student.type(unsolved)
    await student.page.waitForSelector('.verdict.failed')
  })

  test('a pass belongs to the text that ran, not to one typed meanwhile', async () => {
    await student.type(solved)
    await student.page.evaluate(`
      document.querySelector('.bar .primary').click()
      document.querySelector('.bar .quiet:last-child').click()`)
    await student.page.getByRole('button', { name: 'Restore the answer that passed' }).waitFor()
    expect(await student.countDone()).toBe(0)
  })
})

describe('two tabs', () => {
  test('an open tab follows the other', async () => {
    const contents = await openTab('contents')
    await (await openTab('time/one')).solve('time/one')
    await expect.poll(() => student.readEditor()).toBe(solved)
    await contents.page.getByText('1 of 3 done').waitFor()
    await student.page.getByLabel('Your file').press('ControlOrMeta+End')
    await student.page.keyboard.press('Space')
    await student.reload('time/one')
    expect(await student.readEditor()).toBe(`${solved} `)
    expect(await student.readVersions()).toEqual([solved])
  })

  test('work on different exercises at once is all kept', async () => {
    const other = await openTab('time/two')
    await Promise.all([student.solve('time/one'), other.solve('time/two')])
    await Promise.all([student.click('Give me a hint'), other.click('Give me a hint')])
    await waitForEqualStorage()
    await student.reload('contents')
    expect(JSON.parse(readZip(await student.download())['progress.json']!)).toMatchObject({
      done: ['time/one', 'time/two'],
      hints: { 'time/one': 1, 'time/two': 1 },
    })
  })

  test('a tab that missed a change keeps the text that it overwrites', async () => {
    const deaf = new Student(await context.newPage(), url)
    await deaf.page.addInitScript(
      "addEventListener('storage', (event) => event.stopImmediatePropagation())",
    )
    await deaf.open('time/one')
    await student.type(unsolved)
    await expect.poll(() => deaf.page.evaluate('JSON.stringify(localStorage)')).toContain('guess')
    await student.page.close()
    await deaf.type('// Late')
    await deaf.reload('time/one')
    expect(await deaf.readVersions()).toEqual([unsolved])
  })

  test('a tab keeps its text if a simultaneous write overwrites it', async () => {
    await student.type(unsolved)
    const other = await openTab('contents')
    // What a tab writes if the first one's text has not reached its copy of the storage.
    await other.page.evaluate(`localStorage.setItem(
      Object.keys(localStorage).find((key) => key.includes(' answer ')),
      JSON.stringify({ text: '// Late', base: null }))`)
    await expect.poll(() => student.readEditor()).toBe('// Late')
    expect(await student.readVersions()).toEqual([unsolved])
  })
})

describe('importing', () => {
  test('an older zip leaves a solved answer, and becomes a version', async () => {
    await student.type(unsolved)
    await student.open('contents')
    const older = await student.download()
    await student.solve('time/one')
    expect(await student.import({ 'older.zip': older })).toContain('have solved it here: time/one.')
    expect(await student.countDone()).toBe(1)
    await student.reload('time/one')
    expect(await student.readEditor()).toBe(solved)
    expect(await student.readVersions()).toEqual([unsolved])
  })

  test('an import keeps the unsolved text that it replaces', async () => {
    await student.type(unsolved)
    expect(await student.import({ 'one.ts': solved })).toContain('previous text')
    expect(await student.countDone()).toBe(1)
    await student.reload('time/one')
    expect(await student.readVersions()).toEqual([unsolved])
  })

  test('starter code and empty files replace no answer', async () => {
    await student.type(unsolved)
    for (const text of [starter, starter.trim(), `\uFEFF${starter.replace('\n', '\r\n')}`, ''])
      expect(await student.import({ 'a.zip': createZip({ 'time/one.ts': text }) })).toMatch(
        /^Skipped.*: time\/one\.$/,
      )
    await student.open('time/one')
    expect(await student.readEditor()).toBe(unsolved)
  })

  test('an empty file leaves an untouched exercise', async () => {
    for (const text of ['', ' \n'])
      expect(await student.import({ 'one.ts': text })).toMatch(/^Skipped/)
    await student.open('time/one')
    expect(await student.readEditor()).toBe(starter)
  })

  test.each(['a', 'z'])(
    'of two downloads, the one that passed is current (%s.zip)',
    async (name) => {
      const zip = (text: string, done: string[]) =>
        createZip({ 'time/one.ts': text, 'progress.json': formatProgress(done) })
      const files = [
        ['m.zip', zip(unsolved, [])],
        [`${name}.zip`, zip(solved, ['time/one'])],
      ] as const
      const status = await student.import(Object.fromEntries(files.toSorted()))
      expect(status).toContain('another answer too, now under Earlier versions: time/one.')
      expect(await student.countDone()).toBe(1)
      await student.open('time/one')
      expect(await student.readVersions()).toEqual([unsolved])
    },
  )

  test('"done" follows the imported texts, whatever the progress file claims', async () => {
    const zip = createZip({
      'progress.json': formatProgress(['time/one']),
      'time/one.ts': unsolved,
      'time/two.ts': solved,
    })
    await student.import({ 'a.zip': zip })
    expect(await student.countDone()).toBe(1)
    const files = readZip(await student.download())
    expect(JSON.parse(files['progress.json']!).done).toEqual(['time/two'])
    expect(await student.readStatus()).toContain('has not passed: time/one.')
  })

  test('a lone progress file is imported, and the page says so', async () => {
    const progress = `\uFEFF${formatProgress(['time/one'], { 'time/one': 1 })}`
    const status = await student.import({ 'progress.json': progress })
    expect(status).toMatch(/^Imported your progress.*\n.*the answer is missing: time\/one\.$/)
    expect(await student.countDone()).toBe(0)
    await student.open('time/one')
    expect(await student.page.getByText(/Twice\.|A round trip/).count()).toBe(2)
  })

  test('zip files of other systems are read', async () => {
    const zip = createZip({
      'My work/backup/time/one.ts': unsolved,
      'My work/time/one.ts': `\uFEFF${solved.replaceAll('\n', '\r\n')}`,
      'My work\\Time\\TWO.TS': Buffer.from(`\uFEFF${solved}`, 'utf16le'),
      'My work/package.json': '{}',
      'My work/node_modules/lightcone/space/two.ts': unsolved,
      '__MACOSX/My work/space/two.ts': '\0\u0005',
      'My work/time/._one.ts': '\0\u0005',
    })
    expect(await student.import({ 'ANSWERS.ZIP': zip })).toBe(
      'Imported: time/one, time/two.\nThe files have another answer too, now under Earlier versions: time/one.',
    )
    expect(await student.countDone()).toBe(2)
    const files = readZip(await student.download())
    expect([files['time/one.ts'], files['time/two.ts']]).toEqual([solved, solved])
    await student.open('time/one')
    expect(await student.readVersions()).toEqual([unsolved])
  })

  test("a browser's names for a second download are read", async () => {
    const files = { 'one (1).ts': solved, 'progress(2).json': formatProgress([]) }
    expect(await student.import(files)).toMatch(/^Imported: time\/one\.\nImported your progress/)
    expect(await student.countDone()).toBe(1)
  })

  test('a download has the earlier versions, and an import restores them', async () => {
    await student.solve('time/one')
    await student.type(unsolved)
    await student.solve('time/two')
    await student.click('Start over')
    await student.reload('contents')
    const zip = await student.download()
    writeFileSync(join(command.folder, 'ann.zip'), zip)
    const { out } = await command.run(['grade', 'ann.zip', '--course', 'course', '--json'])
    expect(out).toContain('"passed":false')
    expect(out).not.toContain('"passed":true')

    await student.page.evaluate('localStorage.clear()')
    expect(await student.import({ 'a.zip': zip })).toContain(
      'Imported: time/one.\nRestored under Earlier versions: time/one, time/two.',
    )
    expect(await student.countDone()).toBe(0)
    expect(readZip(await student.download())).toEqual(readZip(zip))
    await student.open('time/one')
    expect(await student.readEditor()).toBe(unsolved)
    expect(await student.readVersions()).toEqual([solved])
    await student.open('time/two')
    await student.click('Restore the answer that passed')
    expect(await student.countDone()).toBe(1)
  })

  test('each unusable file gets its cause, and the others are imported', async () => {
    const status = await student.import({
      'broken.zip': 'not a zip',
      'outer.zip': createZip({ 'inner.zip': '', 'space/two.ts': 'x'.repeat(1_000_001) }),
      'progress.json': '{"done": 3}',
      'two.ts': solved,
      'won.ts': solved,
      'one.ts': solved,
    })
    for (const message of [
      'Imported: time/one.',
      'broken.zip cannot be read',
      'inner.zip is a zip file in a zip file',
      'space/two.ts is larger than 1 MB',
      "progress.json cannot be read: expected 'done'",
      'two.ts may be time/two or space/two',
      'Not named after an exercise of this site: won.ts.',
    ])
      expect(status).toContain(message)
    expect(await student.import({ 'progress.json': formatProgress(['other']) })).toContain(
      'no exercise of this site',
    )
    expect(await student.import({ 'a.zip': createZip({}) })).toContain('there were none')
  })
})

describe('a background check that does not end', () => {
  const endless = `/(a+)+b/.test('a'.repeat(99))\n${solved}`

  async function importEndless(): Promise<void> {
    await student.page.clock.install({ time: 0 })
    await student.page.clock.pauseAt(3_600_000)
    await student.import({ 'one.ts': endless })
    await waitForCheck()
  }

  const waitForCheck = () =>
    expect
      .poll(() => student.page.evaluate('Object.keys(sessionStorage).join()'))
      .toContain('lightcone-attempt:one.ts')

  async function expectNoCheck(tab: Student): Promise<void> {
    await tab.page.getByText('check of this text has not finished').waitFor()
    await tab.open('contents')
    expect(await tab.page.getByText(/^Checking/).count()).toBe(0)
  }

  test('gives way to the next, and is not repeated', async () => {
    await student.page.clock.install()
    await student.import({ 'a.zip': createZip({ 'time/one.ts': endless, 'time/two.ts': solved }) })
    await waitForCheck()
    await student.page.clock.fastForward('00:30')
    expect(await student.countDone()).toBe(1)
    await student.reload('time/one')
    await expectNoCheck(student)
  })

  test('is not repeated after a crash, by any reload or tab', async () => {
    // A page that crashes gets no event.
    await student.page.addInitScript(
      "addEventListener('pagehide', (event) => event.stopImmediatePropagation())",
    )
    await importEndless()
    await student.page.clock.resume()
    for (let reloads = 0; reloads < 2; reloads++) {
      await student.reload('time/one')
      await expectNoCheck(student)
    }
    await expectNoCheck(await openTab('time/one'))
  })

  test('is repeated after a reload only if it had just begun', async () => {
    await importEndless()
    await student.page.reload()
    await waitForCheck()
    await student.page.clock.fastForward('00:05')
    await student.page.clock.resume()
    await student.reload('time/one')
    await expectNoCheck(student)
  })

  test('does not begin if a full storage cannot record it', async () => {
    await student.page.evaluate(fillStorage)
    await student.import({ 'one.ts': endless })
    await student.open('time/one')
    await student.page.getByText('check of this text has not finished').waitFor({ timeout: 20_000 })
    expect(await student.page.evaluate('sessionStorage.length')).toBe(0)
  })
})

describe('failing storage', () => {
  test('if it is full, the page says so, keeps the stored text, and downloads the new one', async () => {
    await student.type(unsolved)
    await student.page.evaluate(fillStorage)
    await student.click('Start over')
    await student.type(solved)
    expect(await student.page.getByRole('alert').innerText()).toContain('storage is full')
    const files = readZip(await student.download('Download your answers'))
    expect(files['time/one.ts']).toBe(solved)
    expect(Object.values(files)).toContain(unsolved)
    expect(await (await openTab('time/one')).readEditor()).toBe(unsolved)
    await student.page.evaluate("localStorage.removeItem('0')")
    await student.page.getByLabel('Your file').press('Space')
    await student.page.getByRole('alert').waitFor({ state: 'detached' })
    await student.reload('time/one')
    expect(await student.readEditor()).toBe(`${solved} `)
  })

  test('if it is disabled, the page says so, works, and warns before it closes', async () => {
    await student.page.addInitScript(`Object.defineProperty(window, 'localStorage', {
      get() { throw new DOMException('Access is denied.', 'SecurityError') } })`)
    await student.reload('contents')
    expect(await student.page.getByRole('alert').innerText()).toContain('storage is disabled')
    await student.solve('time/one')
    expect(await student.countDone()).toBe(1)
    expect(readZip(await student.download('Download your answers'))['time/one.ts']).toBe(solved)
    const dialog = student.page.waitForEvent('dialog')
    await student.page.close({ runBeforeUnload: true })
    expect((await dialog).type()).toBe('beforeunload')
    await (await dialog).accept()
  })

  test('a damaged value is reported and kept, and the rest is intact', async () => {
    await student.solve('time/two')
    await student.solve('time/one')
    await student.page.evaluate(`for (const key of Object.keys(localStorage))
      if (/ (answer time%2Fone|passed|site) /.test(key)) localStorage[key] = '{"text": "my wor'`)
    await student.reload('time/one')
    expect(await student.page.getByRole('alert').innerText()).toMatch(/damaged \(time\/one/)
    await student.click(/Earlier versions/)
    await student.click('Restore')
    expect(await student.countDone()).toBe(2)
    await student.click('Dismiss')
    await student.reload('contents')
    expect(await student.page.getByRole('alert').count()).toBe(0)
    expect(Object.values(readZip(await student.download()))).toContain('{"text": "my wor')
  })

  test('an open tab stores its answers again if another page clears the storage', async () => {
    await student.type(unsolved)
    const other = await openTab('contents')
    await other.page.evaluate('localStorage.clear()')
    await expect.poll(() => other.page.evaluate('JSON.stringify(localStorage)')).toContain('guess')
    await student.reload('time/one')
    expect(await student.readEditor()).toBe(unsolved)
  })
})
