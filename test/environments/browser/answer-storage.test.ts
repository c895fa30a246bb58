import { readFileSync, renameSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { extname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { openChromium } from './page.ts'
import { buildSite, readZip, Student, solved, unsolved } from './student.ts'

let browser: Browser
let command: BuiltCommand
let student: Student

beforeAll(async () => {
  browser = await openChromium()
})
beforeEach(async () => {
  command = new BuiltCommand()
  const context = await browser.newContext()
  student = new Student(await context.newPage(), '')
  return async () => {
    await context.close()
    command.remove()
  }
})
afterAll(() => browser.close())

async function countDoneAt(url: string): Promise<number> {
  student.url = url
  await student.reload('contents')
  return student.countDone()
}

async function solveAt(url: string, name = 'time/one'): Promise<void> {
  student.url = url
  await student.solve(name)
}

async function store(values: Record<string, string>): Promise<void> {
  command.write('blank.html', '')
  await student.page.goto(pathToFileURL(join(command.folder, 'blank.html')).href)
  await student.page.evaluate(`Object.assign(localStorage, ${JSON.stringify(values)})`)
}

const removeSite = () => rmSync(join(command.folder, 'site'), { recursive: true })

function moveSite(to: string): string {
  renameSync(join(command.folder, 'site'), join(command.folder, to))
  return pathToFileURL(join(command.folder, to, 'index.html')).href
}

describe('which course a site continues', () => {
  test('work survives a new title, new exercises, and a build from scratch', async () => {
    await solveAt(await buildSite(command, 'site'))
    expect(await countDoneAt(await buildSite(command, 'site', { title: 'Delays' }))).toBe(1)
    removeSite()
    const names = ['time/zero', 'time/one']
    expect(await countDoneAt(await buildSite(command, 'site', { title: 'Clocks', names }))).toBe(1)
    const start = 'export const takes = 0\n'
    expect(await countDoneAt(await buildSite(command, 'site', { title: 'Last', start }))).toBe(1)
  })

  test('work follows a site that is rebuilt and moved', async () => {
    await solveAt(await buildSite(command, 'site'))
    await buildSite(command, 'site')
    expect(await countDoneAt(moveSite('moved'))).toBe(1)
  })

  test('two courses with one title stay apart, until the student copies the answers', async () => {
    const first = await buildSite(command, 'first')
    const second = await buildSite(command, 'second')
    await solveAt(first)
    expect(await countDoneAt(second)).toBe(0)
    await student.click('Copy them here')
    expect(await student.readStatus()).toContain('Imported: time/one.')
    await student.solve('time/two')
    expect(await student.countDone()).toBe(2)
    expect(await countDoneAt(first)).toBe(1)
  })

  test('two courses that were built in one folder stay apart', async () => {
    await buildSite(command, 'site')
    await solveAt(moveSite('first'))
    renameSync(join(command.folder, 'first'), join(command.folder, 'site'))
    await buildSite(command, 'site', { title: 'Another' })
    expect(await countDoneAt(moveSite('second'))).toBe(0)
  })

  test('on a web host, a folder is its index.html, and may serve unrelated courses in turn', async () => {
    const server = createServer(({ url = '' }, response) => {
      const path = join(command.folder, url.replace(/\/$/, '/index.html'))
      const type = { '.html': 'text/html', '.css': 'text/css' }[extname(path)] ?? 'text/javascript'
      response.setHeader('content-type', `${type}; charset=utf-8`).end(readFileSync(path))
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => {
      server.close()
    })
    const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    await buildSite(command, 'site')
    await solveAt(`${origin}/site/index.html`)
    removeSite()
    await buildSite(command, 'site', { title: 'Another', start: 'export const takes = 0\n' })
    expect(await countDoneAt(`${origin}/site/`)).toBe(0)
    removeSite()
    await buildSite(command, 'site')
    expect(await countDoneAt(`${origin}/site/`)).toBe(1)
  })

  test('a changed grader checks the answers again, and a dropped exercise is still downloaded', async () => {
    await solveAt(await buildSite(command, 'site'))
    await student.solve('time/two')
    const url = await buildSite(command, 'site', { names: ['time/one'], truth: 7 })
    expect(await countDoneAt(url)).toBe(0)
    const files = readZip(await student.download())
    expect([files['time/one.ts'], files['time/two.ts']]).toEqual([solved, solved])
  })
})

describe('what 0.10.0 stored', () => {
  const read = (file: string) => readFileSync(`test/released/059eb116a/browser/${file}`)
  const items: Record<string, string> = JSON.parse(`${read('local-storage.json')}`)
  const { 'progress.json': progress, ...answers } = readZip(read('lightcone-course.zip'))

  async function buildShippedSite(...args: string[]): Promise<string> {
    expect((await command.run(['learn', '--site', 'site', ...args])).err).toBe('')
    return pathToFileURL(join(command.folder, 'site/index.html')).href
  }

  /** Of the four that the release calls done, one was then changed, and one started over. */
  async function expectWholeWork(expected = answers): Promise<void> {
    expect(await student.countDone()).toBe(2)
    const { 'progress.json': saved, ...files } = readZip(await student.download())
    expect(files).toEqual(expected)
    expect(JSON.parse(saved!)).toEqual({
      ...JSON.parse(progress!),
      done: ['messages/the-first-message', 'messages/a-lost-message'],
    })
    expect(await student.readStatus()).toMatch(/not passed: The older price, Choosing a timeout, /)
  }

  test('its storage and its zip file are each carried over whole', async () => {
    await store(items)
    await countDoneAt(await buildShippedSite())
    await expectWholeWork()
    expect(await student.page.evaluate('({ ...localStorage })')).toMatchObject(items)
    await student.page.evaluate('localStorage.clear()')
    const status = await student.import({ 'lightcone-course.zip': read('lightcone-course.zip') })
    const { 'clocks/whose-clock.ts': emptied, ...written } = answers
    expect([emptied, status]).toEqual(['', expect.stringMatching(/^Skipped.*: Clock skew/m)])
    await expectWholeWork(written)
  })

  test('it is carried over if the rebuild that replaces its site changes the title', async () => {
    await store(items)
    await command.run(['learn', '--export', 'copy'])
    command.write('copy/course.md', `${command.read('copy/course.md')}`.replace(/^# .*/, '# New'))
    command.write('site/index.html', '<meta name="generator" content="lightcone learn --site">')
    command.write('site/lightcone/contents.js', `${read('contents.js.txt')}`)
    await countDoneAt(await buildShippedSite('--course', 'copy'))
    await expectWholeWork()
  })

  test('each text is carried over once, also beside a damaged progress', async () => {
    await store({ 'lightcone: Times: time/one': unsolved, 'lightcone: Times: progress': '{"do' })
    await countDoneAt(await buildSite(command, 'site'))
    expect(await student.page.getByRole('alert').innerText()).toContain('damaged')
    // As if the storage had had room only for the version.
    await student.page.evaluate(
      "localStorage.removeItem(Object.keys(localStorage).find((key) => key.includes(' answer ')))",
    )
    await student.reload('time/one')
    expect(await student.readEditor()).toBe(unsolved)
    await student.type('// Newer')
    await student.reload('time/one')
    expect(await student.readEditor()).toBe('// Newer')
    // A tab of the old site is still open.
    await store({ 'lightcone: Times: time/one': solved })
    await student.open('time/one')
    expect(await student.readEditor()).toBe(solved)
    expect(await student.readVersions()).toEqual(['// Newer', unsolved])
  })

  test('work under an unknown title is offered', async () => {
    await store({ 'lightcone: Old: name: time/one': solved })
    expect(await countDoneAt(await buildSite(command, 'site'))).toBe(0)
    expect(await student.page.locator('.other-work').innerText()).toContain('Old: name.')
    await student.click('Copy them here')
    await student.page.getByText('1 of 2 done').waitFor()
  })
})

test('the storage and the zip file of 0.11.0 are each carried over whole', async () => {
  const read = (file: string) => readFileSync(`test/released/591f374d0/browser/${file}`)
  await store(JSON.parse(`${read('local-storage.json')}`))
  command.write('site/index.html', '<meta name="generator" content="lightcone learn --site">')
  command.write('site/lightcone/contents.js', `${read('contents.js.txt')}`)
  expect(await countDoneAt(await buildSite(command, 'site'))).toBe(1)
  const files = readZip(read('lightcone-course.zip'))
  expect(readZip(await student.download())).toEqual(files)
  await student.page.evaluate('localStorage.clear()')
  await student.import({ 'lightcone-course.zip': read('lightcone-course.zip') })
  expect(await student.countDone()).toBe(1)
  expect(readZip(await student.download())).toEqual(files)
})
