// A user's project with the built package, in which each cell has a folder and a corpus of its own.

import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, readdirSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { type Micros, seconds } from '../../../src/simulator/kernel/time.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../front-ends/cli/built-package.ts'
import { type Cell, nameCell } from './cells.ts'
import { optionCases } from './project/option-cases.mjs'

export interface Outcome {
  /** The command's exit code; for a test, 0 or 1. */
  readonly code: number | null
  readonly text: string
  readonly failedTests?: readonly string[]
}

/** The bug is present in the first two. */
export type Stage = 'find' | 'replay' | 'fix'

interface TestFileResult {
  readonly name: string
  readonly status: string
  readonly message: string
  readonly assertionResults: readonly {
    readonly title: string
    readonly failureMessages: readonly string[]
  }[]
}

/** For each front end in vitest, a test of `subject`. */
const tests: Readonly<Record<string, string>> = {
  toUphold: `it('holds', () => expect(subject).toUphold({ seeds, ...options }))`,
  // Most profiles would shrink the same bug again.
  testSuite: `let hasFailed = false
beforeEach(({ skip, onTestFailed }) => {
  skip(hasFailed)
  onTestFailed(() => void (hasFailed = true))
})
testSuite(subject, { seeds, ...options })`,
  check: `it('holds', () => check(subject, { runs: seeds, seed: 1, ...options }))`,
  simulated: `it('holds', () => {
  if (cell.suite) return simulated(subject, () => {})
  const { nodes, faults, healAt, holds, until } = subject
  return simulated({ seeds, faults, healAt, holds, until, ...options }, (sim) => {
    if (subject.body) return subject.body(sim)
    for (const name in nodes) sim.node(name, nodes[name])
    return sim.sleep(until - 1)
  })
})`,
  checkConformance: `it('holds', () => checkLibrary(cell, options))`,
}

export function isCommand({ frontEnd }: Cell): boolean {
  return !(frontEnd in tests)
}

export function isInline({ frontEnd }: Cell): boolean {
  return frontEnd === 'simulated' || frontEnd === 'checkConformance'
}

function getSeeds({ suite, optionCase }: Cell): number {
  return optionCases[suite]?.[optionCase]?.[2] ?? 4
}

function getFolder(cell: Cell): string {
  return `cells/${nameCell(cell).replace(/\W+/g, '-')}`
}

function getCorpus(cell: Cell): string {
  return `${getFolder(cell)}/corpus`
}

function createSubjectFile(cell: Cell, hasBug: boolean): string {
  const [file, expression] =
    cell.frontEnd === 'checkConformance'
      ? ['library', 'null']
      : cell.suite !== undefined
        ? ['suites', 'fixture.createSuite(cell)']
        : ['tickets', `${isInline(cell) ? '' : 'scenario'}(await fixture.createTickets(cell))`]
  return `import { scenario } from 'lightcone'
import * as fixture from '../../${file}.mjs'
export const cell = ${JSON.stringify({ ...cell, hasBug })}
export default ${expression}`
}

function createTestFile(cell: Cell, budget: Micros | undefined): string {
  const imports = isInline(cell)
    ? "import { simulated } from 'lightcone/inline'\nimport { checkLibrary } from '../../library.mjs'"
    : "import { check } from 'lightcone/fast-check'\nimport { testSuite } from 'lightcone/vitest'"
  return `${imports}
import { beforeEach, expect, it } from 'vitest'
import subject, { cell } from './subject.mjs'
const seeds = ${getSeeds(cell)}
const options = ${JSON.stringify({ corpus: getCorpus(cell), save: true, budget })}
${tests[cell.frontEnd]}`
}

/** Limits shrinking where it is slow, or has been done. Other failures are shrunk in full. */
function getBudget({ suite, kind }: Cell, stage: Stage): Micros | undefined {
  if (stage === 'replay') return 0
  return suite !== undefined && (kind === 'external' || kind === 'programs')
    ? seconds(1)
    : undefined
}

export class UserProject {
  private readonly command = new BuiltCommand()

  constructor() {
    const { command } = this
    cpSync('test/product/combinations/project', command.folder, { recursive: true })
    command.link('node_modules/lightcone', builtPackage())
    for (const name of ['vitest', 'fast-check'])
      command.link(`node_modules/${name}`, `node_modules/${name}`)
    command.write('package.json', '{ "type": "module" }')
  }

  /** Runs each cell's front end on the bug or on its fix. All tests share one start of vitest. */
  async run(cells: readonly Cell[], stage: Stage): Promise<Map<Cell, Outcome>> {
    for (const cell of cells)
      this.command.write(`${getFolder(cell)}/subject.mjs`, createSubjectFile(cell, stage !== 'fix'))
    const outcomes = this.runTests(
      cells.filter((cell) => !isCommand(cell)),
      stage,
    )
    for (const cell of cells)
      if (!outcomes.has(cell))
        outcomes.set(cell, await this.runCommand(cell, getBudget(cell, stage)))
    return outcomes
  }

  listSavedFailures(cell: Cell): string[] {
    const corpus = join(this.command.folder, getCorpus(cell))
    if (!existsSync(corpus)) return []
    return readdirSync(corpus, { recursive: true, encoding: 'utf8' })
      .filter((path) => path.endsWith('.json'))
      .map((path) => `${getCorpus(cell)}/${path}`)
  }

  /** Replays a saved failure on the command line, whichever front end has saved it. */
  replay(path: string): Promise<Outcome> {
    return this.lightcone('replay', path, '--expect-pass')
  }

  remove(): void {
    this.command.remove()
  }

  private async runCommand(cell: Cell, budget: Micros | undefined): Promise<Outcome> {
    const file = `${getFolder(cell)}/subject.mjs`
    const corpus = ['--corpus', getCorpus(cell)]
    const limit = budget === undefined ? [] : ['--budget', `${budget / 1_000}ms`]
    const explain = (...args: string[]) => this.lightcone('explain', ...args, ...corpus, ...limit)
    const run = ['run', file, '--seeds', `${getSeeds(cell)}`, '--jobs', '1']
    if (cell.frontEnd === 'run') return this.lightcone(...run, ...corpus)
    if (cell.frontEnd === 'verify') {
      const outcome = await this.lightcone('verify', file, '--jobs', '1', ...limit)
      const token = /(?<=lightcone replay )\S+/.exec(outcome.text)?.[0]
      if (token !== undefined) await explain(token)
      return outcome
    }
    const [saved] = this.listSavedFailures(cell)
    if (saved !== undefined) return explain(saved)
    const { text } = await this.lightcone(...run, '--no-corpus', '--json')
    const seed = /"seed":"?([\w ]+)/.exec(text)?.[1] ?? '1'
    return explain(file, '--seed', seed)
  }

  private async lightcone(...args: string[]): Promise<Outcome> {
    const { code, out, err } = await this.command.run(args)
    return { code, text: out + err }
  }

  private runTests(cells: readonly Cell[], stage: Stage): Map<Cell, Outcome> {
    if (cells.length === 0) return new Map()
    const { command } = this
    const getFile = (cell: Cell) => `${getFolder(cell)}/cell.test.mjs`
    for (const cell of cells)
      command.write(getFile(cell), createTestFile(cell, getBudget(cell, stage)))
    const test = { include: cells.map(getFile), isolate: false, maxWorkers: 1, testTimeout: 0 }
    command.write('vitest.config.mjs', `export default ${JSON.stringify({ test })}`)
    const vitest = resolve('node_modules/vitest/vitest.mjs')
    const { stdout, stderr } = spawnSync(
      process.execPath,
      [vitest, 'run', '--reporter=json', '--outputFile=results.json'],
      { cwd: command.folder, encoding: 'utf8', maxBuffer: Infinity },
    )
    const results: TestFileResult[] = JSON.parse(`${command.read('results.json')}`).testResults
    return new Map(
      cells.map((cell) => {
        const result = results.find(({ name }) => name.endsWith(getFile(cell)))
        if (result === undefined) return [cell, { code: null, text: stdout + stderr }]
        const failed = result.assertionResults.filter(({ failureMessages }) => failureMessages[0])
        const text = [result.message, ...failed.flatMap((it) => it.failureMessages)].join('\n')
        const code = result.status === 'passed' ? 0 : 1
        return [cell, { code, text, failedTests: failed.map(({ title }) => title) }]
      }),
    )
  }
}
