import { defineNode, ms, noCrash, scenario, simulate } from 'lightcone'
import { expect, test } from 'vitest'
import { type Batch, batchFromRun, mergeBatches } from '../../../../src/search/campaign/batch.ts'
import { listCheckDiagnostics } from '../../../../src/search/campaign/batch-diagnostics.ts'
import { applyLevels } from '../../../../src/simulator/kernel/diagnostics.ts'

const createData = () => ({
  log: [] as { count: number }[],
  numbers: [] as number[],
  byKey: new Map<number, object>(),
  byName: {} as Record<string, object>,
  topics: { t1: { records: [] as object[] } },
})

type Data = ReturnType<typeof createData>
type Write = (data: Data, now: number) => unknown

function runWriter(write: Write, logs: `data.${string}`[] = []): Batch {
  const writer = defineNode<{ data: Data }, never, object, 'tick'>('writer', {
    initial: () => ({ data: createData() }),
    persistent: ['data'],
    logs,
    boot: (_state, ctx) => ctx.after(ms(1), 'tick'),
    timeout: {
      tick({ data }, ctx) {
        write(data, ctx.now)
        ctx.after(ms(1), 'tick')
      },
    },
  })
  const world = scenario({
    title: 'A writer',
    nodes: { writer: writer() },
    storage: { persist: 10 },
    holds: [noCrash],
    until: ms(300),
  })
  return batchFromRun(world, simulate(world, { seed: 1 }))
}

const repeat = (batch: Batch) => mergeBatches(...Array<Batch>(100).fill(batch))
const listNotes = (batch: Batch) => applyLevels(listCheckDiagnostics(batch), 'error')
const append: Write = ({ log }) => log.push({ count: 0 })

test.for<[`data.${string}`, Write]>([
  ['data.log', append],
  ['data.byKey', ({ byKey }, now) => byKey.set(now, {})],
  ['data.byName', ({ byName }, now) => Object.assign(byName, { [`key${now}`]: {} })],
  ['data.topics.*.records', ({ topics }) => topics.t1.records.push({})],
])('a slow pass names %s, and declaring it ends the note and keeps the run', ([path, write]) => {
  const [undeclared, declared] = [runWriter(write), runWriter(write, [path])]
  expect(listNotes(repeat(undeclared))).toMatchObject([
    {
      code: 'undeclared-log',
      level: 'note',
      message: expect.stringContaining(`logs: ['${path}']`),
    },
  ])
  expect(listNotes(repeat(declared))).toEqual([])
  expect([declared.passed, declared.hash]).toEqual([1, undeclared.hash])
})

test('an entry that changes in one run rules the collection out', () => {
  const changing = runWriter(({ log }) => log.push({ count: 0 }) === 200 && log[3]!.count++)
  expect(listNotes(mergeBatches(repeat(runWriter(append)), changing))).toEqual([])
})

test('there is no note for a short pass, a small part of a long one, or primitives', () => {
  const batch = runWriter(append)
  expect(listNotes(batch)).toEqual([])
  expect(listNotes({ ...repeat(batch), events: 10_000_000 })).toEqual([])
  expect(listNotes(repeat(runWriter(({ numbers }) => numbers.push(1))))).toEqual([])
})
