import { expect, it } from 'vitest'
import { ObjectSnapshot } from '../../../../src/real-code/inline/report/object-snapshot.ts'
import { listSnapshotChanges } from '../../../../src/real-code/inline/report/snapshot-changes.ts'
import { formatChange } from '../../../../src/simulator/trace/state-changes.ts'

function createValue() {
  const job = { tries: 0 }
  return {
    index: { job },
    job,
    open: [job],
    done: [] as object[],
    date: new Date(0),
    body: Buffer.from('ab'),
  }
}

it.each<[string, (value: ReturnType<typeof createValue>) => unknown, string[]]>([
  ['nothing', () => {}, []],
  ['a write to a buffer', ({ body }) => body.write('c'), ['body: "<bytes ab>" → "<bytes cb>"']],
  ['a change of a shared object', ({ job }) => job.tries++, ['job.tries: 0 → 1']],
  [
    'its replacement in two fields',
    (value) => Object.assign(value.index, { job: Object.assign(value, { job: { tries: 5 } }).job }),
    ['job.tries: 0 → 5'],
  ],
  [
    'the removal of its shortest path',
    (value) => Reflect.deleteProperty(value, 'job'),
    ['job: {tries: 0} → undefined'],
  ],
  [
    'its move to another list',
    ({ open, done }) => done.push(open.pop()!),
    ['open: [{tries: 0}] → []', 'done + {tries: 0}'],
  ],
  [
    'its change while its list grows',
    ({ open, job }) => open.push({ tries: ++job.tries + 1 }),
    ['job.tries: 0 → 1', 'open + {tries: 2}'],
  ],
])('%s is listed once', (_, change, texts) => {
  const value = createValue()
  const before = new ObjectSnapshot(value)
  change(value)
  const changes = listSnapshotChanges(before, new ObjectSnapshot(value), new Set())
  expect(changes.map((each) => formatChange(each))).toEqual(texts)
})

it("a write to a long buffer is a change, and so is one to the key 1 beside '1'", () => {
  const value = { body: Buffer.alloc(99), rows: new Map<unknown, number>().set(1, 0).set('1', 0) }
  const before = new ObjectSnapshot(value)
  value.body[50] = 1
  value.rows.set(1, 7)
  const changes = listSnapshotChanges(before, new ObjectSnapshot(value), new Set())
  expect(changes.map(({ path }) => path)).toEqual([['body'], ['rows', '1']])
})
