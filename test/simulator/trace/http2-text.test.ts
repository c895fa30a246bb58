import { expect, test } from 'vitest'
import { nameRealMessage } from '../../../src/protocols/conformance/message-names.ts'
import { createDataPacket, withTcpData } from '../../../src/simulator/node/packet.ts'
import { isControlPacket } from '../../../src/simulator/trace/http2-text.ts'
import { formatMessageOrData } from '../../../src/simulator/trace/message-text.ts'
import { preface } from '../../../src/simulator/trace/wire/http2.ts'
import {
  data,
  end,
  headers,
  message,
  ping,
  request,
  reset,
  response,
  settings,
  status,
} from './http2-frames.ts'

const format = (bytes: string) => formatMessageOrData(createDataPacket(bytes, true), 200)

test.each([
  [
    settings + request(1, 'Put') + message(1) + end(1),
    'shop.v1.Store/Put {1: 1}',
    'shop.v1.Store/Put',
  ],
  [response(1) + message(1, '') + status(1, 0, 'OK'), 'OK {}', 'reply'],
  [status(1, 5, 'n%C3%B6%20key') + response(3) + message(3), 'NOT_FOUND "nö key"; {1: 1}', 'reply'],
  [message(1, '{"a":1}') + message(1), '{"a":1}, {1: 1}', ''],
  [reset(1, 8), 'RST_STREAM CANCEL', ''],
  [headers(1, { ':status': '404' }) + data(1, 'no'), "404 'no'", 'reply'],
])('%j is printed as %s', (bytes, text, name) => {
  expect(format(bytes)).toBe(text)
  expect(nameRealMessage(createDataPacket(bytes, true))).toBe(name)
})

test.each([
  [preface + settings + settings, 'HTTP/2 settings'],
  [ping(false) + ping(true), 'ping, pong'],
  [response(1), 'metadata'],
  [status(1, 0), 'the status OK'],
  [end(1) + reset(1, 0), 'the end of a stream'],
])('%j only controls the connection', (bytes, text) => {
  expect(format(bytes)).toBe(text)
  expect([true, false].map((isHttp2) => isControlPacket(createDataPacket(bytes, isHttp2)))).toEqual(
    [true, false],
  )
})

test('the rest of a frame is not taken for frames', () => {
  const rest = withTcpData(createDataPacket('', true), '\0'.repeat(18))
  expect(rest).toMatchObject({ isHttp2: true })
  expect(isControlPacket(rest)).toBe(false)
})

test.each([
  ['\x08\x96\x01\x12\x03h\xc3\xa9', '{1: 150, 2: "hé"}'],
  [`\x08${'\xff'.repeat(9)}\x01`, '{1: -1}'],
  ['\x08\x81\x80\x80\x80\x80\x80\x80\x80\x10', '{1: 1152921504606846977}'],
  ['\x0a\x02\x08\x01\x0a\x03\x0a\x01a', '{1: [{1: 1}, {1: "a"}]}'],
  [`\x0a\x2a\x0a\x28${'a'.repeat(40)}`, `{1: {1: "${'a'.repeat(40)}"}}`],
  ['\x0a\x02\xff\0\x15\0\0\x80\x3f', '{1: <hex ff00>, 2: <hex 0000803f>}'],
  ['\x0a\x05a', "'\\n\\x05a'"],
])('the message %j has the fields %s', (bytes, text) => {
  expect(format(message(1, bytes))).toBe(text)
})
