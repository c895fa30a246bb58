import { expect, it } from 'vitest'
import { listEnclosingPaths, ReadTracker } from '../../../src/explore/explain/read-tracker.ts'

it("a handler's own writes and the probes of JSON.stringify are not reads", () => {
  const tracker = new ReadTracker()
  const state = tracker.watch('n1', { role: { votes: ['n1'] }, store: { x: 1 } })
  const reads = new Map()
  tracker.record(reads, () => {
    state.role = { votes: [] }
    state.role.votes.push('n1')
    return JSON.stringify(state.store)
  })
  expect([...reads.get('n1').keys()]).toEqual(['store', 'store.x'])
})

it('a key with a dot or a quotation mark is one part of a path', () => {
  const tracker = new ReadTracker()
  const state = tracker.watch('n1', { files: { 'a".txt': { size: 1 } } })
  const reads = new Map()
  tracker.record(reads, () => state.files['a".txt'].size)
  const [path] = reads.get('n1').keys()
  expect(listEnclosingPaths(path)).toEqual(['files."a\\".txt".size', 'files."a\\".txt"', 'files'])
})

it.each([
  [{ parts: 2 }, (state) => state.parts, 'parts'],
  [{ parts: {} }, (state) => 'a' in state.parts, 'parts.a'],
  [{ parts: { a: { b: { state: 1 } } } }, (state) => state.parts.a.b.state, 'parts.a.b.state'],
  [{ upload: { parts: [1] } }, (state) => state.upload.parts.length, 'upload.parts'],
  [
    { parts: { log: { a: { state: { term: 1 } } } } },
    (state) => state.parts.log.a.state.term,
    'log a.term',
  ],
])("tells nested protocols from a user's own field named parts: %j", (initial, read, path) => {
  const tracker = new ReadTracker()
  const reads = new Map()
  tracker.record(reads, () => read(tracker.watch('n1', initial)))
  expect([...reads.get('n1').keys()]).toEqual([path])
})
