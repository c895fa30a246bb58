import { execFileSync, spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'

const script = `
  set -euo pipefail
  source '${resolve('.ci/stages.sh')}'
  prepare() { echo 'ran prepare'; }
  good() {
    step echo 'ran good'
    echo '{ "numPassedTests": 3, "numFailedTests": 0, "testResults": [] }' >"$reports/1.json"
  }
  bad() { step false; step echo 'ran bad'; }
  silent() {
    local test='{ "status": "failed", "fullName": "adds", "failureMessages": ["1 is not 2"] }'
    echo '{ "numPassedTests": 0, "numFailedTests": 1, "testResults": [
      { "name": "sum.test.ts", "assertionResults": ['"$test"'] }] }' >"$reports/1.json"
  }
  hook() {
    echo '{ "numPassedTests": 1, "numFailedTests": 0, "testResults": [
      { "status": "failed", "assertionResults": [{ "status": "passed" }] }] }' >"$reports/1.json"
  }
  interrupted() { kill -INT $$; }
  editing() { step echo 'ran editing'; step touch edited; }
  run_stages "$@"`

describe('the stages of .ci/run', { tags: ['posix', 'slow'] }, () => {
  let folder: string

  function run(stages: string[], env = {}) {
    const { status, stdout } = spawnSync('bash', ['-c', script, 'run', ...stages], {
      cwd: folder,
      env: { ...process.env, CI: '', ...env },
      encoding: 'utf8',
    })
    const ran = stdout.match(/(?<=^ran )\w+/gm) ?? []
    return { status, ran, summary: stdout.trimEnd().split('\n\n').at(-1)!.split('\n') }
  }

  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'lightcone-stages-'))
    writeFileSync(join(folder, 'source'), 'first')
    const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com']
    for (const command of [['init'], ['add', '.'], [...author, 'commit', '--message=Start']])
      execFileSync('git', command, { cwd: folder, stdio: 'ignore' })
    return () => rmSync(folder, { recursive: true })
  })

  it('go on after a failure, and end with a line for each', () => {
    expect(run(['bad', 'good'])).toEqual({
      status: 1,
      ran: ['prepare', 'bad', 'good'],
      summary: [
        expect.stringMatching(/^bad: FAILED .* 'false'/),
        expect.stringMatching(/^good: passed/),
        '3 passed, 0 failed',
      ],
    })
  })

  it('fail if a report has a failed test, whatever the exit codes, and name it', () => {
    const { status, summary } = run(['silent'])
    expect([status, summary[1]]).toEqual([1, '  sum.test.ts > adds: 1 is not 2'])
  })

  it('count a file that fails after its tests have passed', () => {
    const { status, summary } = run(['hook'])
    expect([status, summary.at(-1)]).toEqual([1, '1 passed, 1 failed'])
  })

  it('are listed as unfinished after an interruption', () => {
    const { status, summary } = run(['interrupted', 'good'])
    expect([status, ...summary.filter((line) => line.includes(':'))]).toEqual([
      130,
      'interrupted: NOT FINISHED',
      'good: NOT FINISHED',
    ])
  })

  it('are skipped once they have passed, and only then', () => {
    run(['bad', 'good'])
    expect(run(['bad', 'good']).ran).toEqual(['prepare', 'bad'])
    expect(run(['good'])).toEqual({
      status: 0,
      ran: [],
      summary: [expect.stringMatching(/^good: skipped/), '3 passed, 0 failed'],
    })
  })

  function fakeNodeVersion() {
    const bin = join(folder, '.git/bin')
    const node = `#!/bin/sh\n[ "$1" = --version ] && echo v99 || exec '${process.execPath}' "$@"`
    mkdirSync(bin)
    writeFileSync(join(bin, 'node'), node, { mode: 0o755 })
    return { PATH: `${bin}:${process.env.PATH}` }
  }

  it.each([
    ['after an edit', () => writeFileSync(join(folder, 'source'), 'other')],
    ['with a new file', () => writeFileSync(join(folder, 'new'), '')],
    ['without a file', () => rmSync(join(folder, 'source'))],
    ['outside a repository', () => rmSync(join(folder, '.git'), { recursive: true })],
    ['on another version of Node', fakeNodeVersion],
    ['with another seed', () => ({ LIGHTCONE_TEST_SEED: '-7' })],
    ['under CI', () => ({ CI: 'true' })],
  ])('are repeated %s', (_, change) => {
    run(['good'])
    expect(run(['good'], change())).toMatchObject({ status: 0, ran: ['prepare', 'good'] })
  })

  it('are repeated if a file changed while they ran', () => {
    run(['editing'])
    rmSync(join(folder, 'edited'))
    expect(run(['editing']).ran).toContain('editing')
  })
})
