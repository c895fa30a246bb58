// test/environments/installed/newest.test.ts repeats this with Jest, and with other versions of Node.

import { spawnSync } from 'node:child_process'
import { describe, expect, test } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../../front-ends/cli/built-package.ts'
import { runInlineScript } from '../inline-script.ts'
import { createGuardProject, importOrders, runners } from './guard-project.ts'

describe.each(['node', 'vitest'])('under %s', { tags: ['slow', 'posix'] }, (runner) => {
  test.for(importOrders)(
    'no import %s lightcone reaches a real file',
    (order, { onTestFinished }) => {
      const { preamble, args } = runners[runner]
      const project = new BuiltCommand()
      onTestFinished(() => project.remove())
      project.link('node_modules/lightcone', builtPackage())
      project.link('node_modules/vitest', 'node_modules/vitest')
      project.write(
        'vitest.config.mjs',
        'export default { test: { server: { deps: { external: [/dist/] } } } }',
      )
      for (const [name, text] of Object.entries(createGuardProject(preamble)))
        project.write(name, text)
      const { status, stderr } = spawnSync(process.execPath, [...args, `${order}.test.mjs`], {
        cwd: project.folder,
        encoding: 'utf8',
      })
      expect(status, stderr).toBe(0)
    },
  )
})

test.for([
  ['a message to an earlier process', 'earlier.send(1)', 'sent a message'],
  ['a message to a later process', 'later.send(1)', 'sent a message'],
  ['a signal', 'later.kill()', 'sent a signal'],
] as const)('a run cannot send %s', { tags: 'slow' }, ([, call, action]) => {
  const before = `import { spawn } from 'node:child_process'
    const code = "process.on('message', () => console.log('received'))"
    const start = () => spawn(process.execPath, ['-e', code], { stdio: [0, 1, 2, 'ipc'] })
    globalThis.earlier = start()
    // By now, lightcone has loaded.
    queueMicrotask(() => (globalThis.later = start()).unref())`
  const { stdout, stderr } = runInlineScript(`${call}; assert.fail()`, { before })
  expect(stderr).toContain(`${action} to a real process`)
  expect(stdout).toBe('')
})

test.for([
  ['warns once of each missing guard without', 'delete process.binding', ['fs', 'spawn_sync']],
  ['warns of nothing with', '', []],
] as const)('an inline test %s process.binding', { tags: 'slow' }, ([, before, names]) => {
  const { status, stderr } = runInlineScript('assert.ok(sim)', { before })
  expect(stderr.match(/(?<=LIGHTCONE_MISSING_GUARD.*binding\(')\w+/g) ?? []).toEqual(names)
  expect(status, stderr).toBe(0)
})
