// test/environments/installed has the same check for the other runners.

import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { BuiltCommand } from '../../cli/built-command.ts'
import { builtPackage } from '../../cli/built-package.ts'

const source = `
  import { simulated } from 'lightcone/inline'
  import { beforeAll, describe, expect, test, vi } from 'vitest'
  import { createServer } from 'node:http'

  test('is endless', { timeout: 50, retry: 1 }, () => simulated({ seeds: 1e9 }, () => {}))
  describe('an endless hook', () => {
    beforeAll(() => simulated({ seeds: 1e9 }, () => {}), 50)
    test('is skipped', () => {})
  })
  test('follows them', { timeout: 60_000 }, () => simulated({ seeds: 1 }, () => {}))
  test('ignores later stubs', { timeout: 60_000 }, async () => {
    let runs = 0
    const timer = setTimeout(() => {
      if (runs === 0) return timer.refresh()
      vi.useFakeTimers()
      vi.spyOn(Math, 'random').mockReturnValue(0)
      vi.stubGlobal('fetch', () => 'stub')
    }, 1)
    await simulated({ seeds: 5 }, async (sim) => {
      runs++
      sim.node('api', () => createServer((_, response) => response.end('real')).listen(80))
      await new Promise((resolve) => setTimeout(resolve, 10 + 100 * Math.random()))
      expect(await (await fetch('http://api/' + Date.now())).text()).toBe('real')
    })
    expect([fetch(), Math.random()]).toEqual(['stub', 0])
    vi.useRealTimers()
  })
`

it('the runs of a vitest test stop when it times out, and ignore later stubs', {
  tags: 'slow',
}, () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  project.link('node_modules/lightcone', builtPackage())
  project.write(
    'vitest.config.mjs',
    'export default { test: { server: { deps: { external: [/dist/] } } } }',
  )
  project.link('node_modules/vitest', 'node_modules/vitest')
  project.write('endless.test.mjs', source)
  const vitest = [resolve('node_modules/vitest/vitest.mjs'), 'run']
  const reporter = ['--reporter=json', '--outputFile=report.json']
  const { stderr } = spawnSync(process.execPath, [...vitest, ...reporter], { cwd: project.folder })
  const path = resolve(project.folder, 'report.json')
  expect(existsSync(path), String(stderr)).toBe(true)
  const report = readFileSync(path, 'utf8')
  expect(JSON.parse(report), report).toMatchObject({ numFailedTests: 1, numPassedTests: 2 })
})

it('real timers fire between the runs of a test of node:test', { tags: 'slow' }, () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  project.link('node_modules/lightcone', builtPackage())
  project.write(
    'a.test.cjs',
    readFileSync('test/environments/installed/jest/event-loop.spec.js', 'utf8'),
  )
  const { stdout } = spawnSync(process.execPath, ['--test'], { cwd: project.folder })
  expect(String(stdout)).toContain('pass 2')
})
