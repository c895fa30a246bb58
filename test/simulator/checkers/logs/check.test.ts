import { describe, expect, it } from 'vitest'
import { readHistory } from '../../../../src/simulator/checkers/formats/history-reader.ts'
import { checkLogs, type LogOptions } from '../../../../src/simulator/checkers/logs/check.ts'

/**
 * Operations one after the other, such as `1 ok txn [[:send :x 1]] [[:send :x [0 1]]]`, in Jepsen's
 * notation.
 */
function checkOperations(operations: readonly (readonly unknown[])[], options: LogOptions = {}) {
  const lines = operations.flatMap(([process, type, f, given, returned = given]) => [
    `{:process ${process}, :type :invoke, :f :${f}, :value ${given}}`,
    `{:process ${process}, :type :${type}, :f :${f}, :value ${returned}}`,
  ])
  return checkLogs(readHistory(lines.join('\n')), options)
}

const listAnomalies = (operations: readonly (readonly unknown[])[]) =>
  checkOperations(operations).anomalies.flatMap(({ name, forbidden }) => (forbidden ? [name] : []))

const send = (process: number, value: number, offset: number | 'nil' = value) =>
  [process, 'ok', 'send', `[[:send :x ${value}]]`, `[[:send :x [${offset} ${value}]]]`] as const
const poll = (process: number, ...records: string[]) =>
  [process, 'ok', 'poll', '[[:poll]]', `[[:poll {:x [${records.join(' ')}]}]]`] as const
/** Sent by one process, in order. */
const sent = (count: number) => Array.from({ length: count }, (_, value) => send(0, value))

describe('logs', () => {
  it('are intact if each client polls everything that was sent, in order', () => {
    const operations = [...sent(4), poll(1, '[0 0]', '[1 1]'), poll(1), poll(1, '[2 2]', '[3 3]')]
    expect(checkOperations(operations, { drained: true })).toEqual({
      verdict: 'valid',
      anomalies: [],
    })
  })

  it('are checked if a poll returns a Map of logs', () => {
    const operation = {
      process: 'c',
      input: { f: 'poll', value: [['poll']] },
      output: [['poll', new Map([[0, [[0, 'never sent']]]])]],
      outcome: 'ok',
      invoked: 0,
      returned: 1,
    } as const
    expect(checkLogs([operation]).anomalies).toMatchObject([{ name: 'garbage-read' }])
  })

  it('may have gaps in their offsets', () => {
    expect(checkOperations([send(0, 1, 3), send(0, 2, 9), poll(1, '[3 1]', '[9 2]')]).verdict).toBe(
      'valid',
    )
  })

  it.each([
    [
      'inconsistent-offsets',
      [send(0, 1, 0), poll(1, '[0 1]'), send(0, 2, 0), poll(2, '[0 2]')],
      'x holds 2 at 0',
    ],
    ['duplicate', [send(0, 1), poll(1, '[1 1]', '[2 1]')], '1 appears in x at 1, 2.'],
    [
      'lost-write',
      [...sent(3), poll(1, '[0 0]', '[2 2]')],
      'sent 1 at 1 to x, and it was never polled',
    ],
    [
      'garbage-read',
      [send(0, 1), poll(1, '[1 1]', '[2 7]')],
      'got 7 at 2 of x, which was never sent',
    ],
    [
      'G1a',
      [[0, 'fail', 'send', '[[:send :x 1]]'], poll(1, '[0 1]')],
      'though its send had failed',
    ],
    [
      'precommitted-read',
      [[0, 'ok', 'txn', '[[:send :x 1] [:poll]]', '[[:send :x [0 1]] [:poll {:x [[0 1]]}]]']],
      'which it was still sending',
    ],
    [
      'nonmonotonic-poll',
      [...sent(2), poll(1, '[0 0]', '[1 1]'), poll(1, '[1 1]')],
      'got 1 at 1 of x after 1 at 1',
    ],
    [
      'poll-skip',
      [...sent(3), poll(2, '[1 1]'), poll(1, '[0 0]'), poll(1, '[2 2]')],
      'starting with 1 at 1',
    ],
    [
      'int-nonmonotonic-poll',
      [...sent(2), poll(1, '[1 1]', '[0 0]')],
      'got 0 at 0 of x after 1 at 1',
    ],
    ['int-poll-skip', [...sent(3), poll(2, '[1 1]'), poll(1, '[0 0]', '[2 2]')], 'skipping 1'],
    [
      'nonmonotonic-send',
      [send(0, 1, 5), send(0, 2, 4), poll(1, '[4 2]', '[5 1]')],
      'sent 2 at 4 of x after 1 at 5',
    ],
    [
      'int-nonmonotonic-send',
      [
        [0, 'ok', 'txn', '[[:send :x 1] [:send :x 2]]', '[[:send :x [5 1]] [:send :x [4 2]]]'],
        poll(1, '[4 2]', '[5 1]'),
      ],
      'sent 2 at 4 of x after 1 at 5',
    ],
  ])('show %s', (name, operations, message) => {
    const { verdict, anomalies } = checkOperations(operations)
    expect(verdict).toBe('invalid')
    const found = anomalies.find((anomaly) => anomaly.name === name)
    expect(found?.examples[0]).toContain(message)
    expect(
      checkOperations(operations, { allow: anomalies.map((anomaly) => anomaly.name) }).verdict,
    ).toBe('valid')
  })

  it('may interleave other records with the sends of a transaction', () => {
    const both = [
      0,
      'ok',
      'txn',
      '[[:send :x 1] [:send :x 3]]',
      '[[:send :x [1 1]] [:send :x [3 3]]]',
    ]
    const { verdict, anomalies } = checkOperations([
      both,
      send(2, 2),
      poll(1, '[1 1]', '[2 2]', '[3 3]'),
    ])
    expect(verdict).toBe('valid')
    expect(anomalies.map(({ name }) => name)).toEqual(['int-send-skip'])
  })

  it('may have unpolled records, unless they were drained', () => {
    const operations = [...sent(2), poll(1, '[0 0]')]
    expect(checkOperations(operations).verdict).toBe('valid')
    expect(checkOperations(operations, { drained: true }).verdict).toBe('invalid')
  })

  it('are unknown if no record was polled', () => {
    expect(checkOperations(sent(2)).verdict).toBe('unknown')
  })
})

describe('a client', () => {
  it('starts afresh in a log that was unassigned in between', () => {
    const assign = (keys: string) => [1, 'ok', 'assign', keys] as const
    const again = (keys: string) => [
      ...sent(2),
      assign('[:x]'),
      poll(1, '[0 0]'),
      assign(keys),
      assign('[:x]'),
      poll(1, '[0 0]'),
    ]
    expect(checkOperations(again('[:y]')).verdict).toBe('valid')
    expect(checkOperations(again('[:x :y]')).verdict).toBe('invalid')
  })

  it('that subscribed may jump between polls, but not within one', () => {
    const subscribed = [
      ...sent(3),
      [1, 'ok', 'subscribe', '[:x]'],
      poll(1, '[0 0]', '[1 1]'),
      poll(1, '[0 0]'),
    ]
    expect(checkOperations(subscribed).verdict).toBe('valid')
    expect(checkOperations([...subscribed, poll(1, '[2 2]', '[1 1]')]).verdict).toBe('invalid')
  })

  it('may retry an unacknowledged send', () => {
    const lost = [0, 'info', 'send', '[[:send :x 1]]'] as const
    expect(checkOperations([lost, send(2, 1, 8), poll(1, '[7 1]', '[8 1]')]).verdict).toBe('valid')
  })
})

it('an invalid log operation is rejected with an example of a valid one', () => {
  expect(() => checkOperations([[0, 'ok', 'read', 'nil', '1']])).toThrow(
    "{ f: 'poll', value: [['poll']] }, got",
  )
  expect(() => checkOperations([[0, 'ok', 'send', '[[:send :x 1]]', '[[:send :x 7]]']])).toThrow(
    '[offset, value], got 7 of x',
  )
})

describe('a send that is acknowledged without an offset', () => {
  it('has the offset at which it was polled', () => {
    const operations = [send(0, 1, 'nil'), send(0, 2, 'nil'), poll(1, '[0 2]', '[1 1]')]
    expect(listAnomalies(operations)).toEqual(['nonmonotonic-send'])
  })

  it('does not hide the order of the sends around it', () => {
    const operations = [send(0, 5), send(0, 1, 'nil'), send(0, 4)]
    expect(listAnomalies(operations)).toEqual(['nonmonotonic-send'])
  })

  it('is lost if only a later send of its client was polled', () => {
    const laterBy = (process: number) => [send(0, 1, 'nil'), send(process, 2), poll(1, '[2 2]')]
    expect(listAnomalies(laterBy(0))).toEqual(['lost-write'])
    expect(listAnomalies(laterBy(2))).toEqual([])
  })
})

it('a record that is polled without an offset has the offset of its send', () => {
  expect(listAnomalies([...sent(2), poll(1, '[nil 1]', '[nil 0]')])).toEqual([
    'int-nonmonotonic-poll',
  ])
})

it('a transaction that resends a value may poll the earlier copy, but not its own', () => {
  const unacknowledged = [0, 'info', 'send', '[[:send :x 1]]']
  const resend = (polled: number) => [
    1,
    'ok',
    'txn',
    '[[:send :x 1] [:poll]]',
    `[[:send :x [8 1]] [:poll {:x [[${polled} 1]]}]]`,
  ]
  expect(listAnomalies([unacknowledged, resend(7)])).toEqual([])
  expect(listAnomalies([resend(8), unacknowledged])).toEqual(['precommitted-read'])
})

it.each([
  ['an indeterminate poll', [[1, 'info', 'poll', '[[:poll]]'], poll(1, '[0 0]')]],
  ['an indeterminate assign', [[1, 'info', 'assign', '[:x]'], poll(1, '[0 0]')]],
  ['its last poll before an assign', [poll(1, '[0 0]'), [1, 'ok', 'assign', '[:x]']]],
])('a subscriber may jump after %s', (_name, between) => {
  const operations = [...sent(1), [1, 'ok', 'subscribe', '[:x]'], ...between, poll(1, '[0 0]')]
  expect(listAnomalies(operations)).toEqual([])
})
