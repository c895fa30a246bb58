import { execFile, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { createServer } from 'node:net'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { postgres, redis } from 'lightcone/databases'
import { expect, it, onTestFinished } from 'vitest'

const resolve = (path) => fileURLToPath(new URL(path, import.meta.url))

function createFolder() {
  const folder = mkdtempSync('/tmp/server-test-')
  chmodSync(folder, 0o1777)
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

function listProcessesIn(folder) {
  return readdirSync('/proc').filter((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(folder)
    } catch {
      return false
    }
  })
}

it('ignores DATABASE_URL, and leaves no process or file after SIGKILL', async () => {
  const folder = createFolder()
  let connectionCount = 0
  const listener = createServer(() => connectionCount++).listen(0, '127.0.0.1')
  await once(listener, 'listening')
  onTestFinished(() => listener.close())
  const { port } = listener.address()
  const env = {
    DATABASE_URL: `postgres://127.0.0.1:${port}/app`,
    PGHOST: '127.0.0.1',
    PGPORT: `${port}`,
  }
  const child = spawn(process.execPath, [resolve('blocked-session.mjs')], {
    env: { ...process.env, ...env, TMPDIR: folder },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  await once(child.stdout, 'data')
  const [folders, processes] = [readdirSync(folder), listProcessesIn(folder)]
  child.kill('SIGKILL')
  expect([folders.length, processes.length > 2, connectionCount]).toEqual([2, true, 0])
  await expect
    .poll(() => [...readdirSync(folder), ...listProcessesIn(folder)], { timeout: 60_000 })
    .toEqual([])
})

it('gives the install command for a missing server', async () => {
  await expect(postgres({ bin: createFolder() })).rejects.toThrow('apt-get install postgresql')
  await expect(redis({ bin: createFolder() })).rejects.toThrow('apt-get install redis-server')
})

it('reports an error in setup', async () => {
  await expect(postgres({ setup: 'create tabel a ()' })).rejects.toThrow(
    'syntax error at or near "tabel"',
  )
})

it('serves a setup that blocks its thread, and reports what it refuses', async () => {
  const migrate = (sql) => (url) => {
    const code = `const client = new (require('pg').Client)(process.argv[1])
      client.connect().then(() => client.query(process.argv[2])).then(() => client.end())`
    execFileSync(process.execPath, ['--eval', code, url, sql], {
      cwd: resolve('.'),
      stdio: 'ignore',
    })
  }
  const db = await postgres({ setup: migrate('create table a as select current_date as day') })
  expect(db.query('table a')).toEqual([{ day: '2025-01-01' }])
  await expect(postgres({ setup: migrate('select pg_sleep(1)') })).rejects.toThrow(
    'pg_sleep() cannot',
  )
})

it('works in a plain scenario with run on two threads, replay and explain', async () => {
  const folder = createFolder()
  const lightcone = (...args) =>
    promisify(execFile)(process.execPath, [resolve('../../../dist/cli/main.js'), ...args], {
      cwd: folder,
    }).catch((error) => error)
  const scenario = resolve('counter/scenario.ts')
  const found = await lightcone('run', scenario, '--seeds', '4', '--jobs', '2', '--corpus', 'saved')
  expect([found.code, found.stdout + found.stderr]).toEqual([
    1,
    expect.stringContaining('no update is lost'),
  ])
  const file = readdirSync(`${folder}/saved`, { recursive: true }).find((name) =>
    name.endsWith('.json'),
  )
  const { versions } = JSON.parse(readFileSync(`${folder}/saved/${file}`, 'utf8'))
  expect(versions).toEqual([expect.stringMatching(/^PostgreSQL \d+.*, Node\.js \d+/)])
  const replayed = await lightcone('replay', scenario, '--seed', '1', '--report', 'run.html')
  expect([replayed.code, readdirSync(folder)]).toEqual([1, expect.arrayContaining(['run.html'])])
  const explained = await lightcone('explain', scenario, '--seed', '1', '--budget', '1ms', '--full')
  expect(explained.stdout).toMatch(
    /update counter set value = 1, .* → UPDATE 1.* \(client\.mjs:\d+\)/,
  )
})

it('writes a service whose test fails until its comment is followed', async () => {
  const folder = createFolder()
  mkdirSync(`${folder}/node_modules`)
  const packages = {
    lightcone: '../../..',
    vitest: '../../../node_modules/vitest',
    pg: 'node_modules/pg',
  }
  for (const [name, path] of Object.entries(packages))
    symlinkSync(resolve(path), `${folder}/node_modules/${name}`)
  writeFileSync(`${folder}/package.json`, '{}')
  writeFileSync(
    `${folder}/vitest.config.mjs`,
    'export default { test: { server: { deps: { external: [/dist/] } } } }',
  )
  const runNode = (file, ...args) =>
    promisify(execFile)(process.execPath, [resolve(file), ...args], { cwd: folder }).catch(
      (error) => error,
    )
  const edit = (file, from, to) =>
    writeFileSync(
      `${folder}/bank/${file}`,
      readFileSync(`${folder}/bank/${file}`, 'utf8').replace(from, to),
    )
  await runNode('../../../dist/cli/main.js', 'new', 'bank', '--service')
  edit('bank.test.mjs', 'seeds: 30', 'seeds: 30, budget: 1')
  const failed = await runNode('../../../node_modules/vitest/vitest.mjs', 'run')
  expect(failed.stderr).toContain('insert into deposits')
  edit('bank.test.mjs', 'key text', 'key text unique')
  edit('bank.mjs', '($1, $2)', '($$1, $$2) on conflict (key) do nothing')
  edit('bank.test.mjs', 'seeds: 30', `replay: '${/Keep: +commit (\S+)/.exec(failed.stderr)[1]}'`)
  expect(await runNode('../../../node_modules/vitest/vitest.mjs', 'run')).not.toHaveProperty('code')
})
