import { expect, it } from 'vitest'
import {
  formatAddress,
  parseAddress,
  parseResponse,
} from '../../../src/real-code/external/protocol.ts'

it.each([
  ['', /one JSON object/],
  ['[]', /one JSON object/],
  ['{\n"step":2}', /one JSON object/],
  ['{}', /"step": 2/],
  ['{"step":1}', /"step": 2/],
  ['{"step":2,"sends":[]}', /"sends" is none/],
  ['{"step":2,"constructor":1}', /"constructor" is none/],
  ['{"step":2,"send":[{"to":2,"message":{"type":"a"}}]}', /"send" must/],
  ['{"step":2,"send":[{"to":"n2","message":{}}]}', /"send" must/],
  ['{"step":2,"timers":{"a":0.15}}', /"timers" must/],
  ['{"step":2,"timers":{"a":[2,1]}}', /"timers" must/],
  ['{"step":2,"write":[]}', /"write" must/],
  ['{"step":2,"output":[1]}', /"output" must/],
  ['{"step":2,"state":{"disk":1}}', /"state" must/],
  ['{"step":2,"write":{"id":-9007199254740993}}', /rounded/],
])('the response %j is refused', (line, message) => {
  expect(() => parseResponse(line, 2)).toThrow(message)
})

it('the response to a boot states the version', () => {
  for (const line of ['{"step":1}', '{"step":1,"protocol":2}'])
    expect(() => parseResponse(line, 1)).toThrow(/"protocol": 1/)
})

it('null effects, long fractions and digits in strings are accepted', () => {
  const response = { step: 2, send: null, write: { a: '" 9007199254740993', b: 0.1 + 0.2 } }
  expect(parseResponse(JSON.stringify(response), 2)).toEqual(response)
})

it('messages are sorted by recipient, and otherwise keep their order', () => {
  const send = ['n3', 'n2', 'n3'].map((to, index) => ({ to, message: { type: `m${index}` } }))
  expect(parseResponse(JSON.stringify({ step: 2, send }), 2).send).toEqual([
    send[1],
    send[0],
    send[2],
  ])
})

it('an address identifies a node or a connection, and a call', () => {
  for (const node of ['c1', 'c1~n1#3'])
    for (const call of [0, 7])
      expect(parseAddress(formatAddress({ node, call }))).toEqual({ node, call })
})
