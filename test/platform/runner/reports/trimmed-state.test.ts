import { expect, it } from 'vitest'
import { trimState } from '../../../../src/platform/runner/reports/trimmed-state.ts'
import { serialize } from '../../../../src/simulator/data/serialize.ts'

it('a small state stays whole', () => {
  const state = { term: 1, log: [{ value: null }], peers: new Map([['a', []]]), at: new Date(0) }
  expect(trimState(state, 1_000)).toEqual(state)
})

it('a long list keeps its last items under their indexes, and the fields beside it', () => {
  const log = Array.from({ length: 1_000 }, (_, index) => ({ index }))
  const trimmed = trimState({ term: 1, log, role: 'leader' }, 500)
  expect(trimmed).toMatchObject({ term: 1, role: 'leader' })
  expect([...trimmed.log].at(-1)).toEqual(['999', { index: 999 }])
  expect(trimmed.log.get('…')).toBe(`${1_001 - trimmed.log.size} more`)
})

it('a cyclic state with long strings stays near its budget', () => {
  const list: unknown[] = ['x'.repeat(100_000)]
  list.push(list, list, list)
  expect(serialize(trimState({ list }, 2_000)).length).toBeLessThan(4_000)
})
