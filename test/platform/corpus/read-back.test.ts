import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { always, defineNode, ms, scenario } from 'lightcone'
import { check } from 'lightcone/fast-check'
import { expect, it, onTestFinished } from 'vitest'
import { createFailureRecord } from '../../../src/failures/recording/create-failure-record.ts'
import { readCorpus } from '../../../src/platform/corpus/corpus.ts'
import { findStorageProblem } from '../../../src/platform/corpus/read-back.ts'
import { planOf } from '../../../src/simulator/simulation/scenario/plan.ts'

function createStore<Operation>(operation: Operation, isLost: (operation: Operation) => boolean) {
  const client = defineNode<{ isLost: boolean }, { type: 'none' }, object, Operation>('client', {
    initial: () => ({ isLost: false }),
    operations: () => [operation],
    boot(state, ctx) {
      state.isLost = ctx.operations.some(isLost)
    },
    on: {},
  })
  return scenario({
    title: 'A store',
    nodes: { client: client() },
    until: ms(1),
    holds: [always('nothing is lost', client, ([state]) => !state!.isLost)],
  })
}

class Put {
  readonly key = 'a'
}
const flush = { type: 'flush' }
const withBuffer = createStore(Buffer.from('a'), (it) => it.toString() === 'a')
const withClass = createStore(new Put(), (it) => it.key === 'a')
const withConstant = createStore(flush, (it) => it === flush)

function findProblem(store: typeof withBuffer): string | null {
  const source = { engine: '1.0.0', scenario: 'store' }
  const failure = createFailureRecord(store, planOf(store, 1), 'nothing is lost', source)
  return findStorageProblem(store, failure)
}

it('a failure with a Buffer can be stored', () => {
  expect(findProblem(withBuffer)).toBeNull()
})

it('an instance of a class is refused, even if this run calls none of its methods', () => {
  expect(findProblem(withClass)).toContain('an instance of Put')
})

it('a failure is refused if it passes once it is read back', () => {
  expect(findProblem(withConstant)).toContain('read back, its plan passes')
})

function checkAndSave(store: typeof withBuffer, options: Parameters<typeof check>[1] = {}) {
  const corpus = mkdtempSync(join(tmpdir(), 'lightcone-'))
  onTestFinished(() => rmSync(corpus, { recursive: true }))
  const run = () => check(store, { seed: 1, file: 'store.ts', save: true, corpus, ...options })
  const getMessage = () => {
    try {
      run()
      return ''
    } catch (error) {
      return (error as Error).message
    }
  }
  return { message: getMessage(), saved: readCorpus(corpus).saved, getMessage }
}

it('a test replays the failure that it has saved with a Buffer', { tags: 'slow' }, () => {
  const { saved, getMessage } = checkAndSave(withBuffer)
  expect(saved).toHaveLength(1)
  expect(getMessage()).toContain('still fails')
})

it.for([
  ['a class', withClass, {}],
  ['a constant', withConstant, {}],
  [
    'a constant, under an assert function',
    { ...withConstant, holds: [] },
    { assert: ({ states }: { states: object }) => !JSON.stringify(states).includes('true') },
  ],
] as const)(
  'a test gives neither a file nor a token for %s',
  { tags: 'slow' },
  ([, store, options]) => {
    const { message, saved } = checkAndSave(store, options)
    expect(saved).toEqual([])
    expect(message).toContain('The failure was not saved')
    expect(message).not.toContain('lc1_')
  },
)
