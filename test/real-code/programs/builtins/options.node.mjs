// Options and newer members whose effect a program can observe.

import { AsyncLocalStorage } from 'node:async_hooks'
import buffer from 'node:buffer'
import dgram from 'node:dgram'
import { once } from 'node:events'
import fs from 'node:fs'
import http from 'node:http'
import { each, failure, host, listening } from '../cases.mjs'

const refuseLookup = (name, _options, done) =>
  name === 'blocked' ? done(Object.assign(new Error(), { code: 'BLOCKED' })) : done(null, host, 4)

await each({
  async 'fetch sends the headers of its cache mode'(log) {
    const server = http.createServer(({ headers, url }, response) => {
      if (url === '/moved') response.setHeader('location', '/').statusCode = 302
      response.setHeader('connection', 'close').end(`${headers['cache-control']} ${headers.pragma}`)
    })
    const url = `http://${host}:${await listening(server)}/moved`
    for (const cache of ['default', 'no-store', 'reload', 'no-cache', 'force-cache'])
      for (const headers of [{}, { 'If-None-Match': 'a' }, { 'cache-control': 'own' }])
        log(cache, await (await fetch(url, { cache, headers })).text())
  },
  async maxHeadersCount(log) {
    for (const maxHeadersCount of [-1, 0, 2, 3, 4]) {
      const server = http.createServer((_, response) => response.end())
      const port = await listening(Object.assign(server, { maxHeadersCount }))
      const request = http.get({ host, port, agent: false, headers: { a: 1 } })
      log((await once(request, 'response'))[0].resume().statusCode)
    }
  },
  'the error of a lookup reaches a request': () =>
    failure(() => once(http.get({ host: 'blocked', lookup: refuseLookup }), 'response')),
  async 'the error of a lookup reaches the callback of a UDP socket'() {
    await using socket = dgram.createSocket({ type: 'udp4', lookup: refuseLookup })
    return (await new Promise((resolve) => socket.connect(1, 'blocked', resolve))).code
  },
  withScope(log) {
    const storage = new AsyncLocalStorage()
    {
      using _ = storage.withScope(1)
      log(storage.getStore())
    }
    return storage.getStore()
  },
  'the times of a file as instants'() {
    fs.writeFileSync('file', '')
    fs.utimesSync('file', 1, 2)
    return [false, true].map((bigint) => `${fs.statSync('file', { bigint }).mtimeInstant}`)
  },
  'SlowBuffer is gone': () => 'SlowBuffer' in buffer,
})
