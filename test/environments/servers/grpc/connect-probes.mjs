// Calls a server of Connect with each of its protocols. Node.js, programs and inline nodes must log
// the same.

import http2 from 'node:http2'
import { create, createFileRegistry } from '@bufbuild/protobuf'
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt'
import { Code, ConnectError, createClient } from '@connectrpc/connect'
import {
  connectNodeAdapter,
  createConnectTransport,
  createGrpcTransport,
  createGrpcWebTransport,
  Http2SessionManager,
} from '@connectrpc/connect-node'

const defineMethod = (name, clientStreaming, serverStreaming) => ({
  name,
  inputType: '.probe.Note',
  outputType: '.probe.Note',
  clientStreaming,
  serverStreaming,
})
const file = create(FileDescriptorProtoSchema, {
  name: 'probe.proto',
  package: 'probe',
  syntax: 'proto3',
  messageType: [
    { name: 'Note', field: [{ name: 'text', jsonName: 'text', number: 1, type: 9, label: 1 }] },
  ],
  service: [
    {
      name: 'Notes',
      method: [defineMethod('Unary', false, false), defineMethod('Both', true, true)],
    },
  ],
})
const service = createFileRegistry(file, () => undefined).getService('probe.Notes')

const routes = (router) =>
  router.service(service, {
    async unary({ text }, { signal, responseTrailer }) {
      if (text === 'fail') throw new ConnectError('nö way', Code.NotFound)
      if (text === 'hang') await new Promise((resolve) => signal.addEventListener('abort', resolve))
      responseTrailer.set('length', `${text.length}`)
      return { text }
    },
    async *both(notes) {
      for await (const { text } of notes) {
        if (text === 'fail') throw new ConnectError('late', Code.Aborted)
        yield { text: text.toUpperCase() }
      }
    },
  })

async function* listNotes(...texts) {
  for (const text of texts) yield { text }
}

const calls = {
  unary: async (client, log) =>
    (await client.unary({ text: 'a' }, { onTrailer: (trailers) => log(trailers.get('length')) }))
      .text,
  'a large message': async (client) =>
    (await client.unary({ text: 'x'.repeat(300_000) })).text.length,
  'an error': (client) =>
    client.unary({ text: 'fail' }).catch(({ code, rawMessage }) => [code, rawMessage]),
  'a deadline': (client) =>
    client
      .unary({ text: 'hang' }, { signal: AbortSignal.timeout(100), timeoutMs: 60_000 })
      .catch(({ code }) => code),
  async 'streams both ways'(client, log) {
    for await (const { text } of client.both(listNotes('a', 'b'))) log(text)
  },
  async 'a stream that fails'(client, log) {
    try {
      for await (const { text } of client.both(listNotes('a', 'fail'))) log(text)
    } catch ({ code }) {
      log(code)
    }
  },
}

const transports = {
  Connect: createConnectTransport,
  gRPC: createGrpcTransport,
  'gRPC-Web': createGrpcWebTransport,
}

/** Calls `use` with a new client, whose connection ends afterwards. */
export async function withClient(protocol, host, port, use) {
  const baseUrl = `http://${host}:${port}`
  const sessionManager = new Http2SessionManager(baseUrl)
  try {
    return await use(
      createClient(service, transports[protocol]({ baseUrl, httpVersion: '2', sessionManager })),
    )
  } finally {
    sessionManager.abort()
  }
}

export const createServer = () => http2.createServer(connectNodeAdapter({ routes }))

/** Returns what each call has logged and returned. */
export async function runProbes() {
  const server = createServer()
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  const results = {}
  for (const protocol of Object.keys(transports))
    for (const [name, call] of Object.entries(calls)) {
      const seen = []
      const run = (client) => call(client, (value) => seen.push(value))
      seen.push((await withClient(protocol, '127.0.0.1', server.address().port, run)) ?? 'done')
      results[`${protocol}: ${name}`] = seen
    }
  server.close()
  return results
}
