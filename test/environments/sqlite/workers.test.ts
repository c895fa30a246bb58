import { spawnSync } from 'node:child_process'
import { readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { expect, it } from 'vitest'
import { drivers } from './drivers.mjs'
import { createFolder, writeScript } from './programs.ts'

const scenario = `import { crashes, ms, scenario, seconds } from 'lightcone'
  import { program } from 'lightcone/host'
  const faults = [crashes({ every: ms(300), downFor: [ms(10), ms(20)] })]
  export default scenario({ title: 'SQLite', nodes: { app: program('./main.js') }, faults, until: seconds(1) })`

it.each(drivers)(
  '%s gives the same runs in worker threads, and leaves no files',
  async (driver) => {
    const code = `const db = new Database('app.db')
    db.exec('pragma journal_mode = wal; create table if not exists t (n)')
    setInterval(() => log(value(db, 'insert into t values (random() % 100) returning rowid + n')), 100)`
    const cwd = dirname(writeScript(driver, code))
    symlinkSync(resolve('.'), join(cwd, 'node_modules/lightcone'))
    writeFileSync(join(cwd, 'scenario.mjs'), scenario)
    const temporary = createFolder()
    const [alone, parallel] = ['1', '2'].map((jobs) => {
      const args = [
        'run',
        'scenario.mjs',
        '--seeds=20',
        '--strategy=random',
        '--json',
        '--jobs',
        jobs,
      ]
      const env = { ...process.env, TMPDIR: temporary }
      const { status, stdout, stderr } = spawnSync(
        process.execPath,
        [resolve('dist/cli/main.js'), ...args],
        { cwd, env, encoding: 'utf8' },
      )
      expect(status, stdout + stderr).toBe(0)
      return JSON.parse(stdout.split('\n')[0]).hash
    })
    expect(alone).toMatch(/^[\da-f]+$/)
    expect(parallel).toBe(alone)
    const listScratchFolders = () =>
      readdirSync(temporary).filter((name) => name.includes('sqlite'))
    await expect.poll(listScratchFolders, { timeout: 60_000 }).toEqual([])
  },
)
