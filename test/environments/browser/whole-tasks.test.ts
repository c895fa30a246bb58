import type { Browser, Page } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { lowScreen, openReport } from './opened-report.ts'
import { openChromium } from './page.ts'

let browser: Browser
const command = new BuiltCommand()
beforeAll(async () => {
  command.write(
    'stock/ledger.ts',
    `export function reserve(state: { stock: number; seen: number[] }, order: number) {
      if (state.seen.includes(order)) return
      state.seen.push(order)
      state.stock--
    }`,
  )
  command.write('stock/helpers.ts', "export { reserve } from './ledger.js'")
  command.write(
    'stock/warehouse.ts',
    `import { defineNode } from 'lightcone'
    import { reserve } from './helpers.js'
    export const warehouse = defineNode('warehouse', {
      initial: () => ({ stock: 10, seen: [] }),
      persistent: ['stock'],
      on: {
        reserve(state, { order }, ctx) {
          reserve(state, order)
          ctx.reply({ type: 'reserved', order })
        },
      },
    })`,
  )
  command.write(
    'stock/stock.ts',
    `import { always, crashes, defineNode, ms, percent, scenario, seconds } from 'lightcone'
    import { warehouse } from './warehouse.js'
    const shop = defineNode('shop', {
      client: true,
      initial: () => ({ done: 0 }),
      boot: (_state, ctx) => ctx.after(ms(10), 'retry'),
      on: { reserved(state, { order }) { if (order === state.done + 1) state.done++ } },
      timeout: {
        retry(state, ctx) {
          if (state.done === 3) return
          ctx.send('warehouse', { type: 'reserve', order: state.done + 1 })
          ctx.after(ms(100), 'retry')
        },
      },
    })
    export default scenario({
      title: 'Stock is reserved once',
      nodes: { shop: shop(), warehouse: warehouse() },
      network: { loss: percent(10) },
      faults: [crashes({ every: ms(200), downFor: [ms(10), ms(50)] })],
      healAt: seconds(1),
      until: seconds(3),
      holds: [always('reserved once', { shop, warehouse }, ({ shop, warehouse }) =>
        10 - warehouse[0].stock <= shop[0].done + 1)],
    })`,
  )
  browser = await openChromium()
})
afterAll(async () => {
  command.remove()
  await browser.close()
})

async function open(): Promise<Page> {
  const args = ['explain', 'stock/stock.ts', '--seed', '1']
  const { page, problems } = await openReport(browser, command, args, { ...lowScreen, hash: '#' })
  onTestFinished(async () => {
    await page.close()
    expect(problems).toEqual([])
  })
  await page.waitForURL(/#summary/)
  return page
}

const click = (page: Page, name: string) => page.getByRole('button', { name, exact: true }).click()
const readHash = (page: Page) => page.locator('header code').textContent()

test('each switch of the screen is an entry of the history, however fast', async () => {
  const page = await open()
  await page.keyboard.press('ArrowUp')
  const step = await page.locator('[aria-current] .step-number').textContent()
  await click(page, 'Trace')
  await page.keyboard.press('s')
  await click(page, 'Summary')
  await page.goBack()
  await page.waitForSelector('.stage')
  await page.goBack()
  expect(await page.locator('[aria-current] .step-number').textContent()).toBe(step)
  await page.goForward()
  await page.waitForSelector('.stage')
  await page.goForward()
  await page.waitForSelector('.summary-screen')
})

test('the code has each location once, leads to imported files, and is absent for a crash', async () => {
  const page = await open()
  for (const screen of ['Summary', 'Trace']) {
    await click(page, screen)
    expect(await page.locator('.source h2 button').allTextContents()).toEqual([
      'stock/warehouse.ts:7',
    ])
    await page.getByLabel('Imported file').selectOption('stock/ledger.ts')
    expect(await page.locator('.source pre').textContent()).toContain('state.stock--')
    await click(page, 'stock/warehouse.ts:7')
    expect(await page.locator('.source mark').textContent()).toContain('reserve(state, { order }')
  }
  await page.locator('.steps li', { hasText: 'crashes' }).getByRole('button').click()
  await page.getByText('This step has no code of its own.').waitFor()
  expect(await page.locator('.source :is(button, mark)').count()).toBe(0)
})

test('F has the same stops on both screens, and stops once at each fault of the original', async () => {
  const page = await open()
  async function listStops(selector: string): Promise<string[]> {
    await page.keyboard.press('Home')
    const stops: string[] = []
    for (;;) {
      await page.keyboard.press('f')
      const stop = (await page.locator(selector).textContent())!
      if (stop === stops.at(-1)) return stops
      stops.push(stop)
    }
  }
  const faults = await page.locator('.is-fault .step-number').allTextContents()
  expect(faults).toHaveLength(2)
  expect(await listStops('[aria-current] .step-number')).toEqual(faults)
  await click(page, 'Trace')
  expect(await listStops('.steps [aria-current] .number')).toEqual(faults)
  await click(page, 'Original run')
  await page.getByRole('tab', { name: 'State' }).click()
  const stops = await listStops('.event-line')
  expect(stops.join('\n')).toMatch(/reserved/)
  // The list of times would end at a second stop of one instant.
  expect(await listStops('.now b')).toHaveLength(stops.length)
})

test('a branch without a crash diverges at the time of the crash', async () => {
  const page = await open()
  await click(page, 'Trace')
  const crash = page.locator('.steps li', { hasText: 'crashes' })
  const time = await crash.locator('time').textContent()
  await crash.getByRole('button').click()
  await page.keyboard.press('e')
  await click(page, 'It does not happen')
  await page.getByRole('tab', { name: 'What if' }).click()
  expect(await page.locator('.branch-summary').textContent()).toContain(`diverge at ${time}.`)
})

test('the page of explain has the original run, and a command for each run', async () => {
  const page = await open()
  await click(page, 'Trace')
  await page.getByRole('tab', { name: 'Why' }).click()
  const hashes = new Set<string | null>()
  for (const run of ['Shrunk run', 'Original run']) {
    await click(page, run)
    const token = (await page.locator('.replay-command pre').textContent())!.split(' ').at(-1)!
    expect((await command.run(['replay', token])).out).toContain(await readHash(page))
    hashes.add(await readHash(page))
  }
  expect(hashes.size).toBe(2)
})

test('the legend fits a low screen, also with large text', async () => {
  const page = await open()
  await click(page, 'Trace')
  for (const [key, selector] of [
    ['k', '.legend[open]'],
    ['b', '[data-size=large] .legend[open]'],
  ] as const) {
    await page.keyboard.press(key)
    const legend = (await page.locator(selector).boundingBox())!
    const diagram = (await page.locator('.diagram').boundingBox())!
    expect(legend.y + legend.height).toBeLessThanOrEqual(diagram.y + diagram.height)
  }
})
