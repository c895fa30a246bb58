/**
 * `npm run bench -- saved [filter words] [--folder <path>]`: saves a failure of each planted bug,
 * as found and shrunk. Then checks it, without any seeds, after each of four unrelated edits and
 * after the fix. Exits with 1 if a fixed version fails. `--folder` keeps the saved failures for a
 * later run.
 */
import { spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { programEdits } from './saved/edited-programs.ts'

type Result = 'fails' | 'holds' | 'stale' | 'undecided'

/** A model of `bench/search-targets`, or `inline` for `saved/services.js`, and its bug. */
const bugs = [
  ['tuned/abd-register', 'no-write-back'],
  ['tuned/two-phase-commit', 'recovers-only-the-last'],
  ['tuned/shard-handoff', 'handoff-not-resumed'],
  ['tuned/viewstamped-replication', 'longest-log-wins'],
  ['held-out/primary-backup', 'transfer-installed-twice'],
  ['tuned/quorum-lock', 'old-release-accepted'],
  ['held-out/raft-snapshots', 'snapshot-without-sessions'],
  ['held-out/escrow', 'stale-request-replaces-slot'],
  ['tuned/election', 'old-vote-counts'],
  ['tuned/election', 'vote-not-saved'],
  ['tuned/ticket-server', 'crash-in-recovery'],
  ['tuned/ticket-server', 'rename-without-sync'],
  ['inline', 'retry-without-key'],
  ['inline', 'cached-rejection'],
  ['inline', 'cache-aside'],
  ['inline', 'gives-up'],
] as const

const edits = ['hello', 'ping', 'jitter', 'retune']
const command = resolve('dist/cli/main.js')
const { values, positionals: words } = parseArgs({
  options: { folder: { type: 'string' } },
  allowPositionals: true,
})
const project = values.folder ?? mkdtempSync(join(tmpdir(), 'lightcone-saved-'))

function listFiles(folder: string, extension: string): string[] {
  if (!existsSync(folder)) return []
  return readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith(extension))
    .map((name) => join(folder, name))
}

function writeProject(edit: string): void {
  mkdirSync(join(project, 'node_modules'), { recursive: true })
  const link = join(project, 'node_modules/lightcone')
  if (!existsSync(link)) symlinkSync(resolve('.'), link, 'junction')
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }')
  for (const folder of ['bench/search-targets', 'bench/saved'])
    cpSync(folder, project, { recursive: true })
  for (const file of ['tuned', 'held-out'].flatMap((set) => listFiles(join(project, set), '.js'))) {
    const code = readFileSync(file, 'utf8')
    const isProgram = /programs[\\/][^\\/]+$/.test(file)
    writeFileSync(
      file,
      isProgram
        ? code + (programEdits[edit] ?? '')
        : code.replace("'lightcone'", "'../edited-handlers.js'"),
    )
  }
}

function runNode(args: readonly string[], env: Record<string, string>): string {
  writeProject(env.EDIT ?? '')
  const { stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: project,
    env: { ...process.env, ...env },
    encoding: 'utf8',
  })
  if (stdout === '') throw new Error(`${args.join(' ')} did not run:\n${stderr}`)
  return stdout.trim()
}

function save(model: string, bug: string, corpus: string): void {
  const env = { BUG: bug, SERVICE: bug }
  if (model === 'inline') {
    runNode(['services.js', corpus, 'save'], env)
    return
  }
  for (const first of [1, 1_001, 2_001]) {
    const seeds = `${first}..${first + 99}`
    runNode(
      [
        command,
        'run',
        `${model}.js`,
        '--seeds',
        seeds,
        '--jobs',
        '1',
        '--corpus',
        join(corpus, 'found'),
      ],
      env,
    )
    const [file, ...others] = listFiles(corpus, '.json')
    if (file === undefined) continue
    for (const other of others) rmSync(other)
    runNode([command, 'explain', file, '--alone', '--corpus', join(corpus, 'shrunk')], env)
    return
  }
}

/** Returns the result of each file in the corpus. */
function check(model: string, corpus: string, env: Record<string, string>): Result[] {
  if (model === 'inline')
    return [runNode(['services.js', listFiles(corpus, '.json')[0]!, 'check'], env) as Result]
  const lines = runNode([command, 'corpus', 'list', '--json', '--corpus', corpus], env).split('\n')
  return lines.map((line) => {
    const { outcome, stale } = JSON.parse(line)
    if (outcome === 'passes') return stale ? 'stale' : 'holds'
    return outcome === 'reproduced' || outcome === 'drifted' ? 'fails' : 'undecided'
  })
}

function formatCounts(results: readonly Result[]): string {
  const counts = (['fails', 'holds', 'stale', 'undecided'] as const).map(
    (result) => `${result} ${results.filter((other) => other === result).length}`,
  )
  return `${counts.join(', ')} (of ${results.length})`
}

function printRow(title: string, cells: readonly string[]): void {
  console.log(title.padEnd(54) + cells.map((cell) => cell.padEnd(14)).join(''))
}

const edited: Result[] = []
const fixed: Result[] = []

printRow('', [...edits, 'fixed'])
for (const [model, bug] of bugs) {
  const title = `${model} ${bug}`
  if (!words.every((word) => title.includes(word))) continue
  const corpus = resolve(project, 'saved', bug)
  if (!existsSync(corpus)) save(model, bug, corpus)
  if (!existsSync(corpus)) {
    printRow(title, ['not found'])
    continue
  }
  const afterEdits = edits.map((EDIT) => check(model, corpus, { SERVICE: bug, BUG: bug, EDIT }))
  const afterFix = check(model, corpus, { SERVICE: bug, BUG: '' })
  edited.push(...afterEdits.flat())
  fixed.push(...afterFix)
  printRow(
    title,
    [...afterEdits, afterFix].map((results) => results.join('/')),
  )
}
console.log(`\nWith the bug, after an edit: ${formatCounts(edited)}`)
console.log(`After the fix: ${formatCounts(fixed)}`)
if (fixed.includes('fails')) process.exitCode = 1
if (values.folder === undefined) rmSync(project, { recursive: true })
