import { expect, it } from 'vitest'
import { readHistory } from '../../../../src/simulator/checkers/formats/history-reader.ts'
import { checkSetFull } from '../../../../src/simulator/properties/jepsen/set-full.ts'

/** Events such as `1 invoke add 7`, or `2 ok read [7]`, a process each. */
function checkEvents(events: readonly string[], linearizable = false, initial?: unknown[]) {
  const lines = events.map((event) => {
    const [process, type, f, ...value] = event.split(' ')
    return `{:process ${process}, :type :${type}, :f :${f}, :value ${value.join(' ') || 'nil'}}`
  })
  return checkSetFull(readHistory(lines.join('\n')), { linearizable, initial })
}

const added = ['0 invoke add 7', '0 ok add 7']
const read = (elements: string) => ['1 invoke read', `1 ok read ${elements}`]

it('an element that was added and appears in the final read is stable', () => {
  expect(checkEvents([...added, ...read('[7]')], true)).toMatchObject({
    verdict: 'valid',
    details: { stable: 1 },
  })
})

it.each([
  ['once it was added', [...added, ...read('[]')]],
  [
    'once it was read, whatever became of its add',
    ['0 invoke add 7', ...read('[7]'), ...read('[]')],
  ],
])('an element is lost if it stays missing %s', (_when, events) => {
  const { verdict, explanation } = checkEvents(events)
  expect(verdict).toBe('invalid')
  expect(explanation).toMatch(
    /^Permanently lost: 1 of 1 elements\.\n7 was there when operation \d .* invoked later/,
  )
})

it('a temporarily missing element is an error only in a linearizable set', () => {
  const events = [...added, ...read('[]'), ...read('[7]')]
  expect(checkEvents(events).verdict).toBe('valid')
  expect(checkEvents(events, true).verdict).toBe('invalid')
})

it('a read that began before an element was known may miss it', () => {
  const events = ['1 invoke read', ...added, '1 ok read []']
  expect(checkEvents(events, true).verdict).toBe('unknown')
  expect(checkEvents([...events, ...read('[7]')], true).verdict).toBe('valid')
})

it('a duplicate element is an error', () => {
  expect(checkEvents([...added, ...read('[7 7]')]).verdict).toBe('invalid')
})

it('elements of one set are not missing from another (independent keys)', () => {
  const read = (key: string, elements: string) => [
    `1 invoke read [${key} nil]`,
    `1 ok read [${key} ${elements}]`,
  ]
  const events = ['0 invoke add [1 7]', '0 ok add [1 7]', '0 invoke add [2 7]', '0 ok add [2 7]']
  expect(checkEvents([...events, ...read('1', '[7]'), ...read('2', '[7]')], true).verdict).toBe(
    'valid',
  )
  expect(checkEvents([...events, ...read('1', '[7]'), ...read('2', '[]')]).verdict).toBe('invalid')
})

it.each(['info', 'fail'])('a retry that ends with %s does not undo an acknowledged add', (type) => {
  const retry = ['2 invoke add 7', `2 ${type} add 7`]
  expect(checkEvents([...added, ...retry, ...read('[]')]).verdict).toBe('invalid')
  expect(checkEvents([...added, ...retry, ...read('[7]')]).verdict).toBe('valid')
})

it('an initial element can be lost', () => {
  expect(checkEvents([...added, ...read('[5 7]')], false, [5]).verdict).toBe('valid')
  expect(checkEvents([...added, ...read('[7]')], false, [5]).details.lost).toEqual([5])
})

it.each([
  ['failed', ['0 invoke add 7', '0 fail add 7', ...read('[7]')]],
  ['began later', [...read('[7]'), ...added]],
])('an add that %s does not explain a read', (_what, events) => {
  expect(checkEvents(events, false, []).verdict).toBe('invalid')
  expect(checkEvents(events, false, [7]).verdict).toBe('valid')
  expect(checkEvents(events).verdict).toBe('unknown')
})
