import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { simulate } from 'lightcone'
import { minVersion } from 'semver'
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest'
import { extractFiles, readManual } from '../../product/docs/pages.ts'
import { scenarioPaths } from '../../scenarios/scenario-paths.ts'
import { Consumer, lowestNodeVersion, readGuideLock, watchModeCases } from './consumer.ts'

// Tests that need a real npm install. They take minutes and need a registry, so they run with
// `npm run test:installed`, not `npm test`.

const manifest = JSON.parse(readFileSync('package.json', 'utf8'))
const { lock, tests, fixed } = readGuideLock()
const consumers: Consumer[] = []

function newConsumer(dependencies: Record<string, string> = {}): Consumer {
  const consumer = new Consumer({ dependencies })
  consumers.push(consumer)
  return consumer
}

/** Returns a folder with the working tree, without its packages and its build. */
function copyRepository(): string {
  const { folder } = newConsumer()
  for (const name of readdirSync('.'))
    if (!['.git', 'node_modules', 'dist'].includes(name))
      cpSync(name, join(folder, name), { recursive: true })
  return folder
}

afterAll(() => {
  for (const consumer of consumers) consumer.remove()
})

/** The package as it would be published. */
const tarball = inject('tarball')

function expectCommandAndImport(consumer: Consumer): void {
  consumer.write('lock.ts', fixed)
  expect(consumer.run('npx', 'lightcone', 'run', 'lock.ts', '--seeds', '3')).toContain(
    'Scenarios: 1 passed',
  )
  const code = `import { simulate } from 'lightcone'; console.log(typeof simulate)`
  expect(consumer.run('node', '--input-type=module', '--eval', code)).toBe('function\n')
}

function expectMatchers(consumer: Consumer): void {
  consumer.write('lock.ts', lock)
  consumer.write('lock.test.ts', tests)
  expect(consumer.vitestReport('lock.test.ts')).toMatchObject({
    numPassedTests: 1,
    numFailedTests: 2,
  })
  consumer.write('lock.ts', fixed)
  expect(consumer.vitestReport('lock.test.ts')).toMatchObject({
    numPassedTests: 3,
    numFailedTests: 0,
  })
  for (const { loadedBy, areKept } of watchModeCases)
    expect(consumer.runWatchMode(loadedBy), loadedBy).toEqual({ seen: 'aaabbccc', areKept })
  const options = {
    module: 'nodenext',
    allowImportingTsExtensions: true,
    types: ['node'],
    skipLibCheck: true,
  }
  expect(consumer.compile(tests, options)).toBe('')
}

const seeds = [1, 2, 3]

/** The deep hashes of all scenarios, computed from the sources. */
let hashes: Record<string, readonly string[]>

beforeAll(async () => {
  hashes = {}
  for (const path of scenarioPaths) {
    const { default: scenario } = await import(resolve(path))
    hashes[path] = seeds.map((seed) => simulate(scenario, { seed, deepHash: true }).hash)
  }
})

function expectSameHashes(consumer: Consumer, node = 'node'): void {
  for (const folder of ['scenarios', 'examples/maelstrom', 'examples/store'])
    consumer.copy(folder, folder)
  consumer.copy('test/environments/installed/hashes.mjs', 'hashes.mjs')
  expect(JSON.parse(consumer.run(node, 'hashes.mjs', `${seeds.length}`, ...scenarioPaths))).toEqual(
    hashes,
  )
}

describe('installed from a git URL', () => {
  it('has its command and its modules', () => {
    // Use a new repository, so that the working tree is tested regardless of who owns the checkout.
    const repository = copyRepository()
    const git = (...args: string[]) => execFileSync('git', args, { cwd: repository, stdio: 'pipe' })
    git('init')
    git('add', '.')
    git(
      '-c',
      'user.name=test',
      '-c',
      'user.email=test@localhost',
      'commit',
      '--message',
      'The package',
    )
    const consumer = newConsumer()
    // From version 12, npm rejects git dependencies by default.
    consumer.run('npm', 'install', '--allow-git=all', `git+${pathToFileURL(repository)}`)
    expectCommandAndImport(consumer)
  })
})

/** Runs test files of this repository, in `root`, and throws with the output if one fails. */
function expectTestsToPass(node: string, root: string, ...filters: string[]): void {
  const args = ['node_modules/vitest/vitest.mjs', 'run', ...filters]
  // The newest Node stays its own reference, so that a change in it is noticed.
  const isLowest = node.includes(`node-${lowestNodeVersion}`)
  const env = { ...process.env, ...(isLowest && { LIGHTCONE_REFERENCE_NODE: process.execPath }) }
  expect(execFileSync(node, args, { cwd: root, env, encoding: 'utf8' })).toContain('passed')
}

function installWithMajor(major: string): Consumer {
  const consumer = newConsumer()
  const packages = ['vitest', '@vitest/coverage-v8', 'fast-check'].map((name) => `${name}@${major}`)
  consumer.run('npm', 'install', tarball, ...packages, '@types/node')
  return consumer
}

describe.each([
  { major: '4', typeParameters: 'T = any', result: 'T' },
  { major: '5', typeParameters: 'R, T', result: 'R' },
])('installed with vitest and fast-check $major', ({ major, typeParameters, result }) => {
  let consumer: Consumer

  beforeAll(() => {
    consumer = installWithMajor(major)
  })

  it('has its command and its modules', () => expectCommandAndImport(consumer))

  it('has its matchers', () => expectMatchers(consumer))

  it("has matcher types that merge with vitest's", () => {
    const source = [
      `import { expect } from 'vitest'`,
      `import 'lightcone/vitest'`,
      `declare module 'vitest' { interface Matchers<${typeParameters}> { toBeEven: () => ${result} } }`,
      `export const later: Promise<void> = expect(Promise.resolve(1)).resolves.toUphold('safety')`,
    ]
    consumer.write('own-matcher.ts', source.join('\n'))
    const options = [
      '--ignoreConfig',
      '--noEmit',
      '--strict',
      '--module',
      'nodenext',
      '--types',
      'node',
    ]
    consumer.run('node', resolve('node_modules/typescript/bin/tsc'), ...options, 'own-matcher.ts')
  })
})

describe("this repository's tests pass", () => {
  /** Returns a copy of the repository in which the named packages have version 4. */
  function downgrade(...packages: string[]): string {
    const { folder } = installWithMajor('4')
    const root = copyRepository()
    mkdirSync(join(root, 'node_modules'))
    for (const name of readdirSync('node_modules').filter((it) => !it.startsWith('.'))) {
      const source = resolve(packages.includes(name) ? folder : '.', 'node_modules', name)
      const target = join(root, 'node_modules', name)
      // Through a link, `@fast-check/vitest` would import the original's vitest.
      if (name === '@fast-check') cpSync(source, target, { recursive: true })
      else symlinkSync(source, target)
    }
    return root
  }

  it('under vitest 4', () => {
    const filters = [
      'test/real-code/inline',
      'test/front-ends/simulated',
      'test/entries/inline',
      'test/front-ends/testing/vitest/',
      'test/front-ends/testing/fast-check.test',
    ]
    expectTestsToPass('node', downgrade('vitest', '@vitest'), ...filters)
  })

  it('with fast-check 4', () => {
    const inline = ['generated-workload', 'nested-commands', 'operation-text', 'saved-operations']
    const filters = [
      'test/front-ends/testing/fast-check/',
      ...inline.map((name) => `/${name}.test`),
    ]
    expectTestsToPass('node', downgrade('fast-check'), ...filters)
  })
})

describe.each([lowestNodeVersion, 'latest'])('installed from its tarball on Node %s', (version) => {
  let consumer: Consumer
  let node: string

  beforeAll(() => {
    consumer = newConsumer()
    consumer.run('npm', 'install', tarball)
    node = join(consumer.installNode(version), 'node')
  })

  it('has the same runs', () => expectSameHashes(consumer, node))

  it("survives a stall's probe and a report's breakpoints", () => {
    const files = [
      'test/platform/runner/threads/stalled-code',
      'test/platform/runner/debugger/method-finder',
    ]
    expectTestsToPass(node, '.', ...files)
  })

  it('emulates the built-in modules', () =>
    expectTestsToPass(node, '.', 'test/real-code/programs/builtins.test.ts'))

  it('drains microtasks for inline tests', () => {
    consumer.copy('test/environments/installed/inline.mjs', 'inline.mjs')
    const output = consumer.run(node, 'inline.mjs')
    expect(output).toBe(consumer.run('node', 'inline.mjs'))
    expect(output).toMatch(/^[0-9a-f]{16}\n$/)
    // `require` refuses a top-level await, which would let later imports save the real globals.
    consumer.run(node, '-e', "require('lightcone/inline')")
  })
})

it.each(['20', '24'])('Node %s gets an error that names the required version', (version) => {
  const consumer = newConsumer()
  consumer.run('npm', 'install', tarball)
  const node = join(consumer.installNode(version), 'node')
  const error = /does not support Node\.js .* with Node\.js 26 or later/
  expect(() => consumer.run(node, 'node_modules/.bin/lightcone', 'run')).toThrow(error)
  expect(() => consumer.run(node, '--import=lightcone/inline', '--eval=0')).toThrow(error)
})

describe("installed with Yarn Plug'n'Play", () => {
  it('runs scenarios and programs, and prints commands for Yarn', () => {
    const tools = newConsumer({ '@yarnpkg/cli-dist': '4' })
    tools.run('npm', 'install')
    const consumer = newConsumer()
    const yarn = (...args: string[]) =>
      consumer.run('node', join(tools.folder, 'node_modules/.bin/yarn'), ...args)
    const registry = tools.run('npm', 'config', 'get', 'registry').trim()
    const settings = {
      npmRegistryServer: registry,
      unsafeHttpWhitelist: [new URL(registry).hostname],
      globalFolder: join(tools.folder, 'cache'),
      enableTelemetry: false,
    }
    consumer.write('.yarnrc.yml', JSON.stringify(settings))
    // p-limit has only ES modules.
    yarn('add', `lightcone@file:${tarball}`, 'p-limit@6')
    expect(yarn('lightcone', 'new', 'lock')).toContain('\n  yarn lightcone run lock\n')
    consumer.write('fixed.ts', `import 'p-limit'\n${fixed}`)
    const programs = readManual().flatMap(extractFiles)
    for (const name of ['ticket-server.ts', 'customer.ts', 'tickets.ts'])
      consumer.write(name, programs.find((file) => file.name === name)!.text)
    expect(yarn('lightcone', 'run', 'fixed.ts', 'tickets.ts', '--seeds', '10')).toContain(
      'Scenarios: 2 passed',
    )
  })
})

describe('installed with third-party packages', () => {
  it('finds the bugs that its examples describe', () => {
    const consumer = newConsumer()
    consumer.copy('examples', 'examples')
    consumer.run('npm', 'install', tarball)
    consumer.run('npm', 'ci', '--prefix', 'examples/packages', '--ignore-scripts')
    const options = ['--seeds', '20', '--strategy', 'random', '--check-determinism']
    expect(
      consumer.run('npx', 'lightcone', 'run', 'examples/packages/scenarios', ...options),
    ).toMatch(/^Scenarios: (\d+) passed \(\1\)/m)
  })

  it('finds the bugs of the findings page, and none in their controls', () => {
    const consumer = newConsumer()
    consumer.copy('examples/findings', '.')
    consumer.run('npm', 'ci', '--ignore-scripts')
    consumer.run('npm', 'install', '--no-save', '--ignore-scripts', tarball)
    const { numPassedTests, numFailedTests, testResults } = consumer.vitestReport('.test.js')
    const messages = testResults.flatMap(({ assertionResults }) =>
      assertionResults.flatMap(({ failureMessages }) => failureMessages),
    )
    expect(messages).toEqual([])
    expect([numPassedTests, numFailedTests]).toEqual([44, 0])
  })
})

describe('installed with the lowest versions that it allows', () => {
  let consumer: Consumer

  beforeAll(() => {
    const ranges = Object.entries<string>({
      ...manifest.dependencies,
      ...manifest.peerDependencies,
      // Any version may be installed, but a queue needs this one.
      ioredis: '5.6.0',
    })
    const lowest = ranges.map(([name, range]) => [name, minVersion(range)!.version])
    consumer = newConsumer({ ...Object.fromEntries(lowest), '@types/node': '26' })
    consumer.run('npm', 'install', tarball)
    const installed = lowest.map(([name]) => {
      const file = join(consumer.folder, 'node_modules', name!, 'package.json')
      return [name, JSON.parse(readFileSync(file, 'utf8')).version]
    })
    expect(installed).toEqual(lowest)
    expect(readdirSync(join(consumer.folder, 'node_modules/lightcone'))).not.toContain(
      'node_modules',
    )
  })

  it('has its command and its modules', () => expectCommandAndImport(consumer))

  it('has its matchers', () => expectMatchers(consumer))

  it('has the same runs', () => expectSameHashes(consumer))
})
