import http2 from 'node:http2'
import { expect, it } from 'vitest'
import { scenario, seconds } from '../../../../src/engine.ts'
import { inlineProgram, runAndGetOutput } from '../inline-programs.ts'

// `http2.node.mjs` compares the behaviour of a program with that of Node.js.

const run = (code: string) =>
  runAndGetOutput(scenario({ title: 'p', nodes: { n1: inlineProgram(code) }, until: seconds(1) }))

/** Runs code in the listener of a request. */
const serve = (code: string, headers = '{}') =>
  run(`const http2 = require('http2')
    http2.createServer((request, response) => { const { stream } = request; ${code} }).listen(80)
    const client = http2.connect('http://localhost')
    client.request(${headers}).on('error', () => {})`)

it.each(['client', 'server'].flatMap((closer) => [0, 8].map((code) => [closer, code])))(
  'a reset by the %s with code %i within a declared body is no error',
  (closer, code) => {
    const output = run(`const http2 = require('http2')
    const length = { 'content-length': 10 }
    const use = (side, stream) => {
      stream.resume().write('ab')
      if (side === '${closer}') setTimeout(() => stream.close(${code}), 20)
      else stream.on('close', () => log('closed with', stream.rstCode))
    }
    http2.createServer().on('stream', (stream) => stream.respond(length) ?? use('server', stream)).listen(80)
    use('client', http2.connect('http://localhost').request({ ':method': 'POST', ...length }))`)
    expect(output).toEqual([`closed with ${code}`])
  },
)

it.each([
  ['close', 'ERR_HTTP2_GOAWAY_SESSION'],
  ['destroy', 'ERR_HTTP2_INVALID_SESSION'],
])('a request after %s() emits an error', (method, code) => {
  expect(
    serve(`client.${method}(); client.request().on('error', ({ code }) => log(code))`),
  ).toContain(code)
})

it.each(['Http2ServerRequest', 'Http2ServerResponse'] as const)(
  '%s has all public members',
  (name) => {
    const members = Object.getOwnPropertyNames(http2[name].prototype).filter(
      (it) => !it.startsWith('_'),
    )
    const object = name === 'Http2ServerRequest' ? 'request' : 'response'
    expect(
      serve(`log(${JSON.stringify(members)}.filter((it) => !(it in ${object})).length)`),
    ).toEqual(['0'])
  },
)

it.each([
  'stream.pushStream',
  'stream.priority',
  'stream.additionalHeaders',
  'stream.respondWithFile',
  'stream.respondWithFD',
  'stream.session.altsvc',
  'stream.session.origin',
  'client.setNextStreamID',
  'response.createPushResponse',
  'response.writeContinue',
  'response.writeEarlyHints',
  'http2.createSecureServer',
  'http2.getPackedSettings',
])('%s is refused by its name, even if the error is caught', (method) => {
  expect(() => serve(`try { ${method}() } catch {}`)).toThrow(method.split('.').at(-1))
})

it.each([
  [`{ expect: '100-continue' }`, 'the header expect'],
  [`{ ':method': 'CONNECT' }`, 'the method CONNECT'],
])('a request with %s is refused', (headers, feature) => {
  expect(() => serve('', headers)).toThrow(feature)
})

it('a peer with its own HPACK is refused', () => {
  const code = `require('http2').createServer().listen(80)
    const frames = '\\0\\0\\0\\x04\\0\\0\\0\\0\\0' + '\\0\\0\\x01\\x01\\x05\\0\\0\\0\\x01\\x82'
    net.connect(80).write('PRI * HTTP/2.0\\r\\n\\r\\nSM\\r\\n\\r\\n' + frames, 'latin1')`
  expect(() => run(code)).toThrow('HPACK')
})

it('closing a server ends its sessions after their streams', () => {
  const code = `const http2 = require('http2')
    const server = http2.createServer((_, response) => {
      server.close(() => log('closed'))
      setTimeout(() => response.end('late'), 10)
    }).listen(80)
    http2.connect('http://localhost').request().on('data', (data) => log(String(data)))`
  expect(run(code)).toEqual(['late', 'closed'])
})
