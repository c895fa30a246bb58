import type { Browser } from 'playwright-core'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { createBankSource } from '../../failures/explain/output/printing-bank.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { UiProcess } from '../../front-ends/cli/commands/ui/ui-process.ts'
import { findSeriousIssues } from './accessibility.ts'
import { openChromium } from './page.ts'

let browser: Browser
const project = new BuiltCommand()
beforeAll(async () => {
  browser = await openChromium()
})
afterAll(async () => {
  await browser.close()
  project.remove()
})

test('a bug is found, logged and fixed in watch mode, with the verdicts of run', async () => {
  const fixed = createBankSource({ isCorrect: true })
  project.write('main.ts', "export { default } from './bank.js'")
  project.write('bank.ts', fixed)
  const ui = new UiProcess(project, 'main.ts --stall 1h')
  onTestFinished(async () => {
    await ui.signal('SIGINT').ended
  })
  const page = await browser.newPage({ viewport: { width: 1366, height: 650 } })
  const errors: string[] = []
  page.on('pageerror', (error) => errors.push(String(error)))
  await page.goto(await ui.getAddress())
  const bar = page.locator('#watch')
  const waitFor = (state: string) => page.locator(`#watch[data-state=${state}]`).waitFor()

  /** Waits for the verdict that `run` gives, and returns the lines of its report. */
  async function expectVerdictOfRun(expectedCode: number) {
    const { code, out } = await project.run(['run', 'main.ts', '--no-corpus'])
    expect(code).toBe(expectedCode)
    await waitFor(['passed', 'failed', 'undecided'][code!]!)
    const [, seeds, result] = /^. main {2}(\d+ seeds?) {2}(.*)/m.exec(out)!
    expect(await bar.locator('summary').textContent()).toContain(`${seeds}: ${result}`)
    await expect.poll(() => ui.out).toContain(out)
    return out.split('\n')
  }

  await expectVerdictOfRun(0)
  await page.locator('.stage canvas').first().waitFor()
  await page.keyboard.press('ArrowRight')
  await expect.poll(() => page.url()).toContain('#')

  project.write('bank.ts', createBankSource({ statement: "console.log('has', state.balance)" }))
  await expectVerdictOfRun(1)
  const lastStep = page.locator('.summary-steps li').last()
  expect(await lastStep.textContent()).toMatch(/balance: 10 → 20.*> has 20/)
  expect(await page.locator('.log-line').count()).toBe(2)
  expect(await page.evaluate(() => document.documentElement.scrollHeight)).toBe(650)
  expect(await findSeriousIssues(page)).toEqual([])

  // The position in a failure outlives an error.
  await page.getByRole('button', { name: 'Show in the trace' }).click()
  await expect.poll(() => page.url()).toMatch(/#(?!summary)/)
  project.write('bank.ts', 'const')
  await page.getByText('main does not run').waitFor()
  project.write('bank.ts', createBankSource())
  await waitFor('failed')
  await page.locator('.stage canvas').first().waitFor()

  project.write('bank.ts', fixed.replace('deposit(', 'depsit('))
  const diagnostic = (await expectVerdictOfRun(2)).find((line) => line.includes('depsit'))!
  expect(await bar.innerText()).toContain(diagnostic)
  expect(await page.locator('.top .verdict').textContent()).toBe('? undecided')

  project.write('bank.ts', createBankSource({ statement: 'for (;;);' }))
  await waitFor('rerunning')
  expect(await bar.innerText()).toMatch(/^Rerunning/)
  project.write('bank.ts', createBankSource({ isCorrect: true, statement: "console.log('paid')" }))
  await expectVerdictOfRun(0)
  expect(await bar.textContent()).toContain('Printed in seed')
  expect(await bar.innerText()).not.toContain('Printed in seed')

  expect((await ui.signal('SIGINT').ended).code).toBe(0)
  await waitFor('disconnected')
  expect(errors).toEqual([])
})
