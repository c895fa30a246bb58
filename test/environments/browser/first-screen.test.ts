// What the page of a failure shows without a click or a scroll.

import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { writePageOfScript, writePageOfTest } from '../../platform/runner/reports/page-data.ts'
import { findSeriousIssues } from './accessibility.ts'
import { contains, findIllegibleText, observeLabels, readLabels } from './legibility.ts'
import { openChromium } from './page.ts'

let browser: Browser
let command: BuiltCommand
beforeAll(async () => {
  command = new BuiltCommand()
  cpSync('scenarios', join(command.folder, 'scenarios'), { recursive: true })
  browser = await openChromium()
})
afterAll(async () => {
  command.remove()
  await browser.close()
})

const laptop = { width: 1366, height: 650 }
const projector = { width: 1920, height: 1080 }

async function writeReport(...args: string[]) {
  await command.run([...args, '--report', 'page.html'])
  return pathToFileURL(join(command.folder, 'page.html')).href
}

const explain = (name: string) => writeReport('explain', name, '--seed', '1')
const readFiles = (folder: string, names: string[]) =>
  Object.fromEntries(names.map((name) => [name, readFileSync(join(folder, name), 'utf8')]))

function writeBank() {
  const [, code] = /```ts bank\.test\.ts\n([\s\S]*?)\ntest\(/.exec(
    readFileSync('README.md', 'utf8'),
  )!
  command.write('bank.ts', `${code.replace(/^import .*vitest'$/gm, '')}export default deposit`)
  return writeReport('explain', 'bank.ts', '--seed', '10')
}

function writeExampleStore() {
  const files = readFiles('examples/key-value', ['check.mjs', 'server.mjs'])
  files['check.mjs'] = files['check.mjs'].replace('timeout:', 'seed: 6, timeout:')
  const script = "await import('./check.mjs').catch(({ message }) => console.log(message))"
  return writePageOfScript(script, files).url
}

function writeRaftStore() {
  const script = `import { checkConformance } from 'lightcone/inline'
    import { createWalAdapter } from './adapter.mjs'
    const options = { title: 'store', corpus: false, tolerates: { crashes: true } }
    await checkConformance('key-value', createWalAdapter('snapshot-merged'), options)
      .catch(({ message }) => console.log(message))`
  const names = ['adapter.mjs', 'files.mjs', 'wal-store.mjs', 'wire.mjs']
  return writePageOfScript(script, readFiles('bench/stores', names)).url
}

async function open(url: string) {
  const page = await browser.newPage({ offline: true, viewport: laptop })
  const errors: Error[] = []
  page.on('pageerror', (error) => errors.push(error))
  onTestFinished(async () => {
    await page.close()
    expect(errors).toEqual([])
  })
  await observeLabels(page)
  await page.goto(url)
  return page
}

const readTexts = async (page: Page) => (await readLabels(page)).map(({ text }) => text)
const readSelected = (page: Page) => page.locator('[aria-current] .step-number').textContent()

/** Lists the parts of the first screen that are missing, or not wholly in view. */
async function findHiddenParts(page: Page) {
  const parts = [
    ['.failure', 'html'],
    ['.summary-diagram canvas', '.summary-diagram'],
    ['.step-markers .current', '.summary-diagram'],
    ['.summary-steps [aria-current]', '.summary-steps'],
    ['.summary-steps li:has(+ [aria-current])', '.summary-steps'],
    ['.summary-steps :is([aria-current] + li, [aria-current]:last-child)', '.summary-steps'],
    ['.source .located', '.source pre'],
  ]
  const { width, height } = page.viewportSize()!
  const screen = { left: 0, top: 0, right: width, bottom: height }
  const boxes = await page.evaluate(
    (all) =>
      all.map((pair) =>
        pair.map((it) => document.querySelector(it)?.getBoundingClientRect().toJSON()),
      ),
    parts,
  )
  return parts.flatMap(([part], index) => {
    const [box, frame] = boxes[index]
    return box && contains(frame, box) && contains(screen, box) ? [] : part
  })
}

/** For each failure: its lanes, and the labels of its faults, requests, roles and messages. */
const failures = {
  'the demo': {
    write: () => writeReport('demo', '--no-open'),
    lanes: ['n1', 'n3', 'n4', 'n2', 'n5', 'writer', 'reader'],
    labels: [
      /^partition \{n2 n5 /,
      /^leader, term 1$/,
      /^leader, term 2$/,
      /^✗ write "x" \[4\]/,
      /^✗ read "x" → \[3\]/,
      /^◆/,
    ],
  },
  Paxos: {
    write: () => explain('paxos/bugs/forgets-its-promise'),
    lanes: ['n1', 'n2', 'n3'],
    labels: [/clogged for 60 ms/, /^n2 crashes/, /^accept takes 60 ms$/, /^decided n2$/, /^◆/],
  },
  'two-phase commit': {
    write: () => explain('two-phase-commit/bugs/votes-before-logging'),
    lanes: ['coordinator', 'alice', 'bob'],
    labels: [/bob clogged/, /^alice crashes/, /^voteReq$/, /^committing$/, /^log \+ abort$/, /^◆/],
  },
  'the ring': {
    write: () => explain('consistent-hashing/bugs/write-during-handoff-is-lost'),
    lanes: ['membership', 'n1', 'n2', 'n3', 'n4', 'administrator', 'c2'],
    labels: [/n2 n3 clogged/, /^store takes 150 ms$/, /^write "k3"/, /^◆/],
  },
  "the README's bank": {
    write: writeBank,
    lanes: ['client', 'bank'],
    labels: [/^done from bank to client is lost$/, /^deposit$/, /^balance: 10 → 20$/],
  },
  'the example store': {
    write: writeExampleStore,
    lanes: ['n1', 'n2', 'n3', 'test'],
    labels: [
      /^delay messages/,
      /clogged$/,
      /^✗ put .*no result/,
      /^✗ get .*"v1"/,
      /^✗ get .*null/,
      /^POST \/load$/,
    ],
  },
  'a Raft store with a long run': {
    write: writeRaftStore,
    lanes: ['n1', 'n2', 'n3', 'test'],
    labels: [/^partition /, /^heal/, /^✗ put .*"v1"/, /^✗ delete /, /^✗ get .*"v1"/, /^append$/],
  },
}

test.for(Object.keys(failures))(
  'the first screen of %s has the whole run, legibly',
  { timeout: 180_000 },
  async (name) => {
    const { write, lanes, labels } = failures[name]
    const page = await open(await write())
    for (const [size, colorScheme] of [
      [laptop, 'light'],
      [projector, 'dark'],
    ] as const) {
      await page.setViewportSize(size)
      await page.emulateMedia({ colorScheme })
      const texts = await readTexts(page)
      expect(labels.filter((label) => !texts.some((text) => label.test(text)))).toEqual([])
      expect(texts.filter((text) => /\{"|\\n/.test(text))).toEqual([])
      expect(await page.locator('.lane-names b').allTextContents()).toEqual(lanes)
      expect(await findHiddenParts(page)).toEqual([])
      expect(await findIllegibleText(page)).toEqual([])
      await page.getByRole('button', { name: 'Trace', exact: true }).click()
      expect(await findIllegibleText(page)).toEqual([])
      expect(await page.locator('.steps').textContent()).not.toMatch(/\{"\w+":\S/)
      await page.getByRole('button', { name: 'Summary' }).click()
    }
  },
)

test('a click in the diagram selects a step, and the diagram marks the step that a key selects', async () => {
  const page = await open(await failures['the demo'].write())
  const labels = await readLabels(page)
  const click = (pattern: RegExp) => {
    const [{ left, right, top, bottom }] = labels.find(({ text }) => pattern.test(text))!.boxes
    return page.mouse.click((left + right) / 2, (top + bottom) / 2)
  }
  const selected: string[] = []
  for (const pattern of [/^partition/, /^✗ write "x" \[4\]/, /^35$/]) {
    await click(pattern)
    selected.push(await readSelected(page))
  }
  expect(selected).toEqual(['32', '54', '35'])
  await page.keyboard.press('Shift+F')
  expect(await readSelected(page)).toBe('32')
  await page.keyboard.press('f')
  expect(await readSelected(page)).toBe('35')
  await page.keyboard.press('Home')
  await page.keyboard.press('ArrowDown')
  expect(await page.locator('.step-markers .current').textContent()).toBe('2')
  expect(await findIllegibleText(page)).toEqual([])
  expect(await findHiddenParts(page)).toEqual([])

  expect(await page.locator('.failure').textContent()).toMatch(/needs 1 fault.*differs/)
  expect(await page.locator('body').innerText()).not.toMatch(/To shorten|suffice|├/)
  await page.getByText('How to read this page').click()
  expect(await page.locator('.notation').innerText()).toMatch(/These steps suffice/)
  for (const colorScheme of ['dark', 'light'] as const) {
    await page.emulateMedia({ colorScheme })
    expect(await findSeriousIssues(page)).toEqual([])
  }
})

test('of 19 nodes, the first screen has those that act and the faulty line, and the trace follows a step', async () => {
  command.write(
    'crowd.ts',
    `import { always, cluster, defineNode, ms, scenario } from 'lightcone'
    const replica = defineNode('replica', { initial: () => ({ role: 'follower', term: 1 }) })
    const gateway = defineNode('gateway', {
      initial: () => ({ count: 0 }),
      boot: (_state, ctx) => void (ctx.self === 'gateway1' && ctx.send('gateway2', { type: 'add' })),
      on: {
        add(state, _message, ctx) {
          if (++state.count < 3) ctx.reply({ type: 'add' })
        },
      },
    })
    export default scenario({
      title: 'A crowd',
      nodes: { ...cluster(17, replica()), ...cluster(2, gateway(), 'gateway') },
      until: ms(500),
      holds: [always('few', { gateway, replica }, (all) => all.replica.length < 17 || all.gateway[1].count < 3)],
    })`,
  )
  const page = await open(await writeReport('replay', 'crowd.ts', '--seed', '1'))
  const lanes = page.locator('.lane-names b')
  await expect.poll(() => lanes.allTextContents()).toEqual(['gateway1', 'gateway2'])
  await expect.poll(() => findHiddenParts(page)).toEqual([])
  await page.getByRole('button', { name: 'Show in the trace' }).click()
  await expect.poll(() => lanes.count()).toBe(19)
  const readBoxes = (selector: string) =>
    page
      .locator(selector)
      .evaluateAll((all) => all.map((it) => it.getBoundingClientRect().toJSON()))
  const isLaneInView = async () =>
    contains((await readBoxes('.track'))[0], (await readBoxes('.lane-names b')).at(-1))
  await expect.poll(isLaneInView).toBe(true)
  await page.getByText('follower · 1').first().waitFor()
  const texts = await readBoxes('.member text:not(:empty)')
  const overlap = (a, b) =>
    a.left < b.right && b.left < a.right && a.top < b.bottom - 1 && b.top < a.bottom - 1
  expect(texts.filter((a, index) => texts.slice(0, index).some((b) => overlap(a, b)))).toEqual([])
})

test('each of many faults has a label, a long name is whole, and recorded fields give roles', async () => {
  const { url } = writePageOfTest(
    '',
    `const id = 'inventory-reconciliation-coordinator'
    sim.node(id, (node) => {
      const state = { role: 'follower' }
      node.onMessage(() => void (state.role = 'leader'))
      return state
    })
    sim.node('b', async (node) => {
      await sim.sleep(ms(1000))
      node.send(id, { type: 'lead' })
    })
    for (let count = 0; count < 7; count++) {
      await sim.inject(crash(id, { lasts: ms(10) }))
      await sim.sleep(ms(50))
    }
    await sim.sleep(ms(1000))
    assert.fail()`,
  )
  const page = await open(url)
  const texts = await readTexts(page)
  expect(texts.filter((text) => text.includes('crash'))).toHaveLength(7)
  expect(texts).toContain('leader')
  expect(await findIllegibleText(page)).toEqual([])
})
