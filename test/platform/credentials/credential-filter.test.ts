import { inspect } from 'node:util'
import { defineNode, scenario, simulate, uniform } from 'lightcone'
import { expect, it } from 'vitest'
import { CredentialFilter } from '../../../src/platform/credentials/credential-filter.ts'
import { formatCommand } from '../../../src/platform/shell-command.ts'
import { listChildren } from '../../../src/simulator/data/kind.ts'
import { describeSecret } from '../../../src/simulator/trace/credentials.ts'
import { inlineProgram } from '../../real-code/programs/inline-programs.ts'
import { readPageOfTest } from '../runner/reports/page-data.ts'

/** Joins all keys, strings and bytes in a value. */
function flatten(value: unknown): string {
  if (value instanceof Uint8Array) return Buffer.from(value).toString()
  if (typeof value !== 'object' || value === null) return String(value)
  const parts = value instanceof Map ? [...value] : listChildren(value)
  return [...Object.keys(value), ...parts.map(flatten)].join('\n')
}

const hide = <Data>(data: Data) => new CredentialFilter().hide(data)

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
  expect(recording.logs![0]!.text).toMatch(/^starts with <secret \w+>$/)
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

it("a test's page hides a credential of the environment, and says so", { tags: 'slow' }, () => {
  const { html, failure, recording } = readPageOfTest(
    "process.env.BOT_TOKEN = ['env', 4711].join('-')",
    `console.log('uses', process.env.BOT_TOKEN)
    assert.fail()`,
  )
  expect(recording.logs![0]!.text).toMatch(/^uses <secret \w+>$/)
  expect((html + flatten([failure, recording])).includes('env-4711')).toBe(false)
  expect(html.includes('To see them, set LIGHTCONE_SHOW_SECRETS=1')).toBe(true)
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
  ['a query string', 'GET /session?user=ann&pwd=zq'],
  ['a nested form', 'user%5Bpassword%5D=zq'],
  ['an encoded URL', `GET /?next=${encodeURIComponent('/login?password=zq-123456')}`],
  ['a multipart form', 'name="password"\r\n\r\nzq\r\n--b'],
  ['a log', 'password: zq-123456 is wrong'],
  ['a coloured log', 'password: \x1b[32m"zq-123456"\x1b[39m'],
  ['an inspected map', inspect(new Map([['password', 'zq']]))],
  ['a scheme', "authorization: 'Bearer zq'"],
  ['a change', 'user.password: "old" → "zq"'],
  ['a change from null', 'user.password: null → "zq"'],
  ['a value that is cut short', '{"password":"zq… (300 bytes)'],
  ['a URL that is cut short', 'redis://app:zq…'],
  ['a URL with a token', `https://${'zq'.repeat(10)}@git`],
  ['bytes', Buffer.from('{"secret":"zq"}')],
])('a credential is recognized by its name in %s', (_, data) => {
  expect(flatten(data)).toContain('zq')
  expect(flatten(hide(data))).not.toContain('zq')
})

const secret = 'pä "s/w'

it("a token in a program's env is hidden, like one in settings", { tags: 'slow' }, () => {
  const bot = inlineProgram('process.env', {
    env: () => ({ BOT_TOKEN: 'blue-Heron-42', LOCK_TOKEN: 'green-Finch-7' }),
  })
  const subject = scenario({ title: 'A bot', nodes: { bot }, until: 1_000 })
  const filter = new CredentialFilter(subject, simulate(subject, { seed: 1 }))
  expect(filter.hide('/botblue-Heron-42/green-Finch-7')).toBe(
    `/bot${describeSecret('blue-Heron-42')}/green-Finch-7`,
  )
})

it.each([
  ['as it is', secret],
  ['escaped', JSON.stringify(secret).slice(1, -1)],
  ['in a path', encodeURIComponent(secret)],
  ['in a form', encodeURIComponent(secret).replace('%20', '+')],
  ['as UTF-8', Buffer.from(secret).toString('latin1')],
  ['as base64', Buffer.from(secret).toString('base64')],
  ['as hex', Buffer.from(secret).toString('hex')],
  ['wrapped at a space', secret.replace(' ', '\n    ')],
  ['wrapped within a word', secret.replace('/', '\n    /')],
])('a copy of a credential is hidden %s, also in keys', (_, copy) => {
  const list = (text: string) => [`(${text})`, { [text]: 1 }, new Map([[text, new Set([text])]])]
  const hidden = hide({ copies: list(copy), secret })
  expect(hidden.copies).toEqual(list(hidden.secret))
})

it('a piece of a long credential is hidden, and a packet keeps its length', () => {
  const privateKey = 'abcdefghijklmnopqrstuvwxyz0123456789'
  const piece = privateKey.slice(5, 25)
  const hidden = hide({ privateKey, text: `${piece}…`, bytes: `$20\r\n${piece}\r\n` })
  expect(hidden.text).toBe(`${describeSecret(piece)}…`)
  expect(hidden.bytes).toBe(`$20\r\n${'*'.repeat(20)}\r\n`)
})

it('a credential that is an ordinary word is hidden in quotes, and stays in names', () => {
  const others = 'postgres://db {"postgres": 1}'
  const { password, texts } = hide({ password: 'postgres', texts: [others, "login('postgres')"] })
  expect(texts).toEqual([others, `login('${password}')`])
})

it.each(['test', 'admin', 'x7!k'])('the short credential %s is hidden in quotes', (value) => {
  const { password, texts } = hide({ password: value, texts: [value, `login('${value}')`] })
  expect(texts).toEqual([value, `login('${password}')`])
})

it.each(['a…', '…a', "a'... 9 more characters"])(
  'a credential is hidden in the excerpt %s',
  (cut) => {
    const password = 'Qx7-made-up-93kTz'
    const text = cut.replace('a', cut.startsWith('a') ? password.slice(0, 5) : password.slice(-5))
    const hidden = hide({ password, text })
    expect(hidden.text).toBe(cut.replace('a', hidden.password))
  },
)

const header = 'eyJhbGciOiJIUzI1NiJ9.'
const tokens = [`${header}first-payload.Zk3wQ81mTr5x`, `${header}other-payload.Ab7nV20cLs9y`]

it.for([
  ['its start, before an ellipsis', `${header}first…`, [tokens[0]]],
  ['its end, after an ellipsis', '...Ab7nV20cLs9y', [tokens[1]]],
  ['its middle, between ellipses', '…first-payload.Zk3wQ8…', [tokens[0]]],
  ['both of its ends, under a name', `secret: "${header}…Ls9y"`, [tokens[1]]],
  ['a start that both share', `${header}…Zk3wQ81mTr5x`, [header, tokens[0]]],
  ['a start without an ellipsis', `(${header}first)`, [`${header}first`]],
  ['an end without an ellipsis', '(payload.Ab7nV20cLs9y)', ['payload.Ab7nV20cLs9y']],
  ['a value that only shares their header', `(${header}third)`, [header]],
])('a fragment has the checksum of a value only if it stands for it: %s', ([, text, values]) => {
  for (const accessToken of [tokens, tokens.toReversed()])
    expect(hide({ accessToken, text }).text.match(/<secret \w+>/g)).toEqual(
      values.map(describeSecret),
    )
})

it('a shortened value that has a name of its own keeps the checksum of the whole', () => {
  const body = JSON.stringify({ access_token: 'eyJh….first-payload.Zk3wQ81mTr5x' })
  const { texts } = hide({ texts: [body, '...Zk3wQ81mTr5x'], accessToken: tokens })
  expect(texts.join().match(/<secret \w+>/g)).toEqual([tokens[0], tokens[0]].map(describeSecret))
})

it('an encoded part that two credentials share has the checksum of neither', () => {
  const password = ['made-up-value-4711-a', 'made-up-value-4711-b']
  const shared = Buffer.from(password[0].slice(0, 18)).toString('base64')
  expect(hide({ password, text: shared }).text).toBe(describeSecret(shared))
})

it('a word of a credential has the checksum of the value only if it is all of it', () => {
  const filter = new CredentialFilter()
  filter.learn({ accessToken: tokens })
  const words = [tokens[1], 'payload']
  expect(words.map((word) => filter.hideWord(word))).toEqual(words.map(describeSecret))
})

it('two credentials with a long common part keep their own checksums', () => {
  const values = ['a-long-common-beginning-1', 'a-long-common-beginning-2']
  const hidden = hide({ password: values, copies: values.map((value) => `(${value})`) })
  expect(hidden.copies).toEqual(hidden.password.map((value) => `(${value})`))
})

it.each([
  'wrong password: try again',
  'test calls auth: POST /login',
  'test calls secret: "hello"',
  'login({ password: settings.password, secret: newSecret })',
  'password: null, secret: 3, auth: true',
  "log('password:', value)",
  'GET /lock?token=34&fencing_token=35&key=orders-17',
  '{"url":"http://web:80","email":"ann@example.com"}',
  'seed 123456, amount: "1234", the admin restarts',
  'payment-service gets it (payment-tests.ts:12)',
  formatCommand('replay', 'lock.ts', '--param', 'password=payment-tests'),
])('the text %j stays as it is', (text) => {
  const idle = defineNode('idle', { initial: () => ({}) })
  const nodes = { secret: idle(), 'payment-service': idle() }
  const filter = new CredentialFilter(scenario({ title: 'idle', nodes, until: 1 }))
  filter.learn({ password: ['123456', '1234', 'admin', 'payment-service', 'payment-tests'] })
  expect(filter.hide(text)).toBe(text)
})

it('a credential is known from the options of a node, and from packets that split it', () => {
  const sender = defineNode('sender', {
    initial: () => ({}),
    boot(_state, ctx) {
      for (const bytes of ['{"pass', 'word":"split-4711"}']) ctx.send('n1', { type: 'DATA', bytes })
    },
    on: { DATA() {} },
  })
  const nodes = { n1: sender({ apiKey: 'option-4711' }) }
  const sending = scenario({ title: 'split', nodes, network: { latency: uniform(1, 1) }, until: 9 })
  const filter = new CredentialFilter(sending, simulate(sending, { seed: 1, record: true }))
  expect(filter.hide('split-4711 option-4711')).not.toContain('4711')
})

it('an error is copied with its class and cycles, and only if it has a credential', () => {
  const error = Object.assign(new RangeError('refused zq-123456'), { request: { owner: {} } })
  error.request.owner = error
  expect(hide(error)).toBe(error)
  error.cause = { password: 'zq-123456' }
  const hidden = hide(Object.freeze(error))
  expect(hidden).toBeInstanceOf(RangeError)
  expect(hidden.request.owner).toBe(hidden)
  expect(inspect(hidden)).not.toContain('zq-123456')
})

it('a replay token stays whole, even if it encodes a credential', () => {
  const password = 'x7Qk2LmZp09RtVb3'
  const command = `LIGHTCONE_REPLAY=lc1_WyIw${Buffer.from(password).toString('base64url')} npm test`
  expect(hide({ password, command }).command).toBe(command)
})
