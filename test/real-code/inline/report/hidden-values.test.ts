import { createServer } from 'node:http'
import { PassThrough } from 'node:stream'
import { expect, it } from 'vitest'
import { listCapturedVariables } from '../../../../src/real-code/inline/report/hidden-values.ts'
import { ObjectSnapshot } from '../../../../src/real-code/inline/report/object-snapshot.ts'

it('copies private fields, also inherited ones, and runs no getter or proxy trap', () => {
  class Base {
    #terms = new Map([['n1', 2]])
    get terms() {
      return expect.unreachable(String(this.#terms))
    }
  }
  class Log extends Base {
    _entries = [{ data: 'a' }]
    self = this
    remote = new Proxy({}, { ownKeys: () => expect.unreachable() })
  }
  expect(new ObjectSnapshot(new Log()).copy()).toEqual({
    '#terms': { n1: 2 },
    _entries: [{ data: 'a' }],
  })
})

it("replaces Node's own objects and functions by placeholders", () => {
  const client = {
    server: createServer(),
    body: new PassThrough(),
    reply: Promise.resolve(),
    onDone() {},
  }
  expect(new ObjectSnapshot(client).copy()).toEqual({
    server: '<handle>',
    body: '<stream>',
    reply: '<promise>',
    onDone: '<function>',
  })
})

it('lists only the variables that a function uses', () => {
  const create = (key: string, size: number, entry: object) => [
    (map: Map<string, object>) => map.set(key, entry).size,
    () => size,
  ]
  expect(Object.fromEntries(listCapturedVariables(create('k', 3, { id: 1 })[0]!))).toEqual({
    key: 'k',
    entry: { id: 1 },
  })
})

it('a captured variable is undefined until it is initialized', () => {
  const early = 1n
  const read = () => [early, late]
  const listVariables = () => Object.fromEntries(listCapturedVariables(read))
  expect(listVariables()).toEqual({ early, late: undefined })
  const late = {}
  expect(listVariables().late).toBe(late)
})
