import { describe, expect, test } from 'vitest'
import { frame, int32 } from '../../../../src/real-code/databases/postgres/messages.ts'
import type { FrameReader, Side } from '../../../../src/simulator/trace/calls/frame.ts'
import { maskIds, nameSql, normalizeSql } from '../../../../src/simulator/trace/calls/names.ts'
import { StreamReader } from '../../../../src/simulator/trace/calls/stream-reader.ts'

/** Who writes, what, and the names and outcomes that this completes. */
type Step = readonly [side: Side, bytes: string, ...expected: string[]]

const resp = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`
const ready = frame('Z', 'I')
const execute = frame('B', '\0s1\0') + frame('E') + frame('S')
const chunked = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n'

const dialogues: Record<string, readonly Step[]> = {
  HTTP: [
    ['client', 'POST /orders/17?x=1 HTTP/1.1\r\nContent-Length: 4\r\n\r\nGET ', 'POST /orders/*'],
    ['server', `HTTP/1.1 100 Continue\r\n\r\n${chunked}\r\n2\r\nab\r\n0\r\n\r\n`, 'ok'],
    ['client', 'HEAD /a HTTP/1.1\r\n\r\nGET /feed HTTP/1.1\r\n\r\n', 'HEAD /a', 'GET /feed'],
    ['server', 'HTTP/1.1 503 No\r\nContent-Length: 9\r\n\r\n', 'error'],
    ['server', `${chunked}Content-Type: text/event-stream\r\n\r\n1\r\na\r\n`, 'ok', 'event'],
  ],
  WebSocket: [
    ['client', 'GET /ws HTTP/1.1\r\nUpgrade: websocket\r\n\r\n', 'GET /ws'],
    ['server', 'HTTP/1.1 101 OK\r\nUpgrade: websocket\r\n\r\n\x89\0', 'ok', 'ping'],
    ['client', '\x81\x83\x01\x01\x01\x01FDU', 'message GET'],
    ['server', `\x81\x7e\x01\0${'42["chat",1]'.padEnd(256)}`, 'message chat'],
  ],
  PostgreSQL: [
    ['client', `${int32(9)}\0\x03\0\0\0`, 'login'],
    ['server', frame('R', int32(0)) + ready, 'ok'],
    ['client', frame('P', 's1\0DELETE FROM jobs WHERE id = $1\0') + execute, 'delete from jobs'],
    ['server', frame('A') + frame('C', 'DELETE 0\0') + ready, 'notification', 'empty'],
    ['client', execute + frame('Q', 'COMMIT\0'), 'delete from jobs', 'commit'],
    ['server', frame('C', 'DELETE 10\0') + ready + frame('E', 'SFATAL\0'), 'ok', 'error'],
  ],
  Redis: [
    ['client', resp('auth', 'secret') + resp('get', 'user:alice'), 'AUTH', 'GET user:*'],
    ['server', '+OK\r\n$-1\r\n', 'ok', 'empty'],
    ['client', resp('evalsha', 'ab12', '1', 'lock', 'a\r\nb'), 'EVAL lock'],
    ['server', '-NOSCRIPT\r\n', 'error'],
    ['client', resp('subscribe', 'a', 'b') + resp('ping'), 'SUBSCRIBE a', 'PING'],
    ['server', resp('subscribe', 'a') + resp('subscribe', 'b'), 'ok'],
    ['server', resp('message', 'a', 'hi') + resp('pong', ''), 'message', 'ok'],
  ],
}

function read(reader: StreamReader, side: Side, packets: readonly string[]): string[] {
  return packets
    .flatMap((bytes) => reader.read({ bytes }, side))
    .flatMap(({ frame }) =>
      'name' in frame ? frame.name : 'outcome' in frame ? frame.outcome : [],
    )
}

describe.each(Object.entries(dialogues))('%s', (_, steps) => {
  test('is divided into named calls and their replies', () => {
    const reader = new StreamReader()
    for (const [side, bytes, ...expected] of steps)
      expect(read(reader, side, [bytes])).toEqual(expected)
  })

  test('gives the same calls if the packets after the first hold one byte each', () => {
    const reader = new StreamReader()
    for (const [index, [side, bytes, ...expected]] of steps.entries())
      expect(read(reader, side, index === 0 ? [bytes] : [...bytes])).toEqual(expected)
  })
})

const large = 'x'.repeat(60_000)
const [upgrade, upgraded] = dialogues.WebSocket!
const login = dialogues.PostgreSQL!.slice(0, 2)
const get: Step = ['client', 'GET / HTTP/1.1\r\n\r\n']

test.each<[string, readonly Step[], Side, string]>([
  ['an HTTP head', [get], 'server', `HTTP/1.1 204 OK\r\na: ${large}\r\n\r\n`],
  ['an HTTP chunk', [get], 'server', `${chunked}\r\nea60\r\n${large}\r\n0\r\n\r\n`],
  ['HTTP trailers', [get], 'server', `${chunked}\r\n0\r\na: ${large}\r\n\r\n`],
  ['a WebSocket message', [upgrade!, upgraded!], 'server', `\x81\x7e\xea\x60${large}`],
  ['a query', login, 'client', frame('Q', `${large}\0`)],
  ['a batch of many messages', login, 'client', frame('d', 'x'.repeat(95)).repeat(600) + execute],
  ['a row', [...login, ['client', execute]], 'server', frame('D', large) + ready],
  ['a notification', login, 'server', frame('A', large)],
  ['a Redis value', [['client', resp('ping')]], 'client', resp('set', 'k', large)],
  ['a Redis line', [['client', resp('ping')]], 'server', `+${large}\r\n`],
  ['a Redis list', [['client', resp('ping')]], 'server', resp(...Array(6_000).fill('abcd'))],
])('%s in many packets is inspected a fixed number of times', (_, steps, side, message) => {
  const reader = new StreamReader()
  for (const [sender, bytes] of steps) reader.read({ bytes }, sender)
  const frameReader: FrameReader = Reflect.get(reader, 'reader')
  const readFrame = frameReader.read.bind(frameReader)
  let inspected = 0
  frameReader.read = (bytes, sender) => {
    inspected += bytes.length
    return readFrame(bytes, sender)
  }
  const frames = message.match(/.{1,256}/gs)!.flatMap((bytes) => reader.read({ bytes }, side))
  expect(frames.map(({ bytes }) => bytes).join('')).toBe(message)
  expect(inspected).toBeLessThan(3 * message.length)
})

test('a side that waits for the rest of a frame is read again once the other side is broken', () => {
  const reader = new StreamReader()
  expect(read(reader, 'client', ['*1\r\n$99\r\na'])).toEqual([])
  read(reader, 'server', ['*x\r\n'])
  expect(read(reader, 'client', ['b'])).toHaveLength(1)
})

test('each packet of an unknown or broken protocol is a message', () => {
  const packets = ['{"type":"join","id":7}\n', 'PUT k v\n', '\x01\x02']
  expect(read(new StreamReader(), 'client', packets)).toEqual(['data join', 'data PUT', 'data'])
  expect(read(new StreamReader(), 'client', [resp('ping'), '*x\r\n'])).toEqual(['PING', 'data'])
})

test.each([
  ['/v2/lineItems/3f2a-bc/pay', '/v2/lineItems/*/pay'],
  ['/users/a@example.com', '/users/*'],
  ['data.json.8123.tmp', 'data.json.*.tmp'],
])('%s is named %s', (text, name) => expect(maskIds(text)).toBe(name))

test.each([
  [`/* a */ INSERT INTO "orders" VALUES (1) ON CONFLICT DO UPDATE SET a = 1`, 'insert into orders'],
  [`select 'update x' from app.jobs for update skip locked`, 'select from app.jobs'],
  ['with j as (select from due for update skip locked) update jobs set a = 1', 'update jobs'],
  ['select pg_advisory_lock(42)', 'select pg_advisory_lock'],
  ['SAVEPOINT s17', 'savepoint'],
])('%s is named %s', (sql, name) => expect(nameSql(normalizeSql(sql))).toBe(name))

test.each(Object.entries(dialogues))(
  'the frames of %s keep their bytes across packets',
  (_, steps) => {
    const reader = new StreamReader()
    for (const [index, [side, bytes]] of steps.entries()) {
      const frames = (index === 0 ? [bytes] : [...bytes]).flatMap((data) =>
        reader.read({ bytes: data }, side),
      )
      expect(frames.map((located) => located.bytes).join('')).toBe(bytes)
      for (const located of index === 0 ? [] : frames)
        expect(located.packetOffset).toBe(1 - located.bytes.length)
    }
  },
)
