// Probes the undocumented members of Node.js on which the guard for real servers depends. Without
// one of them, the guard would silently let writes through.

import { EventEmitter } from 'node:events'
import { Socket } from 'node:net'
import { clearTimeout, setTimeout } from 'node:timers'
import { libraryRequire } from '../../../platform/compiler/files.ts'
import { readPrivateField } from '../node/node-network.ts'

/** An `import` would also evaluate the modules' lazy exports. */
const http = libraryRequire('node:http') as typeof import('node:http')
const http2 = libraryRequire('node:http2') as typeof import('node:http2')
const tls = libraryRequire('node:tls') as typeof import('node:tls')

const privateProcess = process as {
  _getActiveHandles?(): object[]
  _getActiveRequests?(): object[]
}

/** Lists the sockets, servers and child processes that keep the process alive. */
export const listActiveHandles = (): object[] => privateProcess._getActiveHandles?.() ?? []

/** Lists the file operations, lookups and writes that are in progress. */
export const listActiveRequests = (): object[] => privateProcess._getActiveRequests?.() ?? []

export const isTimerPending = (timer: object): boolean => Reflect.get(timer, '_destroyed') === false

export const isHttp2Session = (client: object): boolean =>
  client.constructor.name === 'ClientHttp2Session'

function isCalledBy(owner: object, method: string, action: () => unknown): boolean {
  const original = Reflect.get(owner, method)
  if (typeof original !== 'function') return false
  let isCalled = false
  Reflect.set(owner, method, () => (isCalled = true))
  try {
    action()
  } finally {
    Reflect.set(owner, method, original)
  }
  return isCalled
}

/** Each gets a new socket that is not connected. */
const probes: Readonly<Record<string, (socket: Socket) => boolean>> = {
  'process._getActiveHandles': () => Array.isArray(privateProcess._getActiveHandles?.()),
  'process._getActiveRequests': () => Array.isArray(privateProcess._getActiveRequests?.()),
  'EventEmitter.init': () => isCalledBy(EventEmitter, 'init', () => new EventEmitter()),
  'socket._writeGeneric': (socket) =>
    isCalledBy(socket, '_writeGeneric', () => socket._write('', 'utf8', () => {})) &&
    isCalledBy(socket, '_writeGeneric', () => socket._writev!([], () => {})),
  'socket._handle': (socket) => '_handle' in socket,
  'socket._parent': (socket) => '_parent' in socket,
  'socket._httpMessage'(socket) {
    new http.ServerResponse(new http.IncomingMessage(socket)).assignSocket(socket)
    return '_httpMessage' in socket
  },
  'tlsSocket._start': () => typeof Reflect.get(tls.TLSSocket.prototype, '_start') === 'function',
  'timeout._destroyed'() {
    const timer = setTimeout(() => {})
    const wasPending = isTimerPending(timer)
    clearTimeout(timer)
    return wasPending && !isTimerPending(timer)
  },
  ClientHttp2Session(socket) {
    // The session waits for this socket for ever, and so allocates nothing native.
    Object.assign(socket, { connecting: true, _handle: { isStreamBase: true } })
    const session = http2.connect('http://localhost', { createConnection: () => socket })
    return isHttp2Session(session) && readPrivateField(session, 'socket') === socket
  },
}

/** Lists the members that this runtime lacks, or that no longer do what the guard relies on. */
export function listMissingInternals(): string[] {
  return Object.keys(probes).filter((name) => {
    try {
      return !probes[name]!(new Socket())
    } catch {
      return true
    }
  })
}
