import { describe, expect, it } from 'vitest'
import { JepsenLogReader } from '../../../../src/simulator/checkers/formats/jepsen-log.ts'

function parseInChunks(text: string, length = text.length) {
  const reader = new JepsenLogReader()
  const found = []
  for (let i = 0; i < text.length; i += length)
    found.push(...reader.push(text.slice(i, i + length)))
  return [...found, ...reader.finish()]
}

describe("Jepsen's log", () => {
  it.each([
    ['0 :ok :read "a\u2028b"', { process: '0', type: 'ok', f: 'read', value: 'a\u2028b' }],
    ['0\t:invoke\t:read\tnil', { process: '0', type: 'invoke', f: 'read', value: null }],
    [
      'INFO  jepsen.util - 12\t:ok\t:cas\t[3 0]',
      { process: '12', type: 'ok', f: 'cas', value: [3, 0] },
    ],
    [
      '2024-05-01 10:00:00,123{GMT}\tINFO\t[jepsen worker 4] jepsen.util: 4\t:info\t:write\t:timed-out',
      { process: '4', type: 'info', f: 'write', value: 'timed-out' },
    ],
    [
      '3 :fail :cas [1 2] org.postgresql.util.PSQLException: ERROR (x',
      { process: '3', type: 'fail', f: 'cas', value: [1, 2] },
    ],
    [
      '7\t:ok\t:txn\t[[:r 5 [1 2]] [:append 5 3]]\r',
      {
        process: '7',
        type: 'ok',
        f: 'txn',
        value: [
          ['r', 5, [1, 2]],
          ['append', 5, 3],
        ],
      },
    ],
    [
      ':nemesis\t:info\t:start\tnil',
      { process: ':nemesis', type: 'info', f: 'start', value: null },
    ],
    ['1 :invoke :acquire', { process: '1', type: 'invoke', f: 'acquire' }],
    ['c1 :invoke :read nil', { process: 'c1', type: 'invoke', f: 'read', value: null }],
    ['INFO - db-2/7 :ok :read 7', { process: 'db-2/7', type: 'ok', f: 'read', value: 7 }],
    ['"client one" :ok :read 7', { process: 'client one', type: 'ok', f: 'read', value: 7 }],
  ])('parses the line %j as an operation', (line, value) => {
    expect(parseInChunks(`${line}\n`)).toEqual([{ value, line: 1 }])
  })

  it('skips other lines, but counts them', () => {
    const text =
      'INFO jepsen.core - Worker 0 starting\n\n0 :invoke :read nil\nWARN at foo :ok bar\n0 :ok :read 3'
    expect(parseInChunks(text).map(({ line }) => line)).toEqual([3, 5])
    for (const length of [1, 2, 7]) expect(parseInChunks(text, length)).toEqual(parseInChunks(text))
  })

  it.each(['\n', '\r\n', '\r'])('may end its lines with %j', (end) => {
    const text = `0 :invoke :read nil${end}0 :ok :read 3${end}`
    for (const length of [1, 20, 99])
      expect(parseInChunks(text, length).map(({ line }) => line)).toEqual([1, 2])
  })

  it.each([
    '1 :invok :read nil',
    '1 invoke read nil',
    'bob invoke read nil',
    '0 :OK :read 7',
    '0,:ok,:read,7',
    '0 :read 7',
    ':ok :read 7',
    '0 :ok',
    '0 :o',
  ])('refuses the damaged line %j instead of skipping it', (line) => {
    expect(() => parseInChunks(`0 :invoke :read nil\n${line}\n`)).toThrow(
      /^line 2: expected an operation like/,
    )
  })

  it('skips messages that only mention operations', () => {
    const messages = [
      'Worker 0 starting',
      'INFO read 5 files',
      'got :fail response',
      ':op {:process 0 :f :read}',
    ]
    expect(parseInChunks(['0 :invoke :read nil', ...messages].join('\n'))).toHaveLength(1)
  })

  it('is rejected if a value is malformed or there is no operation', () => {
    expect(() => parseInChunks('x\n0 :invoke :write [1\n')).toThrow(
      /^line 2: expected the `\[` that is opened here to be closed\.$/,
    )
    expect(() => parseInChunks('hello\nworld\n')).toThrow(
      /^line 1: expected operations .* got none in the whole text\.$/,
    )
  })
})
