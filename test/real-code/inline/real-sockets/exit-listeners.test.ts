import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { createScriptProject } from './script-project.ts'

const store = `import fs from 'node:fs'
  import { spawnSync } from 'node:child_process'
  import { DatabaseSync } from 'node:sqlite'
  let pending
  export const save = () => { pending = 'simulated' }
  const log = fs.openSync('log', 'a')
  const database = new DatabaseSync('database')
  // As pino does, this retries until the write succeeds.
  process.on('exit', () => { for (let tries = 0; tries < 9; tries++) try { return fs.writeSync(log, pending) } catch {}; process.exitCode = 9 })
  process.on('exit', () => fs.writeFileSync('exit', pending))
  process.on('exit', () => database.exec('create table ' + pending + ' (id)'))
  process.on('exit', () => spawnSync(process.execPath, ['-e', 'fs.writeFileSync("child", fs.readFileSync(0))'], { input: pending }))
  process.once('beforeExit', async () => { await fs.promises.stat('.'); await fs.promises.writeFile('before-exit', pending) })
  process.on('exit', () => { fs.rmSync('temporary'); fs.writeSync(1, 'printed') })
  export const removed = () => console.log('removed')
  process.on('exit', removed)`

const names = ['log', 'exit', 'before-exit', 'database', 'child', 'own']

describe('at exit', { tags: 'slow' }, () => {
  it.for([
    ["a module flushes nothing, and cleans up; a test's own listener writes", '', ['own']],
    ['a module flushes after an opt-out', 'allowRealServers()', names],
  ] as const)('%s', async ([, start, changed]) => {
    const { project, read, runNode } = createScriptProject({
      ...Object.fromEntries([...names, 'temporary'].map((name) => [name, ''])),
      'store.mjs': store,
      'main.mjs': `import { removed, save } from './store.mjs'
        import { allowRealServers, simulated } from 'lightcone/inline'
        import fs from 'node:fs'
        process.on('exit', () => fs.writeFileSync('own', 'report'))
        ${start}
        await simulated({ seeds: 2 }, save)
        process.off('exit', removed)`,
    })
    const { code, stdout, stderr } = await runNode('main.mjs')
    expect({ code, stdout }, stderr).toEqual({ code: 0, stdout: 'printed' })
    expect(names.filter((name) => read(name) !== '')).toEqual(changed)
    expect(existsSync(join(project.folder, 'temporary'))).toBe(false)
    expect(/LIGHTCONE_HERMETIC.*store.mjs/.test(stderr)).toBe(start === '')
  })
})
