// Runs the `.mjs` files in `jobs` under vitest, with the built package.

import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, readdirSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { BuiltCommand } from '../cli/built-command.ts'
import { builtPackage } from '../cli/built-package.ts'

const config = `export default { test: {
  include: [process.env.FILE],
  setupFiles: ['./processes.mjs', 'lightcone/hermetic'],
  globalSetup: './global-setup.mjs',
  server: { deps: { external: [/dist/] } },
  reporters: ['default', ['json', { outputFile: 'log/report.json' }]],
  testTimeout: 600_000,
  maxWorkers: 1,
} }`

const globalSetup = `import { appendFileSync } from 'node:fs'
export default ({ provide }) => {
  appendFileSync('log/events', process.pid + ' global setup\\n')
  provide('greeting', 'hello')
}`

interface TestResult {
  readonly fullName: string
  readonly failureMessages: readonly string[]
}

class Project extends BuiltCommand {
  start(file: string, jobs: number, ...flags: string[]) {
    for (const name of readdirSync(this.folder))
      rmSync(join(this.folder, name), { recursive: true })
    cpSync('test/front-ends/simulated/jobs', this.folder, { recursive: true })
    this.link('node_modules/lightcone', builtPackage())
    for (const name of ['vitest', 'fast-check', '@vitest/coverage-v8'])
      this.link(`node_modules/${name}`, `node_modules/${name}`)
    this.write('vitest.config.mjs', config)
    this.write('global-setup.mjs', globalSetup)
    this.write('__snapshots__/snapshots.mjs.snap', 'exports[`obsolete 1`] = `1`;\n')
    this.write('log/events', '')
    const args = [resolve('node_modules/vitest/vitest.mjs'), 'run', '--update', ...flags]
    const env = { ...process.env, FILE: file, LIGHTCONE_JOBS: `${jobs}`, NO_COLOR: '1' }
    return spawn(process.execPath, args, { cwd: this.folder, env, detached: true })
  }

  async runFile(file: string, jobs: number, ...flags: string[]) {
    const child = this.start(file, jobs, ...flags)
    const [out, err] = await Promise.all([text(child.stdout), text(child.stderr)])
    const [report] = JSON.parse(String(this.read('log/report.json'))).testResults
    expect(report.message).toBe('')
    const results: TestResult[] = report.assertionResults
    const failures = results.flatMap(({ fullName, failureMessages }) =>
      failureMessages.map((message) => [fullName, message.split('\n    at ')[0]!] as const),
    )
    return {
      out,
      err,
      failures: Object.fromEntries(failures),
      log: this.log,
      files: this.readData(),
    }
  }

  get log(): string {
    return String(this.read('log/events'))
  }

  /** A process that nobody has reaped counts as ended. */
  listLivingJobs(): string[] {
    const ids = this.log.match(/^\d+(?= job)/gm)!.join(',')
    const { stdout } = spawnSync('ps', ['-o', 'stat=,pid=', '-p', ids], { encoding: 'utf8' })
    return stdout.split('\n').filter((line) => /^[^Z]/.test(line))
  }

  /** Reads the results, snapshots and saved failures. */
  private readData(): Record<string, string> {
    const paths = readdirSync(this.folder).flatMap((name) =>
      name.startsWith('__')
        ? readdirSync(join(this.folder, name), { recursive: true }).map((path) => `${name}/${path}`)
        : name,
    )
    const data = paths.filter((path) => /\.(json|snap)$/.test(path))
    return Object.fromEntries(data.map((path) => [path, String(this.read(path))]))
  }
}

type Outcome = Awaited<ReturnType<Project['runFile']>>

describe('the option jobs', { tags: ['slow', 'posix'] }, () => {
  let project: Project
  beforeAll(() => {
    project = new Project()
  })
  afterAll(() => project.remove())

  describe('with three processes', () => {
    let one: Outcome
    let three: Outcome
    beforeAll(async () => {
      one = await project.runFile('results.mjs', 1)
      three = await project.runFile('results.mjs', 50)
    })

    it.each(['service', 'accepted', 'generated', 'store', 'fake', 'guided', 'expected', 'soft'])(
      'shares the runs: %s',
      (name) => {
        const countLocalRuns = ({ log }: Outcome) => Number(log.match(`${name} took (\\d+)`)![1])
        expect(countLocalRuns(three)).toBeLessThan(countLocalRuns(one))
      },
    )

    it('gives the same runs, snapshots, report and saved failure', () => {
      expect(three.log).toContain('job: joined failing')
      expect(Object.keys(one.failures)).toEqual(['failing', 'soft'])
      expect(Object.keys(one.files).join()).toContain('__failures__')
      expect(three.failures).toEqual(one.failures)
      expect(three.files).toEqual(one.files)
    })

    it('prints the same coverage and diagnostics', () => {
      const listLines = ({ out, err }: Outcome) =>
        (out + err).match(/^(Warning|Note|Accepted|loaded|Passed|Not |Off by).*/gm)
      expect(listLines(one)?.join()).toMatch(/HELLO.*faults at \d+ calls.*console.assert/)
      expect(listLines(three)).toEqual(listLines(one))
    })

    it('runs no other test, later code, clean-up or global setup in a job', () => {
      expect(three.log).not.toMatch(/job: (?!loaded|joined)/)
      expect(three.log.match(/global setup/g)).toHaveLength(1)
    })

    it('starts one process for each core, each with its own pool id, and ends them', () => {
      expect(one.log).not.toContain('job:')
      expect(new Set(three.log.match(/(?<=loaded as )\d+/g))).toEqual(new Set(['1', '4', '7']))
      expect(project.listLivingJobs()).toEqual([])
    })
  })

  describe('after an accident', () => {
    let outcome: Outcome
    beforeAll(async () => {
      outcome = await project.runFile('accidents.mjs', 2, '--pool=threads')
    })

    it('fails only if processes disagree on a run', () => {
      expect(outcome.failures).toEqual({
        'another first run': expect.stringMatching(/Seed 1 gave two different runs.*option jobs/s),
        'other runs after the first': expect.stringContaining('two different runs'),
        'a failure only in the job': expect.stringMatching(/two different runs.*only here/s),
        'state that changes the first run': expect.stringContaining('Seed 1 gave two different'),
      })
    })

    it.each([
      ['SIGKILL', 'it ended with SIGKILL'],
      ['SIGSTOP', 'it did not respond'],
      ['hook > that fails', 'the port is taken'],
      ['hook that > simulates', 'simulated() is also called outside the test'],
      ['unstable title', 'the file declared other tests'],
    ])('says why it lost a job: %s', (title, reason) => {
      expect(outcome.err).toContain(`'${title}' goes on without a further process: ${reason}`)
    })

    it.each(['first call', 'fast-check', 'expect.assertions'])(
      'names the limit once: %s',
      (limit) => {
        expect(outcome.err.match(new RegExp(`using one process.*${limit}`, 'g'))).toHaveLength(1)
      },
    )

    it('runs nothing else in a job, and leaves none', () => {
      expect(outcome.log).not.toMatch(/job: (?!loaded|joined)/)
      expect(project.listLivingJobs()).toEqual([])
    })
  })

  it('lets no job update the snapshots', async () => {
    const { failures, log } = await project.runFile('snapshots.mjs', 2)
    expect(log).toContain('job: skipped the suite')
    expect(failures).toEqual({})
  })

  it('uses one process while code coverage is measured', async () => {
    const { err } = await project.runFile('accidents.mjs', 2, '--coverage', '-t', 'second call')
    expect(err).toContain('does not apply while code coverage is measured')
  })

  it.each<[string, (pid: number) => unknown]>([
    ['a timeout', () => project.write('log/timeout', '')],
    ['Ctrl-C', (pid) => process.kill(-pid, 'SIGINT')],
    ['a kill of vitest', (pid) => process.kill(pid, 'SIGKILL')],
    ['a kill of all its workers', (pid) => process.kill(-pid, 'SIGKILL')],
  ])('ends a blocked job and its server after %s', async (_, interrupt) => {
    const child = project.start('endless.mjs', 2)
    const exit = once(child, 'exit')
    onTestFinished(async () => {
      spawnSync('kill', ['-s', 'KILL', '--', `-${child.pid}`])
      await exit
    })
    await expect.poll(() => project.log).toContain('job: joined')
    expect(project.listLivingJobs()).toHaveLength(2)
    interrupt(child.pid!)
    await expect.poll(() => project.listLivingJobs()).toEqual([])
  })

  it('uses one process under another runner, and says so once', () => {
    const source = `import { test } from 'node:test'
      import { simulated } from './dist/entries/inline.js'
      for (const name of 'ab') test(name, () => simulated({ seeds: 2, jobs: 2 }, () => {}))`
    const args = ['--input-type=module', '--eval', source]
    const { status, stderr } = spawnSync(process.execPath, args, { cwd: builtPackage() })
    expect(String(stderr).match(/needs vitest/g)).toHaveLength(1)
    expect(status).toBe(0)
  })
})
