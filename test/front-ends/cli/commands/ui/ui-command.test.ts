import { existsSync, mkdirSync, rmSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { createBankSource } from '../../../../failures/explain/output/printing-bank.ts'
import { BuiltCommand } from '../../built-command.ts'
import { UiProcess } from './ui-process.ts'

const [faulty, fixed] = [createBankSource(), createBankSource({ isCorrect: true })]

function start(files: Record<string, string>, args = 'main.ts') {
  const project = new BuiltCommand()
  for (const [path, text] of Object.entries(files)) project.write(path, text)
  const ui = new UiProcess(project, args)
  onTestFinished(async () => {
    expect((await ui.signal('SIGINT').ended).code).toBe(0)
    project.remove()
  })
  return { project, ui }
}

describe('watch mode', { tags: ['slow', 'posix'] }, () => {
  test('follows imports as the loader resolves them, also missing ones', async () => {
    const { project, ui } = start({ 'main.ts': "export { default } from './bank.js'" })
    await ui.waitFor(/^error.*Cannot find module '\.\/bank\.js/s)
    project.write('bank.ts', faulty)
    await ui.waitFor(/^failed .*violated 'paid once'/)
    project.write('main.ts', "export { default } from './lib'")
    await ui.waitFor(/^error.*\.\/lib/s)
    project.write('lib/index.ts', fixed)
    await ui.waitFor(/^passed 100 seeds/)
    rmSync(join(project.folder, 'lib/index.ts'))
    await ui.waitFor(/^error.*\.\/lib/s)
    expect(existsSync(join(project.folder, 'corpus'))).toBe(false)
  })

  test('follows a package that is installed later, and the imports of a linked one', async () => {
    const source = fixed.replace('state.balance = 10', 'state.balance = amount')
    const { project, ui } = start({
      'main.ts': `import { amount } from 'amounts'\n${source}`,
      'amounts/package.json': '{ "type": "module", "exports": "./index.js" }',
      'amounts/index.js': "export * from './ten.js'",
      'amounts/ten.js': 'export const amount = 10',
    })
    await ui.waitFor(/^error.*amounts/s)
    mkdirSync(join(project.folder, 'node_modules'))
    symlinkSync('../amounts', join(project.folder, 'node_modules/amounts'))
    await ui.waitFor(/^passed/)
    project.write('amounts/ten.js', 'export const amount = 11')
    await ui.waitFor(/^failed/)
  })

  test('misses no save, even one that happens while the code is loaded', async () => {
    const savesOnce = `import { readFileSync, writeFileSync } from 'node:fs'
      export { default } from './bank.ts'
      const fix = readFileSync('fixed.txt', 'utf8')
      if (readFileSync('bank.ts', 'utf8') !== fix) {
        writeFileSync('bank.ts', fix)
        for (;;);
      }`
    const { project, ui } = start({ 'main.ts': 'const', 'bank.ts': faulty, 'fixed.txt': fixed })
    await ui.waitFor(/^error.*<mark>/s)
    project.write('main.ts', savesOnce)
    await ui.waitFor(/^passed/)
  })

  test('reports code that ends the process, or never returns', async () => {
    const { project, ui } = start({ 'main.ts': `process.exit(0)\n${fixed}` }, 'main.ts --stall 1s')
    await ui.waitFor(/^error.*process\.exit/s)
    project.write('main.ts', createBankSource({ statement: 'for (;;);' }))
    await ui.waitFor(/^(failed|undecided) .*bank has been busy/)
  })

  test('replays saved failures, as run does', async () => {
    const { project, ui } = start({ 'main.ts': faulty }, 'main.ts --seed 1')
    await ui.waitFor(/^passed 1 seed/)
    await project.run(['run', 'main.ts'])
    project.write('main.ts', `${faulty}\n`)
    await ui.waitFor(/^failed .*1 saved failure does not pass.*still does not hold/s)
    expect(await (await fetch(await ui.getAddress())).text()).toContain('"explained":{')
  })
})

test('an invalid port is reported', async () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  project.write('bank.ts', faulty)
  expect((await project.run(['ui', 'bank.ts', '--port', 'x'])).err).toContain(
    "Expected --port to be a number up to 65535, such as 4000, got 'x'.",
  )
})
