import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { type FileResult, VitestProject } from '../../platform/corpus/vitest-project.ts'

/** Only a crash shows the bug, so without the faults, only the saved failure does. */
const formatFile = (name: string, call: string, hasFaults: boolean) => `
import { always, crashes, defineNode, ms, scenario } from 'lightcone'
import { check } from 'lightcone/fast-check'
import 'lightcone/vitest'
import { expect, test } from 'vitest'
const node = defineNode('node', {
  initial: () => ({ boots: 0 }),
  persistent: ['boots'],
  boot(state) {
    state.boots = ${name === 'fixed' && !hasFaults ? '1' : 'state.boots + 1'}
  },
})
const isOnce = ({ boots }) => boots < 2
const create = (holds) => scenario({
  title: 'boots',
  nodes: { n1: node() },
  faults: ${hasFaults} ? [crashes({ every: ms(100), downFor: [ms(1), ms(5)] })] : [],
  until: ms(900),
  holds,
})
const boots = create([always('boots once', node, (all) => all.every(isOnce))])
const assert = (run) => isOnce(run.states.n1)
const options = { save: true, budget: 1 }
test('${name}', () => ${call})`

const calls = {
  uphold: 'expect(boots).toUphold({ seeds: 3, ...options })',
  check: 'check(boots, { runs: 20, seed: 1, ...options })',
  assert: 'check(create([]), { runs: 20, seed: 1, assert, ...options })',
}

describe('the saved failure of a scenario inside a test file', { tags: 'slow' }, () => {
  let moved: Record<string, FileResult>

  beforeAll(() => {
    const project = new VitestProject()
    project.link('node_modules/fast-check', 'node_modules/fast-check')
    const files = { ...calls, fixed: calls.uphold, copied: calls.uphold }
    for (const [name, call] of Object.entries(files))
      project.write(`${name}/${name}.test.mjs`, formatFile(name, call, true))
    project.runTests()
    for (const [name, call] of Object.entries(files)) {
      if (name !== 'copied') rmSync(join(project.folder, name, `${name}.test.mjs`))
      project.write(`new/${name}.test.mjs`, formatFile(name, call, false))
    }
    moved = project.runTests().files
    return () => project.remove()
  })

  it.each(Object.keys(calls))('is replayed after the file has moved without it: %s', (name) => {
    expect(moved[`new/${name}`]!.errors).toContain(`${name}/__failures__/${name}.test.mjs/`)
  })

  it('passes there once its bug is fixed', () => {
    expect(moved['new/fixed']!.errors).toBe('')
  })

  it('is not replayed by a copy of a file that has stayed', () => {
    expect(moved['copied/copied']!.errors).toContain('still fails')
    expect(moved['new/copied']!.errors).toBe('')
  })
})
