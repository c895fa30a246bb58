// The pages that users open from disk, in the system's Firefox. `.ci/run long firefox` runs this file.

import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { createBankSource } from '../../failures/explain/output/printing-bank.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { buildSite } from '../browser/student.ts'
import { Firefox, keys } from './firefox.ts'

test("Firefox opens a failure's page and solves an exercise, both from disk", {
  timeout: 600_000,
}, async () => {
  const command = new BuiltCommand()
  onTestFinished(() => command.remove())
  command.write('bank.ts', createBankSource({ statement: "console.log('has', state.balance)" }))
  const { code } = await command.run('run bank.ts --no-corpus --report bank.html'.split(' '))
  expect(code).toBe(1)
  const site = await buildSite(command, 'site')
  const firefox = new Firefox()
  onTestFinished(() => firefox.close())
  await firefox.connect()

  await firefox.open(pathToFileURL(join(command.folder, 'bank.html')).href)
  expect(await firefox.read('.summary-steps li:last-child')).toMatch(/balance: 10 → 20.*> has 20/s)
  await firefox.click('.summary-steps .step-details button')
  await firefox.read('.stage canvas')
  // For the states, the page runs the scenario's code.
  await expect.poll(() => firefox.read('main > aside')).toMatch(/balance\D*20/)

  const editor = '.cm-content'
  const { control, enter } = keys
  await firefox.open(`${site}#time/one`)
  for (const [takes, verdict] of [
    [3, '.verdict.failed'],
    [6, '.verdict.passed'],
  ]) {
    await firefox.click(editor)
    await firefox.press(`${control}a`, ...`export const takes = ${takes}`, control + enter)
    await firefox.read(`${verdict}`)
  }
  await firefox.open(`${site}#time/one`)
  expect(await firefox.read(editor)).toBe('export const takes = 6')
})
