// `stream.finished`, `isReadable` and their siblings read the state of a web stream through
// registered symbols. The polyfill lacks these, so they are derived here from its private fields.

import type * as WebStreams from 'node:stream/web'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'

interface PolyfillStream {
  readonly _state: string
  readonly _disturbed?: boolean
  readonly _storedError: unknown
  readonly _readableStreamController?: { error(reason: unknown): void }
  readonly _writableStreamController?: { error(reason: unknown): void }
}

const closedPromises = new WeakMap<PolyfillStream, Promise<void>>()

function waitUntilClosed(stream: PolyfillStream): Promise<void> {
  let state = stream._state
  const ended = new TypedEmulatedPromise<void>((resolve) => {
    const set = (next: string) => {
      state = next
      if (state === 'closed' || state === 'errored') resolve()
    }
    Object.defineProperty(stream, '_state', { get: () => state, set })
    set(state)
  })
  // The polyfill stores the error after it has changed the state.
  return ended.then(() => {
    if (state === 'errored') throw stream._storedError
  })
}

const GETTERS: Record<string, (stream: PolyfillStream) => unknown> = {
  'nodejs.stream.readable': ({ _state }) => _state === 'readable',
  'nodejs.stream.writable': ({ _state }) => _state === 'writable',
  'nodejs.stream.errored': ({ _state }) => _state === 'errored',
  'nodejs.stream.disturbed': ({ _disturbed }) => _disturbed,
  'nodejs.webstream.isClosedPromise': (stream) => ({
    promise: getOrCreate(closedPromises, stream, () => waitUntilClosed(stream)),
  }),
  'nodejs.webstream.controllerErrorFunction': (stream) => (reason: unknown) =>
    (stream._readableStreamController ?? stream._writableStreamController)!.error(reason),
}

export function exposeStreamState(library: typeof WebStreams): typeof WebStreams {
  for (const { prototype } of [library.ReadableStream, library.WritableStream])
    for (const [name, read] of Object.entries(GETTERS))
      Object.defineProperty(prototype, Symbol.for(name), {
        get() {
          return read(this)
        },
      })
  return library
}
