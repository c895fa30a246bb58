// Without their guards, the tests of dense graphs would not end.

import { describe, expect, it } from 'vitest'
import { clone } from '../../../src/simulator/data/clone.ts'
import { equal } from '../../../src/simulator/data/equal.ts'
import { fingerprint } from '../../../src/simulator/data/fingerprint.ts'
import { formatValue } from '../../../src/simulator/data/format.ts'
import { deepFreeze } from '../../../src/simulator/data/freeze.ts'
import { measureJson } from '../../../src/simulator/data/json-size.ts'
import { deserialize, lossyJson, serialize } from '../../../src/simulator/data/serialize.ts'
import { snapshot } from '../../../src/simulator/data/snapshot.ts'
import { ValueHash } from '../../../src/simulator/data/value-hash.ts'
import { listLeaves } from '../../../src/simulator/simulation/faults/corruption.ts'
import { restoreSnapshot, snapshotFields } from '../../../src/simulator/storage/snapshot.ts'
import { needsWrite } from '../../../src/simulator/storage/snapshot-comparison.ts'
import { abbreviate } from '../../../src/simulator/trace/abbreviate.ts'
import { hideCredentials } from '../../../src/simulator/trace/credentials.ts'
import { shortJson } from '../../../src/simulator/trace/short-json.ts'
import { describeStateChanges } from '../../../src/simulator/trace/state-changes.ts'
import { createChain, createDiamonds, createPeers } from './graphs.ts'

const hash = (value: unknown) => new ValueHash(true).hash(value)
const persist = (value: unknown) => snapshotFields({ value }, ['value'], [])

function createEditedPeers(): object {
  const root = createPeers(20)
  root.peers[10]!.id = -1
  return root
}

describe.each([
  ['with cycles', () => createPeers(20), createEditedPeers],
  ['without cycles', () => createDiamonds(40), () => createDiamonds(40, -1)],
])('a dense graph %s', (_, create, createEdited) => {
  it.each(Object.entries({ hash, formatValue, lossyJson }))(
    'is identified by %s',
    (_, identify) => {
      expect(identify(create())).toBe(identify(create()))
      expect(identify(create())).not.toBe(identify(createEdited()))
    },
  )

  it.each<[string, (value: object) => unknown]>([
    ['serializing', (value) => deserialize(serialize(value))],
    ['a restart', (value) => restoreSnapshot(persist(value)).value],
    ['a snapshot', (value) => snapshot(value, snapshot(createEdited()))],
  ])('survives %s', (_, copy) => {
    const result = copy(create())
    expect([equal(result, create()), equal(result, createEdited())]).toEqual([true, false])
  })

  it('is written to disk only if it has changed', () => {
    expect(needsWrite(persist(create()), persist(create()))).toBe(false)
    expect(needsWrite(persist(createEdited()), persist(create()))).toBe(true)
  })

  it('has a size, and can be corrupted', () => {
    expect(measureJson(create())).toBe(serialize(create()).length)
    expect(listLeaves({ type: 'update', ...create() }).length).toBeGreaterThan(20)
  })

  it('is printed with each object once', () => {
    for (const value of [create(), hideCredentials(create())])
      expect(shortJson(value, Infinity).match(/id: 11\b/g)).toHaveLength(1)
    expect(abbreviate(create(), 100)).toContain('id: ')
  })
})

it('a change in a dense graph is listed once, under its shortest path', () => {
  const style = { depthMax: 8, format: shortJson }
  expect(describeStateChanges(createPeers(20), createEditedPeers(), style)).toEqual([
    'peers[10].id: 11 → -1',
  ])
})

it('the rows of a long table that share an object are all written and printed whole', () => {
  const owner = { tags: ['a'] }
  const rows = Array.from({ length: 3_000 }, (_, id) => ({ id, owner }))
  expect(serialize(rows)).toBe(JSON.stringify(rows))
  expect(shortJson(rows, Infinity)).not.toContain('…')
})

it('a large tree of small records is printed by its outer levels', () => {
  const tree = deserialize(serialize(createDiamonds(12)))
  expect(shortJson(tree, Infinity)).toMatch(/^\{id: 12, left: \{id: 11/)
  expect(shortJson(tree, Infinity)).not.toContain('id: 0')
})

describe('a value that is too deep for the stack', () => {
  const create = () => ({ jobs: [createChain(30_000)] })
  const compare = (value: unknown) => equal(value, create())

  it.each(Object.entries({ clone, deepFreeze, serialize, fingerprint, persist, compare }))(
    'is refused by %s, with its path',
    (_, walk) => expect(() => walk(create())).toThrow('at jobs[0].next.next…'),
  )

  it('is printed', () => expect(shortJson(create())).toContain('{jobs: [{id: 29999'))
})
