import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { Simulation, scenario, seconds } from 'lightcone'
import { program } from 'lightcone/host'
import { onTestFinished } from 'vitest'
import { betterSqlite3 } from './drivers.mjs'

export function createFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return folder
}

/** Writes a script that has `Database`, `fs`, `log`, `value` and `attempt` in scope. */
export function writeScript(driver, code) {
  const folder = createFolder()
  mkdirSync(join(folder, 'node_modules'))
  symlinkSync(betterSqlite3, join(folder, 'node_modules/better-sqlite3'))
  writeFileSync(join(folder, 'package.json'), '{}')
  writeFileSync(
    join(folder, 'main.js'),
    `const fs = require('fs'), sqlite = require('${driver}'), Database = sqlite.DatabaseSync ?? sqlite
    const log = (...values) => console.log(JSON.stringify(values).slice(1, -1))
    const value = (db, sql) => Object.values(db.prepare(sql).get())[0]
    const attempt = (body) => { try { body(); return 'ok' } catch (error) { return error.message } }
    ${code}`,
  )
  return join(folder, 'main.js')
}

export function createScenario(script, { faults = [], ...options } = {}) {
  const nodes = { app: program(script, options) }
  return scenario({ title: 'SQLite', nodes, faults, until: seconds(20) })
}

/** Returns the lines that the program prints, followed by any violations. */
export function getOutput(world, seed = 1) {
  const simulation = new Simulation(world, { seed, record: true })
  const { violations } = simulation.run()
  const notes = [...simulation.journal].filter(({ kind }) => kind === 'note')
  return [
    ...notes.flatMap(({ detail }) => /^std(?:out|err): (.*)/.exec(detail)?.[1] ?? []),
    ...violations.map(({ message }) => message),
  ]
}

export function runSimulated(script, options) {
  return getOutput(createScenario(script, options))
}

export function runPlain(script) {
  const options = { cwd: dirname(script), encoding: 'utf8', env: { ...process.env, TZ: 'UTC' } }
  return execFileSync(process.execPath, ['--no-warnings', script], options).trim().split('\n')
}
