// Measures each case in a process of its own, and fails if a bug is missed. The arguments are
// names of cases, and `--fixed`. See docs/evaluations.md.
import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync, symlinkSync, unlinkSync } from 'node:fs'
import { basename, resolve } from 'node:path'

process.chdir(import.meta.dirname)
const link = 'node_modules/lightcone'
if (!existsSync(link)) symlinkSync(resolve('../..'), link, 'junction')
// The link is a cycle for tools that walk the repository.
process.on('exit', () => unlinkSync(link))

const all = readdirSync('cases').map((file) => basename(file, '.js'))
const flags = process.argv.filter((argument) => argument === '--fixed')
const names = process.argv.slice(2).filter((argument) => argument !== '--fixed')
const unknown = names.find((name) => !all.includes(name))
if (unknown !== undefined) throw new Error(`Expected one of ${all.join(', ')}, got '${unknown}'.`)

const selected = names.length > 0 ? names : all
const measure = (name) =>
  spawnSync(process.execPath, ['measure.js', name, ...flags], { stdio: 'inherit' })
const found = selected.filter((name) => measure(name).status === 0)
if (flags.length === 0) console.log(`${found.length} of ${selected.length} bugs found`)
process.exitCode = found.length === selected.length ? 0 : 1
