// Probes of `Request`, `Response` and `Headers`, which run both in plain Node.js and in a program.

import { createServer } from 'node:http'
import { Readable } from 'node:stream'
import { inspect } from 'node:util'

const url = 'http://a/'
const post = (body, options) =>
  new Request(url, { method: 'POST', body, duplex: 'half', ...options })
const streamOf = (...chunks) =>
  new ReadableStream({
    start(controller) {
      for (const chunk of chunks) controller.enqueue(chunk)
      controller.close()
    },
  })
const bytes = (text) => new TextEncoder().encode(text)

const requestFields = `url method cache credentials mode keepalive referrer referrerPolicy integrity
  destination redirect duplex bodyUsed`.split(/\s+/)
const responseFields = 'status statusText ok type url redirected bodyUsed'.split(' ')
const readers = ['arrayBuffer', 'blob', 'formData', 'json', 'text']

async function describe(message) {
  const fields = message instanceof Request ? requestFields : responseFields
  return [fields.map((name) => message[name]), [...message.headers], await message.text()]
}

async function attempt(probe) {
  try {
    return JSON.stringify(await probe()) ?? 'undefined'
  } catch (error) {
    return `throws ${error.name}`
  }
}

const headerInits = [
  null,
  'text',
  {},
  { B: 1, a: undefined },
  { a: ' padded\t' },
  { a: 'ends\n' },
  { a: 'two\nlines' },
  { a: '\0' },
  { a: 'é' },
  { a: '€' },
  { 'a b': 'c' },
  { '': 'c' },
  [['a']],
  ['ab'],
  [['a', 'b', 'c']],
  new Map([['a', 1]]),
  ['set-cookie', 'Set-Cookie', 'a', 'A'].map((name, index) => [name, `n=${index}`]),
  { 'Content-Type': 'a/b' },
].map((headers) => ({ headers }))

const requestInits = [
  null,
  1,
  ...headerInits,
  ...['get', 'patch', 'Put', 'trace', 'a b', '', null].map((method) => ({ method })),
  ...['cache', 'credentials', 'mode', 'redirect', 'referrer', 'referrerPolicy', 'duplex'].map(
    (name) => ({ [name]: 'other' }),
  ),
  { cache: 'no-store', credentials: 'include', redirect: 'manual', keepalive: 1, integrity: 'x' },
  { referrer: 'http://b', referrerPolicy: 'origin', mode: 'same-origin', cache: 'only-if-cached' },
  { referrer: '' },
  { cache: 'only-if-cached' },
  { mode: 'navigate' },
  { mode: 'no-cors', method: 'PUT' },
  { signal: null },
  { signal: {} },
  { body: '' },
  { method: 'POST', body: null },
]

const responseInits = [
  null,
  1,
  ...headerInits,
  ...[0, 101, 199, 204, 205, 304, 599, 600, '201', 201.5, null, 65_736].map((status) => ({
    status,
  })),
  ...['Fine', 'a\nb', '€', 1].map((statusText) => ({ statusText })),
]

const bodies = {
  null: () => null,
  empty: () => '',
  number: () => 0,
  object: () => ({}),
  'text with a BOM': () => '\ufeff{"a":1}',
  buffer: () => Buffer.from('x[1]').subarray(1),
  arrayBuffer: () => bytes('1').buffer,
  blob: () => new Blob(['1'], { type: 'Text/HTML; charset=utf-8' }),
  parameters: () => new URLSearchParams({ a: 'b c' }),
  stream: () => streamOf(bytes('1'), bytes('2')),
  'stream of text': () => streamOf('1'),
  'Node.js stream': () => Readable.from([Buffer.from('1')]),
  async *generator() {
    yield bytes('1')
  },
  'locked stream': () => {
    const stream = streamOf()
    stream.getReader()
    return stream
  },
}

const uses = {
  describe,
  arrayBuffer: async (message) => (await message.arrayBuffer()).byteLength,
  blob: async (message) => (await message.blob()).type,
  formData: async (message) => [...(await message.formData())],
  json: (message) => message.json(),
  twice: async (message) => [
    await message.text(),
    message.body?.locked,
    message.bodyUsed,
    await attempt(() => message.text()),
    await attempt(() => message.clone()),
  ],
  clone: async (message) => [await describe(message.clone()), await describe(message)],
  lock: async (message) => [
    message.body.getReader() && message.bodyUsed,
    await attempt(() => message.text()),
  ],
  async chunks(message) {
    const chunks = []
    for await (const chunk of message.body) if (chunk.length > 0) chunks.push(String(chunk))
    return [chunks.join(), message.bodyUsed, await attempt(() => message.text())]
  },
  cancel: async (message) => [await message.body.cancel(), message.bodyUsed],
}

const change = ({ headers }) =>
  Promise.all(['set', 'append', 'delete'].map((name) => attempt(() => headers[name]('a', 'b'))))

function listProbes(origin) {
  const probes = {
    'relative URL': () => new Request('/a'),
    'URL with credentials': () => new Request('http://a:b@c/'),
    'URL with a fragment': () => new Request(new URL('http://A:80/b#c')).url,
    'stream without duplex': () => post(streamOf(), { duplex: undefined }),
    'stream with keepalive': () => post(streamOf(), { keepalive: true }),
    'request as input': async () => {
      const first = post('a', { cache: 'reload', headers: { a: 'b' } })
      return [
        await describe(new Request(first)),
        first.bodyUsed,
        await attempt(() => new Request(first)),
      ]
    },
    'request as input of a GET': async () => {
      const first = post('a')
      return [await attempt(() => new Request(first, { method: 'GET' })), first.bodyUsed]
    },
    'request as input, with another body': async () => {
      const first = post('a')
      return [await new Request(first, { body: 'b' }).text(), await first.text()]
    },
    'request as options': () => describe(new Request('http://b/', post('a'))),
    'response as options': () => {
      const first = new Response('a', { status: 201, headers: { a: 'b' } })
      return describe(new Response(first.body, first))
    },
    signal: () => {
      const controller = new AbortController()
      const request = new Request(new Request(url, { signal: controller.signal }))
      const others = [request.clone(), new Request(request, { signal: null })]
      controller.abort('why')
      return [request, ...others].map(({ signal }) => signal.reason)
    },
    'the same stream': () => {
      const stream = streamOf()
      return new Response(stream).body === stream
    },
    'a file in a form': async () => {
      const form = new FormData()
      form.set('f', new File(['x'], 'a.txt'))
      return (await new Response(form).formData()).get('f').name
    },
    json: () => describe(Response.json({ a: 1 }, { status: 201 })),
    'json with a type': () => describe(Response.json(null, { headers: { 'content-type': 'a/b' } })),
    'json of undefined': () => Response.json(undefined),
    'json with 204': () => Response.json(1, { status: 204 }),
    error: async () => [await describe(Response.error()), await change(Response.error())],
    redirect: async () => [
      await describe(Response.redirect('http://b', 307)),
      await change(Response.redirect(url)),
    ],
    'relative redirect': () => Response.redirect('/login'),
    'redirect with 200': () => Response.redirect(url, 200),
    'own headers': async () => [await change(new Response()), await change(new Request(url))],
    fetched: async () => {
      const response = await fetch(`${origin}/a#b`)
      const copy = new Response(null, response)
      const changes = await Promise.all([response, response.clone(), copy].map(change))
      const { value } = await response.body.getReader().read()
      return [changes, response.url.slice(origin.length), response.type, Buffer.isBuffer(value)]
    },
    'length after a look at the body': async () => {
      const request = new Request(origin, { method: 'POST', body: 'abc' })
      return [request.body.locked, await (await fetch(request)).text(), request.bodyUsed]
    },
  }
  for (const [Class, fields] of [
    [Request, requestFields],
    [Response, responseFields],
  ]) {
    const members = [...fields, ...readers, 'headers', 'body', 'clone']
    probes[`shape of ${Class.name}`] = () => {
      const message = new Class(url)
      const descriptors = Object.getOwnPropertyDescriptors(Class.prototype)
      return [
        [Class.length, String(message), JSON.stringify(message), Object.keys(message)],
        Object.getPrototypeOf(Class.prototype) === Object.prototype,
        members.map((name) => [name, Object.keys(descriptors[name]), descriptors[name].enumerable]),
        fields.map((name) => Reflect.set(message, name, 1)),
        inspect(message).startsWith(`${Class.name} {`),
      ]
    }
    for (const name of fields)
      probes[`a subclass of ${Class.name} overrides ${name}`] = () => {
        class Subclass extends Class {}
        Object.defineProperty(Subclass.prototype, name, { get: () => 'own' })
        return [new Subclass(url)[name], new Subclass(url).clone()[name]]
      }
  }
  for (const init of requestInits)
    probes[`Request with ${inspect(init)}`] = () => describe(new Request(url, init))
  for (const init of responseInits)
    probes[`Response with ${inspect(init)}`] = () => describe(new Response('a', init))
  for (const [kind, create] of Object.entries(bodies))
    for (const [name, use] of Object.entries(uses)) {
      probes[`Request of ${kind}: ${name}`] = () => use(post(create()))
      probes[`Response of ${kind}: ${name}`] = () => use(new Response(create()))
    }
  return probes
}

const server = createServer(({ headers }, response) => response.end(`${headers['content-length']}`))
await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
for (const [name, probe] of Object.entries(listProbes(`http://127.0.0.1:${server.address().port}`)))
  console.log(`${name.replace(/\s+/g, ' ')} → ${await attempt(probe)}`)
server.close()
server.closeAllConnections()
