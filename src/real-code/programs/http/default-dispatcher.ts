// Node.js has a global dispatcher even without the `undici` package, and @google/genai passes
// `fetch` a dispatcher that delegates to it with other timeouts. A permanent one would stop `undici`
// from installing its own when it is imported, so this one exists only during such a call.

import { RESPONSE_TIMEOUT_MS } from '../../shared/http/undici-errors.ts'
import { currentProcess } from '../emulated-process.ts'
import { sendRequest } from './fetch-client.ts'
import {
  type Dispatcher,
  type DispatchOptions,
  GLOBAL_DISPATCHER_KEY,
  type ResponseListener,
} from './fetch-dispatcher.ts'
import type { RequestState } from './fetch-request.ts'

const formatHead = ({ origin, path, method, headers }: DispatchOptions) =>
  JSON.stringify([origin, path, method, headers])

/** Wraps a program's dispatcher, so that it finds a global one for this request. */
export function withDefaultDispatcher(
  dispatcher: Dispatcher,
  request: RequestState,
  listener: ResponseListener,
): Dispatcher {
  const global = currentProcess().global as Record<symbol, Dispatcher | undefined>
  if (global[GLOBAL_DISPATCHER_KEY] !== undefined) return dispatcher
  return {
    dispatch(options, handler) {
      const fallback = createDefaultDispatcher(request, listener, options, handler)
      global[GLOBAL_DISPATCHER_KEY] = fallback
      try {
        return dispatcher.dispatch(options, handler)
      } finally {
        if (global[GLOBAL_DISPATCHER_KEY] === fallback) delete global[GLOBAL_DISPATCHER_KEY]
      }
    },
  }
}

/** Sends the request as a plain `fetch` does, and refuses any change but that of its timeouts. */
function createDefaultDispatcher(
  request: RequestState,
  listener: ResponseListener,
  original: DispatchOptions,
  originalHandler: object,
): Dispatcher {
  const head = formatHead(original)
  const { body } = original
  return {
    dispatch(options, handler) {
      const { headersTimeout = RESPONSE_TIMEOUT_MS, bodyTimeout = RESPONSE_TIMEOUT_MS } = options
      if (
        handler !== originalHandler ||
        formatHead(options) !== head ||
        options.body !== body ||
        headersTimeout !== bodyTimeout
      )
        currentProcess().abortUnsupported(
          "a changed request for Node's own global dispatcher",
          'import undici first, which installs a complete one',
        )
      sendRequest(request, body, listener, headersTimeout)
      return true
    },
  }
}
