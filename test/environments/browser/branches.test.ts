import { readFileSync } from 'node:fs'
import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { exitCodes } from '../../../src/front-ends/cli/exit-codes.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { readCopied } from './clipboard.ts'
import { readLabels } from './legibility.ts'
import { lowScreen, openReport } from './opened-report.ts'
import { openChromium } from './page.ts'

let browser: Browser
const command = new BuiltCommand()
beforeAll(async () => {
  command.link('scenarios', 'scenarios')
  command.write('bank.ts', createBank('network: { loss: percent(50) }'))
  const crashes = "[80, 30].map((time) => at(ms(time), crash('client', { lasts: ms(1) })))"
  command.write('restarts.ts', createBank(`faults: ${crashes}`))
  const conditional = `{ when: ({ bank }) => bank.balance > 0, fault: crash('client', { lasts: ms(1) }) }`
  command.write('conditional.ts', createBank(`faults: [${conditional}]`))
  browser = await openChromium()
})
afterAll(async () => {
  command.remove()
  await browser.close()
})

/** A deposit counts twice if its reply is lost, or if the client restarts. */
function createBank(faults: string): string {
  return `import { always, at, crash, defineNode, ms, percent, scenario } from 'lightcone'
    const bank = defineNode('bank', {
      initial: () => ({ balance: 0 }),
      on: {
        deposit(state, _message, ctx) {
          state.balance += 10
          ctx.reply({ type: 'done' })
        },
      },
    })
    const client = defineNode('client', {
      initial: () => ({}),
      boot: (_state, ctx) => ctx.after(ms(1), 'attempt'),
      on: { done: (_state, _message, ctx) => ctx.cancel('attempt') },
      timeout: {
        attempt(_state, ctx) {
          ctx.send('bank', { type: 'deposit' })
          ctx.after(ms(50), 'attempt')
        },
      },
    })
    export default scenario({
      title: 'One déposit',
      nodes: { client: client(), bank: bank() },
      ${faults},
      until: ms(1000),
      holds: [always('paid once', bank, (banks) => banks.every(({ balance }) => balance <= 10))],
    })`
}

const open = (args: readonly string[], hash = '') =>
  openReport(browser, command, args, { ...lowScreen, hash })

const click = (page: Page, name: string) =>
  page.getByRole('button', { name, exact: true }).first().click()
const openPanel = (page: Page, name: string) => page.getByRole('tab', { name }).click()

async function readShownRun(page: Page) {
  const verdict = (await page.locator('.verdict').getAttribute('class'))!.split(' ')[1]
  return { verdict, hash: await page.locator('header code').textContent() }
}

async function replay(args: readonly string[]) {
  const { code, out, err } = await command.run(args)
  const [, verdict, hash] = /^(\w+) after .*hash ([0-9a-f]{16})$/m.exec(out) ?? []
  expect(code, err).toBe(verdict === 'violated' ? 1 : 0)
  return { verdict, hash }
}

async function readArguments(page: Page): Promise<string[]> {
  await openPanel(page, 'Why')
  const words = (await page.locator('.replay-command pre').textContent())!.split(' ')
  return words.slice(words.indexOf('replay'))
}

/** The page's command and its plan both repeat the run that it shows. */
async function expectRepeated(page: Page, verdict: string): Promise<void> {
  const shown = await readShownRun(page)
  expect(shown.verdict).toBe(verdict)
  expect(await replay(await readArguments(page))).toEqual(shown)
  const plan = await readCopied(page, 'plan is copied', () => click(page, 'Copy its plan'))
  command.write('plan.json', plan)
  expect(await replay(['replay', 'plan.json'])).toEqual(shown)
}

const bank = ['replay', 'bank.ts', '--seed', '2']
const restarts = ['replay', 'restarts.ts', '--seed', '1']

test("a branch of the demo runs to the scenario's end, as on the command line", async () => {
  const { page, problems } = await open(['demo', '--no-open'])
  await expectRepeated(page, 'violated')
  const args = await readArguments(page)
  await openPanel(page, 'What if')
  await expect.poll(() => page.locator('.removals li').count()).toBe(1)
  await click(page, 'without')
  expect(await page.locator('.run-switch .passed').textContent()).toBe('branch passed')
  expect(await replay([...args, '--without', 'fault#1'])).toEqual(await readShownRun(page))

  const clipped = await page
    .locator('.track')
    .evaluateAll((all) => all.filter((it) => it.scrollHeight > it.clientHeight + 1).length)
  const stage = (await page.locator('.transport').boundingBox())!
  expect([clipped, stage.y + stage.height <= lowScreen.height]).toEqual([0, true])
  const listLabels = async () => (await readLabels(page)).map(({ text }) => text)
  await expect.poll(listLabels).toContainEqual(expect.stringMatching(/^✗ read .*→/))

  await expectRepeated(page, 'passed')
  await click(page, 'Summary')
  expect(await page.locator('.headline').textContent()).toContain('linearizability')
  await click(page, 'Trace')
  expect(await page.locator('[data-run]').count()).toBe(2)
  expect(problems).toEqual([])
  await page.close()
})

test('a lost reply can be made to arrive, in the shrunk run and in the original', async () => {
  const { page, problems } = await open(bank)
  await expectRepeated(page, 'violated')
  const args = await readArguments(page)
  await page.locator('.steps li', { hasText: 'never gets done' }).getByRole('button').click()
  await expect.poll(() => page.locator('.source mark').textContent()).toContain('deposit(')
  await page.keyboard.press('e')
  await click(page, 'It arrives')
  expect(await replay([...args, '--without', 'pin#1'])).toEqual(await readShownRun(page))
  await expectRepeated(page, 'passed')

  await click(page, 'Original run')
  await expectRepeated(page, 'violated')
  await page.keyboard.press('/')
  await page.keyboard.type('lost done')
  await page.locator('.events tbody button').first().click()
  await page.keyboard.press('e')
  await click(page, 'It arrives')
  await expectRepeated(page, 'passed')
  expect(problems).toEqual([])
  await page.close()
})

test('a branch checks every property, and so do its command and its plan', async () => {
  const source = createBank('network: { loss: percent(50) }')
    .replace('import { always,', 'import { always, eventually,')
    .replace('holds: [', "holds: [eventually('paid', bank, ([{ balance }]) => balance > 0), ")
  command.write('both.ts', source)
  const { page } = await open(['replay', 'both.ts', '--seed', '2'])
  const args = await readArguments(page)
  const crash = { type: 'inject', timed: { at: 0, fault: { type: 'crash', node: 'bank' } } }
  const hash = `event=0&run=branch&base=shrunk&change=${JSON.stringify(crash)}`
  // The page of a saved failure checks one property even in its original run.
  const saved = await open(args, `#${hash.replace('&base=shrunk', '')}`)
  await page.evaluate(`location.hash = '${hash}'`)
  for (const each of [page, saved.page]) {
    await each.getByText('Instead of “paid once”, “paid” is violated').waitFor()
    const injected = await replay([...args, '--inject', 'at 0ms crash bank'])
    expect(injected).toEqual(await readShownRun(each))
    await expectRepeated(each, 'violated')
    await each.close()
  }
})

test('a conditional fault can be removed', async () => {
  const args = ['replay', 'conditional.ts', '--seed', '1']
  const { page, problems } = await open(args)
  await click(page, 'Original run')
  await page.keyboard.press('Shift+F')
  await page.keyboard.press('e')
  await click(page, 'It does not happen')
  expect(await replay([...args, '--without', 'condition#1'])).toEqual(await readShownRun(page))
  await expectRepeated(page, 'passed')
  expect(problems).toEqual([])
  await page.close()
})

test('undoing a change alters no other, and a branch that fails can be explained', async () => {
  const { page, problems } = await open(restarts)
  await click(page, 'Original run')
  await openPanel(page, 'What if')
  await click(page, 'without')
  await click(page, 'without')
  const changes = page.locator('.branch-summary li span')
  const [, second] = await changes.allTextContents()
  expect((await readShownRun(page)).verdict).toBe('passed')
  await click(page, 'Undo this change')
  expect(await changes.allTextContents()).toEqual([second])
  expect(await replay([...restarts, '--without', 'fault#2'])).toEqual(await readShownRun(page))
  await expectRepeated(page, 'violated')
  const explained = await command.run(['explain', 'plan.json', '--no-corpus'])
  expect([explained.code, explained.out]).toEqual([1, expect.stringContaining('client crashes')])

  await click(page, 'Shrunk run')
  await openPanel(page, 'What if')
  await click(page, 'without')
  expect(await changes.count()).toBe(1)
  expect(problems).toEqual([])
  await page.close()
})

test('a link of 0.10.0 opens its branch', async () => {
  const without = (fault: number) => `change={"type":"without","fault":${fault}}`
  const { page } = await open(restarts, `#event=3&run=branch&${without(0)}`)
  await page.waitForURL(/remove/)
  expect(await replay([...restarts, '--without', 'fault#1'])).toEqual(await readShownRun(page))
  await page.evaluate(`location.hash = 'event=3&run=branch&change={"type":"shrunk"}&${without(0)}'`)
  await page.waitForURL(/base=shrunk/)
  expect(await page.locator('.run-switch label').allTextContents()).toEqual([
    'shrunk ✗ paid once',
    'branch passed',
  ])
  await page.close()
})

test('a link of 0.11.0 opens its branch of the shrunk run', async () => {
  command.write('lock.ts', readFileSync('test/released/lock.ts', 'utf8'))
  const hash = readFileSync('test/released/591f374d0/browser/viewer-link.txt', 'utf8').trim()
  const { page } = await open(['replay', 'lock.ts', '--seed', '1'], hash)
  await page.getByText('branch passed').first().waitFor()
  expect(await readShownRun(page)).toEqual({ verdict: 'passed', hash: '1b22f70a1e432588' })
  await page.close()
})

test('a link with a damaged change is refused as a whole', async () => {
  const hash = '#run=branch&change={"type":"without","fault":0}&change={"type":"wi'
  const { page } = await open(restarts, hash)
  await page.getByText('The link is not opened').waitFor()
  expect(await page.locator('.run-switch label', { hasText: 'branch' }).count()).toBe(0)
  await page.close()
})

test('the page of a saved failure that is fixed has the verdict of its command', async () => {
  const source = createBank('network: { loss: percent(50) }')
  command.write('fixed.ts', source)
  const { out } = await command.run(['explain', 'fixed.ts', ...bank.slice(2), '--no-corpus'])
  command.write('fixed.ts', source.replace('+= 10', '= 10'))
  const report = await open(['replay', /lc1_\S+/.exec(out)![0]])
  expect(report.out).toMatch(/^passed after/m)
  expect((await readShownRun(report.page)).verdict).toBe('passed')
  await report.page.close()
})

test('a diagnostic that is an error leaves a branch undecided, as on the command line', async () => {
  const levels = "diagnostics: { 'unhandled-message': 'error' }"
  const source = createBank(`faults: [at(ms(80), crash('client'))], ${levels}`)
  command.write('misspelt.ts', source.replace('deposit(state', 'depsit(state'))
  const args = ['replay', 'misspelt.ts', '--seed', '1']
  const { page } = await open(args)
  expect((await readShownRun(page)).verdict).toBe('undecided')
  await openPanel(page, 'What if')
  await click(page, 'without')
  expect(await page.locator('.run-switch label').last().textContent()).toBe('branch undecided')
  for (const words of [[...args, '--without', 'fault#1'], await readArguments(page)])
    expect((await command.run(words)).code).toBe(exitCodes.undecided)
  await page.close()
})
