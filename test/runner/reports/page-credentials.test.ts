import { expect, it } from 'vitest'
import { createWithoutCredentials } from '../../../src/runner/reports/page-credentials.ts'
import { listChildren } from '../../../src/simulator/data/kind.ts'
import { readPageOfTest } from './page-data.ts'

/** Joins all keys, strings and bytes in a value. */
function flatten(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString()
  if (typeof value !== 'object' || value === null) return String(value)
  const parts = value instanceof Map ? [...value] : listChildren(value)
  return [...Object.keys(value), ...parts.map(flatten)].join('\n')
}

const hide = <Data>(data: Data) => createWithoutCredentials(() => data)

it("a test's page has no credential in its fields, calls, traffic, logs, error or source", {
  tags: 'slow',
}, () => {
  const values = ['field-4711', 'client-4711', 'task-4711', 'header-4711', 'saved-4711']
  const preamble = `import { createServer } from 'node:http'
  const values = ${JSON.stringify(values)}
  class Client {
    options = { token: values[1] }
    async connect() {}
  }
  class Service {
    #apiKey = values[0]
    client = new Client()
    log() {
      console.log('starts with', this.#apiKey)
    }
  }`
  const { html, failure, recording } = readPageOfTest(
    preamble,
    `const db = sim.fake('db', { async put() {} })
    sim.node('web', () => createServer((_, response) => response.end(values.join())).listen(80))
    const app = sim.node('app', (node) => {
      node.save('password', values[4])
      return new Service()
    })
    await app.run((service) => service.log())
    for (const password of [values[2]])
      await app.run(() => db.put(Buffer.from(password), Buffer.from(password.repeat(900))))
    await fetch('http://web', { headers: { authorization: 'Bearer ' + values[3] } })
    throw new Error('refused ' + values[0])`,
  )
  const contents = html + flatten([failure, recording])
  expect(contents).toMatch(/const values = \["<secret \w+>"/)
  expect(recording.annotations!.logs[0]!.text).toMatch(/^starts with <secret \w+>$/)
  expect(values.filter((value) => contents.includes(value))).toEqual([])
})

it("a program's page has no credential that its report hides in a file", { tags: 'slow' }, () => {
  const app = `import { writeFileSync } from 'node:fs'
    setTimeout(() => {
      writeFileSync('state.json', JSON.stringify({ config: { token: process.env.VALUE } }))
      console.log('uses', process.env.VALUE)
    }, 1)`
  const { html, failure, recording } = readPageOfTest(
    "import { program } from 'lightcone/host'",
    `sim.node('app', program('./app.mjs', { env: { VALUE: 'file-4711' } }))
    await sim.sleep(seconds(1))
    assert.fail()`,
    { 'app.mjs': app },
  )
  expect(flatten(recording)).toContain('uses <secret')
  expect((html + flatten([failure, recording])).includes('file-4711')).toBe(false)
})

it.each([
  ['a field', { user: { password: 'zq' } }],
  ['a map', new Map([['apiKey', 'zq']])],
  ['JSON', 'POST / {"password":"zq"}'],
  ['JSON in a string', JSON.stringify({ body: '{"password":"zq"}' })],
  ['settings in JSON', 'POST / {"config":{"token":"zq-123456"}}'],
  ['code', "const API_KEY = 'zq'"],
  ['a header', 'GET / HTTP/1.1\r\nX-Auth-Token: zq\r\n\r\n'],
  ['a URL', 'redis://:zq@cache'],
  ['the code of a call', { $method: 'open({token: "zq"}).get' }],
  ['bytes', Buffer.from('{"secret":"zq"}')],
])('a credential is recognized by its name in %s', (_, data) => {
  expect(flatten(data)).toContain('zq')
  expect(flatten(hide(data))).not.toContain('zq')
})

const secret = 'pä "s/w'

it.each([
  ['as it is', secret],
  ['escaped', JSON.stringify(secret).slice(1, -1)],
  ['in a path', encodeURIComponent(secret)],
  ['in a form', encodeURIComponent(secret).replace('%20', '+')],
  ['as UTF-8', Buffer.from(secret).toString('latin1')],
  ['as base64', Buffer.from(secret).toString('base64')],
])('a copy of a credential is hidden %s, also in keys', (_, copy) => {
  const list = (text: string) => [`(${text})`, { [text]: 1 }, new Map([[text, new Set([text])]])]
  const hidden = hide({ copies: list(copy), secret })
  expect(hidden.copies).toEqual(list(hidden.secret))
})

it('a piece of a long credential is hidden, and a packet keeps its length', () => {
  const privateKey = 'abcdefghijklmnopqrstuvwxyz0123456789'
  const piece = privateKey.slice(5, 25)
  const hidden = hide({ privateKey, text: `${piece}…`, bytes: `$20\r\n${piece}\r\n` })
  expect(hidden.text).toBe(`${hidden.privateKey}…`)
  expect(hidden.bytes).toBe(`$20\r\n${'*'.repeat(20)}\r\n`)
})

it('a credential that is an ordinary word is hidden in quotes, and stays in names', () => {
  const { password, texts } = hide({ password: 'test', texts: ['test', "login('test') a.test.ts"] })
  expect(texts).toEqual(['test', `login('${password}') a.test.ts`])
})
