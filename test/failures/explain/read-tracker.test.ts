import { defineNode, part } from 'lightcone'
import { expect, it } from 'vitest'
import { listEnclosingPaths, ReadTracker } from '../../../src/failures/explain/read-tracker.ts'

const plainNode = defineNode('plain', { initial: () => ({ parts: 2 }) })
const plain = plainNode().definition

it("a handler's own writes and the probes of JSON.stringify are not reads", () => {
  const tracker = new ReadTracker()
  const state = tracker.watch('n1', { role: { votes: ['n1'] }, store: { x: 1 } }, plain)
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
  const state = tracker.watch('n1', { files: { 'a".txt': { size: 1 } } }, plain)
  const reads = new Map()
  tracker.record(reads, () => state.files['a".txt'].size)
  const [path] = reads.get('n1').keys()
  expect(listEnclosingPaths(path)).toEqual(['files."a\\".txt".size', 'files."a\\".txt"', 'files'])
})

function listPathsRead(definition, state, read) {
  const tracker = new ReadTracker()
  const reads = new Map()
  tracker.record(reads, () => read(tracker.watch('n1', state, definition)))
  return [...reads.get('n1').keys()]
}

it.each([
  [{ parts: 2 }, (state) => state.parts, 'parts'],
  [{ parts: { a: {} } }, (state) => 'b' in state.parts.a, 'parts.a.b'],
  [{ parts: { a: { b: { state: 1 } } } }, (state) => state.parts.a.b.state, 'parts.a.b.state'],
  [{ upload: { parts: [1] } }, (state) => state.upload.parts.length, 'upload.parts'],
])("a user's own field named parts is read like any other: %j", (state, read, path) => {
  expect(listPathsRead(plain, state, read)).toEqual([path])
})

it('the fields of nested protocols are named after the protocols, at each level', () => {
  const nest = (name, node) =>
    defineNode(`${name} parent`, {
      parts: [part(name, node)],
      initial: () => ({ own: { parts: 1 } }),
    })
  const { definition, options } = nest('outer', nest('inner', plainNode))()
  const read = (state) => [state.own.parts, state.parts.outer[''].state.parts.inner[''].state.parts]
  expect(listPathsRead(definition, definition.initial(options, 'n1'), read)).toEqual([
    'own.parts',
    'outer.inner.parts',
  ])
})
