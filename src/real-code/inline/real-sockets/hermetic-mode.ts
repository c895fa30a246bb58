// In the hermetic mode, code outside the runs can neither reach a real server nor use a thread that
// could. It then does not matter what a run leaves in a client, so no client is inspected.
//
// The mode begins at a process's first inline test (`opt-out.ts`), or when `lightcone/hermetic` loads.
// So clients and servers may be older than the mode, and each is stopped when it is next used.

import dgram from 'node:dgram'
import { type LookupFunction, Server, Socket } from 'node:net'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { AnyFunction } from '../node/wrappers.ts'
import { isTrackingOwners } from '../run/ownership.ts'

/** Unaffected by fake timers that a test installs later. */
const { nextTick } = process

/** What has begun the mode. No opt-out applies to `lightcone/hermetic`. */
type Origin = 'lightcone/hermetic' | 'first test'

let origin: Origin | undefined

export let isHermetic = false

/** What was refused so far, such as `a real connection to db:5432`. */
export const refusedActions = new Set<string>()

let isInstalled = false

export function enterHermeticMode(newOrigin: Origin): void {
  origin = newOrigin
  isHermetic = true
  if (isInstalled) return
  isInstalled = true
  refuseIncomingConnections()
  refuseDatagrams()
}

/** For test runners that give the next file of a process its own modules. */
export function leaveHermeticMode(): void {
  isHermetic = false
  refusedActions.clear()
}

/** Says how a test can get real servers and threads. */
export function describeOptOut(): string {
  return origin === 'lightcone/hermetic'
    ? "If a file needs real servers or threads too, run it without lightcone/hermetic, and call allowRealServers() from 'lightcone/inline' at its top."
    : "If a file needs real servers or threads too, call allowRealServers() from 'lightcone/inline' at its top. A process that test files share, as under mocha or vitest's isolate: false, stays hermetic after any other file's inline test: set LIGHTCONE_REAL_SERVERS=1 to opt the whole command out."
}

export function describeRefusal(action: string): string {
  return origin === 'lightcone/hermetic'
    ? `lightcone/hermetic refused ${action}.`
    : `lightcone refused ${action}, because a process is hermetic from its first inline test on.`
}

/** Returns the error for an action. Also warns once, since many clients hide their errors. */
export function reportRefusal(action: string): UsageError {
  const message = `${describeRefusal(action)} Create clients inside the test body or a node. ${describeOptOut()}`
  if (!refusedActions.has(action)) process.emitWarning(message, { code: 'LIGHTCONE_HERMETIC' })
  refusedActions.add(action)
  return new UsageError(message)
}

/** Returns options with which `socket.connect` fails as for an unknown host, which clients expect. */
export function createFailingOptions(address: string): object {
  const error = reportRefusal(`a real connection to ${address}`)
  const lookup: LookupFunction = (_host, _options, callback) => nextTick(callback, error)
  return { host: 'hermetic.invalid', port: 1, lookup }
}

/** Replaces a method for the calls from outside all runs, while the mode is on. */
function intercept<Owner extends object>(
  owner: Owner,
  name: keyof Owner,
  replacement: (self: Owner, args: unknown[], callOriginal: () => unknown) => unknown,
): void {
  const proxy = new Proxy(owner[name] as AnyFunction, {
    apply(original, self, args) {
      const callOriginal = () => Reflect.apply(original, self, args)
      const applies = isHermetic && !isTrackingOwners()
      return applies ? replacement(self, args, callOriginal) : callOriginal()
    },
  })
  Reflect.set(owner, name, proxy)
}

/** The server of an accepted socket usually has no listener for its errors. */
export function closeIncomingConnection(socket: Socket): void {
  reportRefusal('an incoming real connection')
  socket.destroy()
}

/** A server may listen, as many modules do when they are imported, but it gets no connection. */
function refuseIncomingConnections(): void {
  intercept(Server.prototype, 'emit', (server, [event, socket], emit) => {
    if (event !== 'connection' || !server.listening || !(socket instanceof Socket)) return emit()
    closeIncomingConnection(socket)
    return false
  })
}

/** As in Node.js, only a callback learns that a datagram was not sent. */
function refuseDatagrams(): void {
  intercept(dgram.Socket.prototype, 'send', (_socket, args) => {
    const error = reportRefusal('a real datagram')
    const callback = args.at(-1)
    if (typeof callback === 'function') nextTick(callback, error)
  })
}
