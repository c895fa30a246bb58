import { expect, onTestFinished, test } from 'vitest'
import { BuiltCommand } from '../../cli/built-command.ts'
import { runInlineTests } from '../../cli/inline-project.ts'

const source = `import * as fc from 'fast-check'
import { defineProgram, ms, registerModel, scenario, simulate } from 'lightcone'
import { plans } from 'lightcone/fast-check'
import 'lightcone/vitest'
import { expect, test } from 'vitest'

const reader = defineProgram('reader', {
  client: true,
  initial: () => ({}),
  *run(_state, ctx) {
    for (const value of ctx.options.values) ctx.complete(ctx.invoke({ f: 'read' }), value)
  },
})
const create = (values) => scenario({ title: 'Reads', nodes: { reader: reader({ values }) }, until: ms(9) })
const match = (values, options) => {
  expect(simulate(create(values), { seed: 1 })).toBeLinearizable(registerModel(), options)
}
const assert = (lists, predicate = (list) => match(list)) =>
  fc.assert(fc.asyncProperty(lists, predicate), { seed: 1, examples: [[[]]], numRuns: 20 })
const nulls = fc.array(fc.constant(null))
const later = async (list) => {
  await new Promise((resolve) => setTimeout(resolve))
  match(list)
}

test('some are empty', () => assert(nulls))
test('some are empty, after an await', () => assert(nulls, later))
test('all are empty, but accepted', () =>
  assert(fc.constant([]), (list) => match(list, { diagnostics: { 'not-exercised:history': 'off' } })))
test('all are empty', () => assert(fc.constant([])))
test('all plans are empty', () =>
  fc.assert(fc.property(plans(create([])), (plan) => {
    expect(simulate(create([]), { plan })).toBeLinearizable(registerModel())
  })))
test('a violation', () => assert(fc.array(fc.constant(7))))
test('outside', async () => {
  await assert(nulls)
  match([])
})
`

test('within a property, only a test without any completed operation is undecided', {
  tags: 'slow',
}, () => {
  const project = new BuiltCommand()
  onTestFinished(() => project.remove())
  const flags = ['--reporter=default', '--reporter=json', '--outputFile.json=results.json']
  const stderr = runInlineTests(project, 'empty.test.ts', source, ...flags)
  const [{ assertionResults }] = JSON.parse(`${project.read('results.json')}`).testResults
  const undecided = [expect.stringMatching(/undecided.*no input completed an operation/s)]
  expect(assertionResults.map(({ failureMessages }) => failureMessages)).toEqual([
    [],
    [],
    [],
    undecided,
    undecided,
    [expect.stringContaining('Counterexample: [[7]]')],
    [expect.stringContaining('the history is empty')],
  ])
  expect(stderr.match(/> some are empty\S*\n.*checked nothing/g)).toHaveLength(1)
})
