import { expect, it } from 'vitest'
import {
  findRacingStatements,
  findRolledBackWrites,
} from '../../../src/failures/explain/transactions.ts'

/** Each line is `connection: request → outcome`. Returns the indexes of those that `find` selects. */
function select(find: typeof findRolledBackWrites, lines: string[]): number[] {
  const calls = lines.map((line, at) => {
    const [connection, request, outcome] = line.split(/: | → /)
    const isWrite = /UPDATE|COMMIT/.test(outcome)
    const name = request.match(/^(update )?\w+/)[0]
    const commands = [{ request, outcome, isWrite }]
    return { protocol: 'postgres', connection, name, outcome: 'ok', request: { at }, commands }
  })
  const found = find(calls)
  return calls.flatMap((call, index) => (found.has(call) ? [index] : []))
}

const begin = (connection: string) => `${connection}: begin → BEGIN`
const update = (connection: string, table = 'stock') => `${connection}: update ${table} → UPDATE 1`
const commit = (connection: string) => `${connection}: commit → COMMIT`
const rollback = 'a: rollback → ROLLBACK'

it.each([
  ['a rollback', [begin('a'), update('a'), update('b'), rollback], [1]],
  ['a commit after an error', [begin('a'), update('a'), 'a: commit → ROLLBACK'], [1]],
  ['a commit', [begin('a'), update('a'), commit('a'), rollback], []],
  [
    'a rollback to a savepoint',
    [
      begin('a'),
      update('a'),
      'a: savepoint s → SAVEPOINT',
      'a: rollback to s → ROLLBACK',
      commit('a'),
    ],
    [],
  ],
  [
    'a commit in the call of a write',
    [begin('a'), update('a'), 'a: update stock; commit → UPDATE 1; COMMIT', rollback],
    [],
  ],
  ['a transaction in one call', ['a: begin; commit → BEGIN; COMMIT', update('a'), rollback], []],
])('only undone writes count as rolled back after %s', (_, lines, expected) => {
  expect(select(findRolledBackWrites, lines)).toEqual(expected)
})

it('two transactions race if they overlap and write one table, whatever commits between them', () => {
  const whole = (connection: string, table?: string) => [
    begin(connection),
    update(connection, table),
    commit(connection),
  ]
  const around = (lines: string[]) => [
    begin('a'),
    'a: select → 1 row',
    ...lines,
    update('a'),
    commit('a'),
  ]
  expect(select(findRacingStatements, around([...whole('b'), ...whole('c', 'log')]))).toEqual([
    1, 3, 8,
  ])
  expect(select(findRacingStatements, around(whole('c', 'log')))).toEqual([])
  expect(select(findRacingStatements, [...whole('a'), ...whole('b')])).toEqual([])
})
