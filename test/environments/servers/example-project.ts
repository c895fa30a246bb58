import { type SpawnSyncReturns, spawnSync } from 'node:child_process'
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join, resolve } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import type { JsonTestResult } from 'vitest/reporters'
import type { Example } from '../../product/docs/examples.ts'
import { expectExcerpt } from '../../product/docs/excerpt.ts'

const recipePackages = [
  'pg',
  'ioredis',
  'ws',
  '@types',
  '@aws-sdk',
  '@grpc',
  'aws-sdk-client-mock',
  'hashring',
]

/** A reader's project, with the built package. It is removed when the current test ends. */
export class ExampleProject {
  private readonly root = realpathSync(mkdtempSync(join(tmpdir(), 'lightcone-examples-')))

  /** @param packages the folders of further packages to install, by name */
  constructor(packages: Record<string, string> = {}) {
    onTestFinished(() => rmSync(this.root, { recursive: true }))
    const link = (name: string, target: string) =>
      symlinkSync(resolve(target), join(this.root, 'node_modules', name))
    mkdirSync(join(this.root, 'node_modules/lightcone'), { recursive: true })
    // A copy, because vitest would transform a package whose real path is outside node_modules.
    for (const name of ['package.json', 'dist'])
      cpSync(name, join(this.root, 'node_modules/lightcone', name), { recursive: true })
    link('lightcone/node_modules', 'node_modules')
    for (const name of ['vitest', 'fast-check']) link(name, `node_modules/${name}`)
    for (const name of recipePackages) link(name, `test/environments/servers/node_modules/${name}`)
    for (const [name, folder] of Object.entries(packages)) link(name, folder)
    this.write('.', { 'package.json': '{ "type": "module" }' })
  }

  write(folder: string, files: Example['files']): void {
    mkdirSync(join(this.root, folder), { recursive: true })
    for (const [name, text] of Object.entries(files))
      writeFileSync(join(this.root, folder, name), text)
  }

  /** Runs a script of this repository's `node_modules` in the project. */
  run(script: string, ...args: string[]): SpawnSyncReturns<string> {
    return spawnSync(process.execPath, [resolve('node_modules', script), ...args], {
      cwd: this.root,
      env: { ...process.env, NO_COLOR: '1' },
      encoding: 'utf8',
    })
  }

  /** Runs examples, each in its folder, and expects the results that their pages show. */
  check(examples: ReadonlyMap<string, Example>): void {
    for (const [folder, { files }] of examples) this.write(folder, files)
    const report = join(this.root, 'report.json')
    rmSync(report, { force: true })
    const { stdout } = this.run(
      'vitest/vitest.mjs',
      'run',
      // One process for all files, since loading the package costs more than most of these tests.
      ...['--no-isolate', '--maxWorkers=1'],
      ...['--reporter=default', '--reporter=json', `--outputFile=${report}`],
    )
    const results: JsonTestResult[] = JSON.parse(readFileSync(report, 'utf8')).testResults
    for (const [folder, { failure, output }] of examples) {
      const { message, assertionResults: tests } = results.find(
        ({ name }) => dirname(name) === join(this.root, folder),
      )!
      const errors = [message, ...tests.flatMap((test) => test.failureMessages)].join('\n')
      const statuses = tests.map(({ status }) => status).sort()
      // A planted bug fails exactly one of its example's tests.
      const others = statuses.slice(1).fill('passed')
      expect
        .soft(statuses, `${folder}: ${errors}`)
        .toEqual([failure === undefined ? 'passed' : 'failed', ...others])
      if (failure !== undefined) expectSample(errors, failure, folder)
      if (output !== undefined) expectSample(stdout, output, folder)
    }
  }
}

/** Reports a mismatch softly, so that one run lists every stale sample. */
function expectSample(actual: string, shown: string, folder: string): void {
  expect.soft(() => expectExcerpt(actual, shown), `${folder}: ${actual}`).not.toThrow()
}
