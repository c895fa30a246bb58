import { expect, test } from 'vitest'
import type { Side } from '../../../../src/simulator/trace/calls/frame.ts'
import { StreamReader } from '../../../../src/simulator/trace/calls/stream-reader.ts'
import { preface } from '../../../../src/simulator/trace/wire/http2.ts'
import {
  data,
  end,
  envelope,
  headers,
  message,
  ping,
  request,
  reset,
  response,
  settings,
  status,
} from '../http2-frames.ts'

type Packet = [side: Side, bytes: string]

/** Lists what the packets begin, with its stream. */
function read(packets: readonly Packet[], isHttp2 = true): string[] {
  const reader = new StreamReader()
  return packets
    .flatMap(([side, bytes]) => reader.read({ bytes, isHttp2 }, side))
    .flatMap(({ frame }) => {
      const text = 'name' in frame ? frame.name : 'outcome' in frame ? frame.outcome : ''
      const words = [text, frame.hasFailed && 'fails'].filter(Boolean).join(' ')
      return words === '' ? [] : `${frame.stream ?? '-'} ${words}`
    })
}

const handshake: Packet[] = [
  ['server', settings],
  ['client', preface + settings],
]
const unary = (id: number, method: string) => request(id, method) + message(id) + end(id)
const [put, watch] = ['shop.v1.Store/Put', 'shop.v1.Store/Watch']

test.each<[string, Packet[], string[]]>([
  [
    'unary calls get their replies by stream',
    [
      ['client', unary(1, 'Put') + unary(3, 'Get')],
      ['server', response(3) + message(3) + status(3, 0)],
      ['server', status(1, 5)],
    ],
    [`1 ${put}`, '3 shop.v1.Store/Get', '3 ok', '1 error'],
  ],
  [
    'trailers can fail a call whose reply has begun',
    [
      ['client', unary(1, 'Put')],
      ['server', response(1) + message(1) + status(1, 10)],
    ],
    [`1 ${put}`, '1 ok', '1 fails'],
  ],
  [
    'early metadata is no reply',
    [
      ['client', unary(1, 'Put')],
      ['server', response(1)],
      ['client', ping(false)],
      ['server', message(1) + status(1, 0) + ping(true)],
    ],
    [`1 ${put}`, '-1 ping', '1 ok', '-1 ok'],
  ],
  [
    'later messages and ends are calls of their own',
    [
      ['client', request(1, 'Watch')],
      ['client', message(1)],
      ['server', response(1) + message(1) + message(1)],
      ['client', end(1)],
      ['server', status(1, 14)],
    ],
    [
      `1 ${watch}`,
      `1 message ${watch}`,
      '1 ok',
      `1 message ${watch}`,
      `1 end ${watch}`,
      `1 end ${watch} fails`,
    ],
  ],
  [
    'a message that flow control cuts, even within its length, counts once',
    [
      ['client', request(1, 'Put')],
      ...[...envelope('abc').repeat(2)].map((byte): Packet => ['client', data(1, byte)]),
    ],
    [`1 ${put}`, `1 message ${put}`, `1 message ${put}`],
  ],
  [
    'a reset cancels a call or fails it, unless it is over',
    [
      ['client', unary(1, 'Put') + unary(3, 'Put') + unary(5, 'Put')],
      ['client', reset(1, 8)],
      ['server', reset(3, 7) + status(5, 0) + reset(5, 0)],
    ],
    [`1 ${put}`, `3 ${put}`, `5 ${put}`, `1 cancel ${put}`, '3 error', '5 ok'],
  ],
  [
    'the pings of the two sides are apart',
    [
      ['client', ping(false)],
      ['server', ping(false)],
      ['client', ping(true)],
    ],
    ['-1 ping', '-2 ping', '-2 ok'],
  ],
  [
    'other requests are named as in HTTP/1',
    [
      ['client', headers(1, { ':method': 'GET', ':path': '/orders/17?a' }, true)],
      ['server', headers(1, { ':status': '404' })],
      ['server', data(1, 'no') + end(1)],
    ],
    ['1 GET /orders/*', '1 error'],
  ],
])('%s', (_, packets, expected) => {
  expect(read([...handshake, ...packets])).toEqual(expected)
})

test('a unary call is the same if its packets end within frames', () => {
  const bytes = preface + settings + unary(1, 'Put')
  const packets = [bytes.slice(0, 5), bytes.slice(5, -12), bytes.slice(-12)]
  expect(read(packets.map((it) => ['client', it]))).toEqual([`1 ${put}`])
})

test('the same bytes keep the names that saved failures hold unless a session has written them', () => {
  const packets: Packet[] = [
    ['client', preface + settings],
    ['server', settings],
    ['client', unary(1, 'Put')],
  ]
  expect(read(packets, false)).toEqual(['- data PRI', '- data', '- data'])
  expect(read(packets.slice(1), false)).toEqual(['- data', '- data'])
})

test('a peer that speaks HTTP/1 makes it a plain socket', () => {
  expect(
    read([
      ['server', settings],
      ['client', 'GET / HTTP/1.1\r\n\r\n'],
    ]),
  ).toEqual(['- data GET'])
})
