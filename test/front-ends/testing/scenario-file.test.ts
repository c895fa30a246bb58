import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import leaderCrashes from '../../../scenarios/raft/leader-crashes.ts'
import { locateScenario, readDefinition } from '../../../src/front-ends/testing/scenario-file.ts'
import { cluster, defineNode } from '../../../src/simulator/node/define-node.ts'
import { scenario } from '../../../src/simulator/simulation/scenario/define-scenario.ts'
import lock, { persistentLock } from './lock-server.ts'

const scenarioNameOf = (...given: Parameters<typeof locateScenario>) =>
  locateScenario(...given).name
const here = import.meta.filename
const idle = defineNode<Record<never, never>, { type: 'x' }>('idle', { initial: () => ({}) })
const written = (title: string) => scenario({ title, nodes: cluster(1, idle()), until: 1 })

it('a scenario in scenarios/ has the name by which the command line lists it', () => {
  expect(scenarioNameOf(leaderCrashes, {})).toBe('raft/leader-crashes')
})

it('a scenario that the test imports by default has the path of its file', () => {
  expect(scenarioNameOf(lock, { test: here })).toBe('test/front-ends/testing/lock-server')
})

it('without a loaded module, as under other test runners, the imports of the test are read', () => {
  const folder = mkdtempSync(join(tmpdir(), 'lightcone-copy-'))
  const [test, file] = [join(folder, 'copy.test.ts'), join(folder, 'copy.ts')]
  writeFileSync(test, "import copy from './copy.js'\n")
  writeFileSync(file, `export default scenario({ title: 'A client\\'s copy', until: 1 })`)
  expect(scenarioNameOf(written("A client's copy"), { test })).toMatch(/lightcone-copy-\w+\/copy$/)
  writeFileSync(file, `export default scenario({ title: 'A copy' + suffix })`)
  expect(readDefinition(file)).toEqual({ isInline: true, title: null })
  rmSync(folder, { recursive: true })
})

it('a scenario that is defined in a test, or is not a default export, has no file', () => {
  expect(scenarioNameOf(written('Nothing happens'), { test: here })).toBe(null)
  expect(scenarioNameOf(persistentLock, { test: here })).toBe(null)
})

it('an explicit file option gives the name, whether or not the file is in scenarios/', () => {
  const names = [
    'lock.ts',
    './lock.ts',
    'lock',
    'raft/leader-crashes',
    'scenarios/raft/leader-crashes.ts',
  ].map((file) => scenarioNameOf(lock, { file }))
  expect(names).toEqual(['lock', 'lock', 'lock', 'raft/leader-crashes', 'raft/leader-crashes'])
})
