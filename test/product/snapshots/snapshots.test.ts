import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { simulate } from 'lightcone'
import { consensusSuite } from 'lightcone/conformance'
import { paxos } from 'lightcone/paxos'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { groupBy } from '../../../src/simulator/data/collections.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../front-ends/cli/built-package.ts'
import { listHashes, runInlineTests } from '../../front-ends/cli/inline-project.ts'
import { importScenario, scenarioPaths } from '../../scenarios/scenario-paths.ts'
import { reportCommands } from './command-report.ts'
import { commands, files, listKeyPaths } from './json-commands.ts'

// What users' programs and seeds depend on. If you meant to change it, run `npm run snapshots`, and
// give the upgrade step in the changelog.

const joinLines = (lines: readonly string[]) => `${lines.join('\n')}\n`

test('the API is as in the snapshot', { tags: 'slow' }, async () => {
  const { reportApi } = await import('./api-report.ts')
  const lines = Object.entries(reportApi(builtPackage())).flatMap(([entry, exports]) =>
    Object.entries(exports).map(([name, facts]) => `${entry} ${name}: ${facts.sort().join(' ')}`),
  )
  await expect(joinLines(lines.sort())).toMatchFileSnapshot('api.txt')
})

describe('the command line', () => {
  let command: BuiltCommand

  beforeAll(() => {
    command = new BuiltCommand()
    for (const [path, text] of Object.entries(files)) command.write(path, text)
  })

  afterAll(() => command.remove())

  test('has the commands and flags of the snapshot', { tags: 'slow' }, async () => {
    const flags = await reportCommands(async (path) => (await command.run([...path, '--help'])).out)
    const lines = Object.entries(flags).map(([name, list]) => `${name}: ${list.join(' ')}`)
    await expect(joinLines(lines)).toMatchFileSnapshot('commands.txt')
  })

  test('has the exercises of the snapshot', { tags: 'slow' }, async () => {
    const { out } = await command.run(['learn', '--list'])
    const names = out.match(/\b[\w-]+\/[\w-]+/g)!
    await expect(joinLines(names)).toMatchFileSnapshot('exercises.txt')
  })

  test('prints the JSON keys of the snapshot', { tags: 'slow' }, async () => {
    const lines: string[] = []
    for (const [line, file] of commands) {
      const { out } = await command.run(line.split(' '))
      const paths = listKeyPaths(file === undefined ? out : command.read(file).toString())
      lines.push(line, ...paths.map((path) => `  ${path}`))
    }
    await expect(joinLines(lines)).toMatchFileSnapshot('json-keys.txt')
  })
})

describe('the hashes of', () => {
  /** Even seeds have a deep hash, which also covers messages and final states. */
  const checkSeeds = (seeds: number[]) => async (name: string) => {
    const scenario = await importScenario(name)
    const hashes = seeds.map((seed) => simulate(scenario, { seed, deepHash: seed % 2 === 0 }).hash)
    expect(hashes.join(' ')).toMatchSnapshot()
  }

  const names = scenarioPaths.map((path) => path.slice('./scenarios/'.length, -'.ts'.length))
  // The first scenario of each folder is the smoke test of its protocol or system.
  for (const [first, ...others] of groupBy(names, (name) => name.split('/')[0]).values()) {
    test.for([first!])('%s, seed 2', checkSeeds([2]))
    test.for(others)('%s, seed 2', { tags: 'slow' }, checkSeeds([2]))
  }
  test.for(names)('%s, seeds 1, 3 and 4', { tags: 'slow' }, checkSeeds([1, 3, 4]))

  test('the suite for consensus, with each kind of label', { tags: 'slow' }, () => {
    const suite = consensusSuite(() => paxos({ values: [] }))
    const seeds = [1, 2, 'rough run 1', 'rough run 2', 'contested run 1', 'contested run 2']
    expect(seeds.map((seed) => simulate(suite, { seed }).hash).join(' ')).toMatchSnapshot()
  })
})

test('the hashes of the suites and of real code are as in the snapshot', {
  tags: 'slow',
}, async () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  // The programs and scenarios of stored failures never change, so they serve as the subjects.
  cpSync('test/released/8ad77e966/scenarios', `${project.folder}/scenarios`, { recursive: true })
  for (const folder of ['test/released/df7c8c45c', 'test/released/8ad77e966'])
    for (const name of readdirSync(folder).filter((each) => /\.m?js\.txt$/.test(each)))
      project.write(name.slice(0, -'.txt'.length), readFileSync(`${folder}/${name}`, 'utf8'))
  const source = readFileSync('test/product/snapshots/seeds.test.ts.txt', 'utf8')
  const stderr = runInlineTests(project, 'seeds.test.ts', source)
  expect(stderr).not.toContain('FAIL')
  await expect(joinLines(listHashes(stderr)!)).toMatchFileSnapshot('seed-hashes.txt')
})
