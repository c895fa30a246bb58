// The timeouts of `fetch`, made short enough for Node.js.

import http from 'node:http'
import { setTimeout as sleep } from 'node:timers/promises'
import { host, listening } from '../cases.mjs'

const timeouts = { headersTimeout: 1_500, bodyTimeout: 1_500 }

/** Forwards to Node's own dispatcher, as @google/genai does. */
const dispatcher = {
  dispatch(options, handler) {
    const version = 'onRequestStart' in handler ? 2 : 1
    const builtIn = globalThis[Symbol.for(`undici.globalDispatcher.${version}`)]
    return builtIn.dispatch({ ...options, ...timeouts }, handler)
  },
}

/** Returns the length of the body, or the error. */
async function request(respond, readAfter = 0) {
  const server = http.createServer((_, response) => respond(response))
  try {
    const response = await fetch(`http://${host}:${await listening(server)}`, { dispatcher })
    await sleep(readAfter)
    return (await response.text()).length
  } catch ({ message, cause }) {
    return [message, cause.name, cause.code, cause.message]
  } finally {
    server.close().closeAllConnections()
  }
}

async function trickle(response) {
  for (const part of 'abcde') response.write(await sleep(600, part))
  response.end()
}

export const timeoutProbes = {
  'silence before and within a response, a slow body, and slow readers': () =>
    Promise.all([
      request(() => {}),
      request((response) => response.write('a')),
      request(trickle),
      request((response) => response.end('x'.repeat(1e6)), 3_000),
      request((response) => response.write('x'.repeat(1e6)), 3_000),
    ]),
}
