/**
 * `npm run bench -- set-up [names] [--repeats 3]`: measures inline tests that repeat costly work in
 * every run. If `LIGHTCONE_RELEASE` names a built checkout, that build runs them too, and must
 * make the same runs. It needs Linux.
 */
import assert from 'node:assert/strict'
import { execFileSync } from 'node:child_process'
import fs from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { formatTable } from '../scripts/markdown-table.ts'
import { findRelease, parseRepeats, refuse } from './arguments.ts'
import { formatNumber, formatRatio, median, showProgress } from './figures.ts'

interface Case {
  readonly name: string
  /** A test in `bench/set-up` that calls `measureSimulated`. */
  readonly file: string
  readonly env?: Readonly<Record<string, string>>
  readonly hasBug?: boolean
}

interface Sample {
  readonly seconds: number
  /** Without V8's background threads. */
  readonly mainSeconds: number
  readonly work: {
    readonly runs: number
    readonly hashes: readonly string[]
    readonly hasFailed: boolean
  }
}

const cases: readonly Case[] = [
  { name: 'express', file: 'express.mjs' },
  { name: 'entities', file: 'entities.mjs' },
  { name: 'gossip', file: 'gossip.mjs', hasBug: true },
  { name: 'sql-40', file: 'sql.mjs', env: { TABLES: '40' } },
  { name: 'sql-120', file: 'sql.mjs', env: { TABLES: '120' } },
]

const vitestConfig = `export default {
  test: {
    include: [process.env.TEST_FILE],
    setupFiles: ['lightcone/hermetic'],
    testTimeout: 900_000,
    server: { deps: { external: [/dist/] } },
  },
}`

const { values, positionals: names } = parseArgs({
  options: { repeats: { type: 'string', default: '3' } },
  allowPositionals: true,
})
const repeats = parseRepeats(values.repeats)
const chosen = names.length === 0 ? cases : names.map(findCase)
const release = findRelease()

const folder = fs.mkdtempSync(join(tmpdir(), 'lightcone-bench-'))
try {
  const projects = (release ? ['.', release] : ['.']).map(createProject)
  const rows = chosen.map((testCase) => measureRow(testCase, projects))
  showProgress('')
  const comparison = release ? ['In the release', 'This build / release', 'On the main thread'] : []
  console.log(formatTable(['Test', 'Runs', 'CPU time', ...comparison], rows))
} finally {
  fs.rmSync(folder, { recursive: true })
}

function findCase(name: string): Case {
  return (
    cases.find((testCase) => testCase.name === name) ??
    refuse(`Expected one of ${cases.map((testCase) => testCase.name).join(', ')}, got '${name}'.`)
  )
}

function createProject(checkout: string): string {
  const project = fs.mkdtempSync(join(folder, 'project-'))
  const modules = join(project, 'node_modules')
  fs.cpSync('bench/set-up', project, { recursive: true })
  // Not linked, because a program takes longer to load packages from outside its project.
  fs.cpSync('test/environments/servers/node_modules', modules, {
    recursive: true,
    filter: (path) => !path.includes('/@'),
  })
  fs.symlinkSync(resolve(checkout), join(modules, 'lightcone'))
  fs.symlinkSync(resolve(checkout, 'node_modules/vitest'), join(modules, 'vitest'))
  fs.writeFileSync(join(project, 'package.json'), '{ "type": "module" }')
  fs.writeFileSync(join(project, 'vitest.config.mjs'), vitestConfig)
  return project
}

function measureRow(testCase: Case, projects: readonly string[]): string[] {
  const times = projects.map((): number[] => [])
  const mainTimes = projects.map((): number[] => [])
  let firstWork: Sample['work'] | undefined
  for (let repeat = 1; repeat <= repeats; repeat++) {
    showProgress(`${testCase.name} ${repeat}/${repeats}`)
    for (const [index, project] of projects.entries()) {
      const { seconds, mainSeconds, work } = measure(testCase, project)
      firstWork ??= work
      assert.equal(work.hasFailed, testCase.hasBug ?? false, 'The verdict is wrong.')
      // Releases shrink a failure in different steps, but must arrive at the same run.
      if (testCase.hasBug) assert.deepEqual(work.hashes, firstWork.hashes)
      else assert.deepEqual(work, firstWork)
      times[index]!.push(seconds)
      mainTimes[index]!.push(mainSeconds)
    }
  }
  return [
    `\`${testCase.name}\``,
    formatNumber(firstWork!.runs),
    ...times.map((seconds) => `${formatNumber(median(seconds))} s`),
    ...(release ? [times, mainTimes].map(([own, released]) => formatRatio(own!, released!)) : []),
  ]
}

function measure({ file, env }: Case, project: string): Sample {
  const resultFile = join(project, 'result.json')
  execFileSync(process.execPath, ['node_modules/vitest/vitest.mjs', 'run'], {
    cwd: project,
    env: { ...process.env, ...env, TEST_FILE: file, RESULT_FILE: resultFile },
    encoding: 'utf8',
    stdio: 'pipe',
  })
  return JSON.parse(fs.readFileSync(resultFile, 'utf8'))
}
