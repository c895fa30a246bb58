// Runs inline tests under Jest, node:test and mocha. Needs a registry, PostgreSQL and Redis.

import { spawnSync } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, inject, it, onTestFinished } from 'vitest'
import { declareReplayTable } from '../../front-ends/testing/replay-table.ts'
import { runSlowTest, slowWork } from '../../front-ends/testing/slow-event.ts'
import {
  awkwardNames,
  findReplayCommand,
  formatFailingTest,
  listPlantedErrors,
  paste,
} from '../../platform/corpus/pasted-commands.ts'
import { Consumer } from './consumer.ts'

const manual = readFileSync('docs/test-runners.md', 'utf8')
const [preset, jestExample, environment, nodeExample] = manual.match(/(?<=```js(on)?\n)[^`]+/g)!

let consumer: Consumer

function install(...packages: string[]): () => void {
  consumer = new Consumer({ type: 'commonjs' })
  consumer.run('npm', 'install', '--ignore-scripts', inject('tarball'), ...packages)
  return () => consumer.remove()
}

const getPackages = () => join(consumer.folder, 'node_modules')

/** Returns all output of Node.js. */
function runNode(status: number, ...args: string[]): string {
  const result = spawnSync('node', args, { cwd: consumer.folder, encoding: 'utf8' })
  const output = result.stdout + result.stderr
  expect(result.status, output).toBe(status)
  return output
}

describe.each([
  ['29', '4'],
  ['30', '5.11'],
])('Jest %s beside ioredis %s', (version, ioredis) => {
  const jest = 'node_modules/jest/bin/jest.js'
  const modules = ['--experimental-vm-modules', jest, '--testRegex=module.spec.mjs']

  beforeAll(() => {
    const tools = [`jest@${version}`, `@types/jest@${version}`, 'ts-jest@29', 'typescript@5']
    const remove = install(
      ...tools,
      `ioredis@${ioredis}`,
      'pg@8',
      'nanoid@3',
      'uuid@11',
      'fast-check',
    )
    consumer.copy('test/environments/installed/jest', '.')
    consumer.write('example.spec.js', jestExample!)
    return remove
  })

  describe('a log', { tags: 'posix' }, () => declareReplayTable('jest', getPackages))

  it.each(['--runInBand', '--maxWorkers=2'])('runs CommonJS with %s', (workers) => {
    const output = runNode(0, jest, '--preset=lightcone', workers, 'commonjs', 'example')
    expect(output).toMatch(/Suites: .*2 passed/)
  })

  it('prints commands that repeat their own failure', { tags: 'posix' }, () => {
    const header = "const { simulated } = require('lightcone/inline')\n"
    const cwd = join(consumer.folder, 'names')
    onTestFinished(() => rmSync(cwd, { recursive: true }))
    consumer.write('names/package.json', JSON.stringify({ jest: { preset: 'lightcone' } }))
    for (const [path, name] of awkwardNames)
      consumer.write(`names/${path}.test.js`, header + formatFailingTest(path, name))
    const reports = paste('npx jest', cwd).split(/^FAIL /m)
    for (const [path] of awkwardNames) {
      const report = reports.find((it) => it.replace('./', '').startsWith(`${path}.test.js`))!
      expect(listPlantedErrors(paste(findReplayCommand(report), cwd))).toEqual([path])
    }
  })

  it('replays a failure in the region in which it was found', { tags: 'posix' }, () => {
    const cwd = join(consumer.folder, 'region')
    onTestFinished(() => rmSync(cwd, { recursive: true }))
    consumer.write('region/package.json', JSON.stringify({ jest: { preset: 'lightcone' } }))
    consumer.write(
      'region/day.test.js',
      `const { simulated } = require('lightcone/inline')
      const loadedHour = process.env.AT_LOAD && new Date(1970, 0, 1, 9).getUTCHours()
      test('bills', () => simulated({ seeds: 1 }, async () =>
        expect((loadedHour || 0) + new Date(0).getHours() + (1.5).toLocaleString()).not.toBe('91,5')))`,
    )
    paste('npx jest', cwd, { TZ: 'Asia/Tokyo', LC_ALL: 'de_DE.UTF-8' })
    expect(paste('npx jest', cwd, { TZ: 'UTC', LC_ALL: 'en_US.UTF-8' })).toContain('still fails')
    expect(paste('npx jest', cwd, { TZ: 'UTC', LC_ALL: 'en_US.UTF-8', AT_LOAD: '1' })).toMatch(
      /day.test.js read .* undecided.*TZ=Asia\/Tokyo LC_ALL=de_DE.UTF-8 .*npx jest/s,
    )
  })

  it('lets the event loop turn, without causing a timeout', () => {
    expect(runNode(0, jest, '--preset=lightcone', 'event-loop')).toContain('2 passed')
  })

  it("keeps the node in the callbacks of the sandbox's built-ins", () => {
    expect(runNode(0, jest, '--preset=lightcone', 'unhooked')).toContain('2 passed')
  })

  it('empties the pools of nanoid and uuid in the sandbox', () => {
    expect(runNode(0, jest, '--preset=lightcone', 'random-ids')).toContain('3 passed')
  })

  it('finds the checks that a catch hides, and those without a matcher', () => {
    expect(runNode(0, jest, '--preset=lightcone', 'hidden')).toMatch(/Tests: .*\d+ passed/)
  })

  it('fails a test that does not await its simulation', () => {
    const output = runNode(1, jest, '--preset=lightcone', 'unawaited')
    expect(output).toMatch(/The test ended before simulated.*1 failed, 1 passed/s)
  })

  it('runs ES modules, with databases', () => {
    expect(runNode(0, ...modules, '--preset=lightcone')).toContain('1 passed')
  })

  it.each(['commonjs', 'nodenext'])('runs ts-jest with the module setting %s', (module) => {
    const imports = "import { ms } from 'lightcone'\nimport { simulated } from 'lightcone/inline'"
    const compilerOptions = { module, target: 'es2022', strict: true, skipLibCheck: true }
    consumer.write('tsconfig.json', JSON.stringify({ compilerOptions }))
    consumer.write(
      'typed.spec.ts',
      `${imports}\ntest('sleeps', () => simulated({}, (sim) => sim.sleep(ms(9_000))))`,
    )
    expect(runNode(0, jest, '--config', environment!.trim(), 'typed')).toContain('1 passed')
  })

  it('shrinks, saves and replays failures', () => {
    const runTests = () => runNode(1, jest, '--preset=lightcone', 'failing')
    const first = runTests()
    expect(first).toMatch(/20 operations.* to .*1 operation/)
    for (const check of ['expect', 'assert'])
      expect(first).toContain(`jest --runTestsByPath failing.spec.js -t "fails with ${check}"`)
    const [saved] = first.match(/(?<=commit )\S+\.json/)!
    expect(runNode(64, 'node_modules/.bin/lightcone', 'replay', saved)).toContain(
      'jest --runTestsByPath failing.spec.js',
    )
    expect(runTests()).toMatch(/fails-with-expect.* still fails.*fails-with-assert.* still fails/s)
  })

  it('names the failures of a renamed test, and refuses a replay that no test takes', () => {
    const write = (title: string, check: string) =>
      consumer.write(
        'renamed.spec.js',
        `const { simulated } = require('lightcone/inline')
test('${title}', () => simulated({}, async () => expect(1).${check}))`,
      )
    const args = [jest, '--preset=lightcone', 'renamed']
    write('old', 'toBe(2)')
    const [token] = runNode(1, ...args).match(/lc1_\S+/)!
    write('new', 'toBe(1)')
    expect(runNode(0, ...args)).toContain('[orphaned-failure:')
    consumer.write('replay.env', `LIGHTCONE_REPLAY=${token}`)
    expect(runNode(1, '--env-file=replay.env', ...args, '-t', 'old')).toContain('No test took')
  })

  it.each([
    ['by default', JSON.parse(preset)],
    [
      'under the setup file',
      {
        projects: [
          {
            testMatch: ['**/*.sim.test.js'],
            preset: 'lightcone',
            setupFiles: ['lightcone/hermetic'],
          },
          { testRegex: '(real|both).test.js', preset: 'lightcone' },
        ],
      },
    ],
  ])('ends the hermetic mode with its file %s, in one process', (_, settings) => {
    for (const name of ['batch.sim.test.js', 'real.test.js', 'both.test.js'])
      consumer.copy(`test/environments/installed/jest/mixed/${name}`, `mixed/second-${name}`)
    const config = JSON.stringify({ ...settings, globalSetup: './mixed/server.cjs' })
    expect(runNode(0, jest, '--config', config, '--runInBand', 'mixed')).toMatch(
      /Suites: .*6 passed/,
    )
  })

  it("lets a node load a module, which writes Jest's cache but no file of its own", () => {
    const args = [jest, '--preset=lightcone', '--cacheDirectory=cold-cache', 'loading']
    expect(runNode(0, ...args)).toContain('4 passed')
  })

  it('runs databases under the setup file', () => {
    const options = ['--preset=lightcone', '--setupFiles=lightcone/hermetic']
    expect(runNode(0, ...modules, ...options)).toContain('1 passed')
  })

  it('passes a slow event under the setup file, with a notice', async () => {
    consumer.write(
      'slow.spec.js',
      `const { simulated } = require('lightcone/inline')
test('slow', () => simulated({ seed: 7 }, async () => { ${slowWork} }), 600_000)`,
    )
    const args = [jest, 'slow.spec', '--preset=lightcone', '--setupFiles=lightcone/hermetic']
    const { code, output } = await runSlowTest(consumer.folder, args)
    expect(code, output).toBe(0)
    expect(output).toContain('It is at slow.spec.js:2')
  })

  it('frees the memory of each test file', () => {
    const source = `const rows = Array(2e6).fill(0.5)
      test('has 16 MB', () => expect(rows).toHaveLength(2e6))`
    for (let index = 0; index < 20; index++) consumer.write(`large-${index}.spec.js`, source)
    const options = ['--preset=lightcone', '--runInBand', 'large-']
    expect(runNode(0, '--max-old-space-size=200', jest, ...options)).toContain('20 passed')
  })

  it('names the preset if it is missing', () => {
    expect(runNode(1, jest, 'example')).toContain("preset: 'lightcone'")
    expect(runNode(1, ...modules)).toContain("preset: 'lightcone'")
  })
})

describe('other runners', () => {
  beforeAll(() => install('mocha', 'fast-check'))

  describe('mocha', { tags: 'posix' }, () => declareReplayTable('mocha', getPackages))

  it('let the event loop turn, without a new timeout', () => {
    const file = 'event-loop.spec.js'
    consumer.write(file, readFileSync(`test/environments/installed/jest/${file}`, 'utf8'))
    expect(runNode(0, '--test', file)).toContain('pass 2')
    const mocha = ['node_modules/mocha/bin/mocha.js', '--timeout', '60000']
    expect(runNode(1, ...mocha, file)).toMatch(/2 passing.*1 failing.*times out/s)
  })

  it("keep mocha's process hermetic after one file's inline test, unless the command opts out", () => {
    const imports = "const { allowRealServers, simulated } = require('lightcone/inline')"
    const inlineTest = "it('simulates', () => simulated({ seeds: 1 }, () => {}))"
    consumer.write('first.cjs', `${imports}\n${inlineTest}`)
    consumer.write(
      'second.cjs',
      `${imports}
allowRealServers()
${inlineTest}
it('connects', (done) => {
  const net = require('node:net')
  const server = net.createServer((socket) => socket.end()).unref().listen(0, '127.0.0.1', () =>
    net.connect(server.address().port, '127.0.0.1', done).on('error', done).resume())
})`,
    )
    consumer.write('real.env', 'LIGHTCONE_REAL_SERVERS=1')
    const mocha = ['node_modules/mocha/bin/mocha.js', '--timeout', '60000']
    runNode(0, ...mocha, 'second.cjs')
    expect(runNode(1, ...mocha, 'first.cjs', 'second.cjs')).toMatch(
      /2 passing.*1 failing.*LIGHTCONE_REAL_SERVERS=1/s,
    )
    runNode(0, '--env-file=real.env', ...mocha, 'first.cjs', 'second.cjs')
    runNode(1, ...mocha, '--require', 'lightcone/hermetic', 'second.cjs')
  })

  it.each([
    ['node', '--test'],
    ['mocha', 'node_modules/mocha/bin/mocha.js --timeout 60000'],
  ])('%s saves a failure, replays it, and passes once it is fixed', (runner, command) => {
    const file = `${runner}.test.mjs`
    const source = runner === 'node' ? nodeExample! : nodeExample!.replace(/import \{ it.*/, '')
    const args = [...command.split(' '), file]
    consumer.write(file, source.replace('=> message', '=> -message'))
    expect(runNode(1, ...args)).toContain('Keep:   commit')
    expect(runNode(1, ...args)).toContain('still fails')
    consumer.write(file, source)
    runNode(0, ...args)
  })
})

describe('loaders with a cache', () => {
  beforeAll(() => install('tsx', 'jiti', '@babel/core@7', '@babel/register@7'))

  it.each([
    ['tsx', ['--import', 'tsx'], ''],
    ['jiti', [], "load = require('jiti').createJiti(__filename)"],
    ['Babel', [], "require('@babel/register')({ extensions: ['.ts'] })"],
    ["Node's compile cache", [], "require('node:module').enableCompileCache('compile-cache')"],
  ])('%s loads a module in a node, which cannot write a file', (name, flags, register) => {
    const extension = name.startsWith('Node') ? 'cjs' : 'ts'
    // No cache has seen these texts.
    const comment = `// ${consumer.folder} ${name}`
    consumer.write(`reads.${extension}`, `${comment}\nexports.value = 1`)
    consumer.write(
      `writes.${extension}`,
      `${comment}\nrequire('fs').writeFileSync('users.json', '')`,
    )
    consumer.write('users.json', 'ann')
    consumer.write(
      'loads.cjs',
      `const assert = require('node:assert')
const { simulated } = require('lightcone/inline')
let load = require
${register}
simulated({ seeds: 2 }, () => assert.equal(load('./reads.${extension}').value, 1)).then(() =>
  assert.rejects(simulated({ seeds: 2 }, () => load('./writes.${extension}')), /real file at writes/))`,
    )
    runNode(0, ...flags, 'loads.cjs')
    expect(readFileSync(`${consumer.folder}/users.json`, 'utf8')).toBe('ann')
  })
})
