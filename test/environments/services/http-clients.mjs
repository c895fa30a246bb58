// HTTP clients that extend or inspect Node's classes. Each function takes the package's exports
// and a timeout in ms, and returns a function that gets the body at a URL.

import { once } from 'node:events'
import http from 'node:http'
import { text } from 'node:stream/consumers'

export const httpClients = {
  'node-fetch': (exports, timeout) => async (url) =>
    (await exports.default(url, { signal: AbortSignal.timeout(timeout) })).text(),
  'make-fetch-happen': (fetch, timeout) => async (url) =>
    (await fetch(url, { timeout, retry: false, maxSockets: 2 })).text(),
  agentkeepalive(Agent, timeout) {
    const agent = new Agent({ timeout, freeSocketTimeout: timeout, maxSockets: 2 })
    return async (url) => {
      const request = http.get(url, { agent })
      const [response] = await once(request, 'response')
      const failure = once(request, 'error').then(([error]) => Promise.reject(error))
      return Promise.race([text(response), failure])
    }
  },
  // By default needle closes each connection in a program, as docs/program-limits.md says.
  needle: (needle, timeout) => async (url) => {
    const timeouts = { response_timeout: timeout, read_timeout: timeout }
    const options = { ...timeouts, compressed: true, headers: { connection: 'keep-alive' } }
    return `${(await needle('get', url, options)).body}`
  },
}
