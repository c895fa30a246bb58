import { spawnSync } from 'node:child_process'
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { failureFormat } from '../../../src/failures/replay/failure-record.ts'
import { readCorpus, saveFailure } from '../../../src/platform/corpus/corpus.ts'
import { UnshrunkFailure } from '../../../src/platform/corpus/unshrunk-failure.ts'
import { UsageError } from '../../../src/simulator/kernel/errors.ts'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { builtPackage } from '../../front-ends/cli/built-package.ts'

const found = {
  format: failureFormat,
  engine: '0.1.0',
  scenario: 'lock',
  property: 'mutual exclusion',
  hash: '0123456789abcdef',
  plan: { seed: '17', faults: [], conditions: [0], operations: {} },
}

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'lightcone-corpus-'))
})
afterEach(() => rmSync(folder, { recursive: true }))
const listFailures = () => readCorpus(folder).saved.map(({ failure }) => failure)

function saveUnshrunk(): UnshrunkFailure {
  const unshrunk = new UnshrunkFailure(folder)
  unshrunk.save(found)
  return unshrunk
}

describe.each([
  ['another run', 'fedcba9876543210'],
  ['the same run', found.hash],
])('a shrunk failure with %s', (_, hash) => {
  const shrunk = { ...found, hash, plan: { ...found.plan, conditions: [] }, original: found.plan }

  it('replaces the unshrunk one', () => {
    const unshrunk = saveUnshrunk()
    expect(listFailures()).toEqual([found])
    expect(unshrunk.replace(shrunk).isNew).toBe(true)
    expect(listFailures()).toEqual([shrunk])
  })

  it('leaves a file that existed before', () => {
    saveFailure(folder, found)
    saveUnshrunk().replace(shrunk)
    expect(listFailures()).toContainEqual(found)
  })

  it.each(['\n', 'not JSON'])('leaves a file to which %j was added meanwhile', (addition) => {
    const unshrunk = saveUnshrunk()
    appendFileSync(unshrunk.path, addition)
    const edited = readFileSync(unshrunk.path, 'utf8')
    unshrunk.replace(shrunk)
    expect(readFileSync(unshrunk.path, 'utf8')).toBe(edited)
  })

  it('is saved although the unshrunk one was deleted', () => {
    const unshrunk = saveUnshrunk()
    rmSync(unshrunk.path)
    unshrunk.replace(shrunk)
    expect(listFailures()).toEqual([shrunk])
  })

  it('is saved once by two tests that found it together', () => {
    const both = [saveUnshrunk(), saveUnshrunk()]
    for (const unshrunk of both.reverse()) unshrunk.replace(shrunk)
    expect(listFailures()).toEqual([shrunk])
  })
})

it('the unshrunk failure remains if the shrunk one cannot be written', () => {
  const unshrunk = saveUnshrunk()
  writeFileSync(join(folder, 'file'), '')
  expect(() => unshrunk.replace({ ...found, scenario: 'file' })).toThrow(UsageError)
  expect(listFailures()).toEqual([found])
})

it('a test that ends while it shrinks leaves a failure, which its next run replays', {
  tags: 'slow',
}, () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  project.link('node_modules/lightcone', builtPackage())
  project.write(
    'test.mjs',
    `import { writeSync } from 'node:fs'
    import { simulated } from 'lightcone/inline'
    const [corpus, mode] = process.argv.slice(2)
    if (mode === 'exit') process.stderr.write = (text) => {
      writeSync(2, text)
      if (text.includes('fails')) process.exit(9)
    }
    await simulated({ title: 'orders', corpus, keepGoing: true, seeds: 2 }, async (sim) => {
      await sim.sleep(1_000)
      for (let count = 0; count < 600; count++) console.log('retrying')
      throw new Error('no stock')
    })`,
  )
  const run = (mode: string) =>
    spawnSync(process.execPath, ['test.mjs', folder, mode], {
      cwd: project.folder,
      encoding: 'utf8',
    })
  const interrupted = run('exit')
  const { saved } = readCorpus(folder)
  expect(interrupted.status).toBe(9)
  expect(interrupted.stderr).toContain("'orders' fails: Error: no stock")
  expect(interrupted.stderr).toContain(saved[0].path)
  const { stdout, stderr } = run('finish')
  expect(stderr).toContain(`${saved[0].path} still fails`)
  expect(stdout).toContain('595 repeated lines')
  expect(readCorpus(folder).saved).toEqual(saved)
})
