import { rmSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { beforeAll, describe, expect, it } from 'vitest'
import { AssertionOwner } from '../../../../src/front-ends/testing/fast-check/assertion-owner.ts'
import { plans } from '../../../../src/front-ends/testing/fast-check.ts'
import { readCorpus } from '../../../../src/platform/corpus/corpus.ts'
import { VitestProject } from '../../../platform/corpus/vitest-project.ts'
import lock from '../lock-server.ts'

const total = `import { always, crashes, defineNode, ms, scenario } from 'lightcone'
const counter = defineNode('counter', {
  initial: () => ({ total: 0 }),
  boot: (_, ctx) => ctx.after(ms(100), 'add'),
  timeout: { add(state, ctx) { if (++state.total < 9) ctx.after(ms(100), 'add') } },
})
export default scenario({
  title: 'total',
  nodes: { counter: counter() },
  faults: [crashes({ every: ms(200), downFor: [ms(1), ms(5)] })],
  until: ms(950),
  holds: [always('is small', counter, (all) => all.every((it) => it.total < 10))],
})`

const header = `import * as fc from 'fast-check'
import { check, plans } from 'lightcone/fast-check'
import 'lightcone/vitest'
import { expect, test } from 'vitest'
import total from '/total.mjs'
const isComplete = (run) => run.states.counter?.total === 9
const calm = { runs: 3, plan: plans(total, { faults: fc.constant([]) }), assert: isComplete }
test('calm', () => check(total, calm))
`

function formatTest(title: string, assert = 'isComplete'): string {
  return `test('${title}', () => {
    check(total, calm)
    check(total, { runs: 20, seed: 1, assert: ${assert}, save: true, budget: 1 })
  })\n`
}

it('the fingerprint of a call depends on the plans that it generates', () => {
  const computeFingerprint = (plan) =>
    new AssertionOwner({ plan, assert: () => true }, undefined).source.assertion!.fingerprint
  const fingerprint = computeFingerprint(plans(lock))
  expect(computeFingerprint(plans(lock))).toBe(fingerprint)
  expect(computeFingerprint(plans(lock, { faults: fc.constant([]) }))).not.toBe(fingerprint)
})

describe('the plan of an assert function', { tags: 'slow' }, () => {
  let project: VitestProject
  let path: string

  /** Returns the titles of the tests that it fails, and the notes. */
  function replay(file: string, tests: string) {
    rmSync(join(project.folder, 'tests'), { recursive: true, force: true })
    project.write(`tests/${file}.test.mjs`, header + tests)
    const { stderr } = project.runTests()
    const [{ assertionResults }] = JSON.parse(String(project.read('report.json'))).testResults
    const results: { title: string; failureMessages: string[] }[] = assertionResults
    const failing = results.filter((it) => it.failureMessages.join().includes('The saved failure'))
    return { titles: failing.map(({ title }) => title), stderr }
  }

  beforeAll(() => {
    project = new VitestProject()
    project.link('node_modules/fast-check', 'node_modules/fast-check')
    project.write('total.mjs', total)
    replay('a', formatTest('crashes'))
    path = readCorpus(join(project.folder, 'corpus')).saved[0]!.path
    return () => project.remove()
  })

  it('fails its own call only, also after an edit of the function', () => {
    const { titles, stderr } = replay('a', formatTest('crashes', '(run) => isComplete(run)'))
    expect(titles).toEqual(['crashes'])
    // The first call has passed.
    expect(stderr).toMatch(/> crashes\n.*identical-runs/)
    expect(stderr).not.toContain('orphaned-failure')
  })

  it('follows its test to another name and file', () => {
    const { titles, stderr } = replay('b', formatTest('renamed'))
    expect(titles).toEqual(['renamed'])
    expect(stderr).not.toContain('orphaned-failure')
  })

  it('is named in a note if both the name and the function have changed', () => {
    const { titles, stderr } = replay('a', formatTest('renamed', '(run) => isComplete(run)'))
    expect(titles).toEqual([])
    expect(stderr).toContain('"testTitle":"renamed"')
  })

  it('is refused by toUphold', () => {
    const test = `test('upholds', () => expect(total).toUphold({ replay: ${JSON.stringify(path)} }))`
    expect(replay('a', test).stderr).toContain('only its test evaluates')
  })

  it('is not listed as passing', async () => {
    const { out } = await project.run(['corpus', 'list', '--json'])
    expect(out).toContain('"outcome":"undecided"')
    expect(out).not.toContain('passes')
  })

  it.each([
    [['replay'], 2],
    [['replay', '--expect-pass'], 125],
    [['explain'], 2],
  ])('is undecided for %j', async (args, code) => {
    expect(await project.run([...args, path])).toMatchObject({ code })
  })
})
