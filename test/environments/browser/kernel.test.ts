import type { Browser } from 'playwright-core'
import { beforeAll, expect, test } from 'vitest'
import { computeKernelSamples } from './kernel-samples.ts'
import { bundle, openChromium, openPage } from './page.ts'

let browser: Browser
beforeAll(async () => {
  browser = await openChromium()
  return () => browser.close()
})

test('random streams, samplers and the trace hash are the same in Chromium and in Node, to the last bit', async () => {
  const page = await openPage(
    browser,
    `export { computeKernelSamples } from './test/environments/browser/kernel-samples.ts'`,
  )
  const inChromium = await page.evaluate('bundled.computeKernelSamples()')
  expect(inChromium).toEqual(computeKernelSamples())
})

test('a float that differs in its last bit is detected', async () => {
  const page = await openPage(browser, 'export const sum = (x: number): number => x + 2 ** -52')
  expect(await page.evaluate('bundled.sum(1)')).not.toBe(1)
})

test('the page has no network', async () => {
  const page = await openPage(browser, 'export const loaded = true')
  await expect(page.goto('http://127.0.0.1/')).rejects.toThrow('ERR_INTERNET_DISCONNECTED')
})

test('bundling fails for a module that imports a Node.js or missing module', async () => {
  await expect(bundle(`export * from 'node:crypto'`)).rejects.toThrow('node:crypto')
  await expect(bundle(`export * from './src/gone.ts'`)).rejects.toThrow('gone.ts')
})
