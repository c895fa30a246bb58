import type { SocketOptions } from '../../shared/sockets/socket-options.ts'
import { connectSecurely, markSecure } from '../../shared/sockets/tls.ts'
import { perProcess } from '../emulated-process.ts'
import { connect, type Socket } from '../sockets/socket.ts'
import { Agent } from './agent.ts'
import { ClientRequest, normalizeOptions } from './client-request.ts'
import { HttpServer } from './server.ts'

export class HttpsAgent extends Agent {
  override defaultPort = this.options.defaultPort ?? 443
  override protocol = this.options.protocol ?? 'https:'

  override createConnection(options: SocketOptions): Socket {
    return connectSecurely(connect, [options])
  }
}

export class HttpsServer extends HttpServer {
  constructor(...args: ConstructorParameters<typeof HttpServer>) {
    super(...args)
    this.prependListener('connection', markSecure)
  }
}

/** The per-process `https` object. It holds `globalAgent`, which programs may replace. */
export const getHttpsModule = perProcess(() => ({
  globalAgent: new HttpsAgent({ keepAlive: true, timeout: 5_000 }),
}))

/** `https.request`. */
export function requestSecurely(...args: unknown[]): ClientRequest {
  const { globalAgent: _defaultAgent } = getHttpsModule()
  const options = { ...normalizeOptions(args[0], args[1]), _defaultAgent }
  options.defaultPort ||= (options.agent || _defaultAgent).options?.defaultPort ?? 443
  // Without a protocol, agent-base would look for a frame of `node:https` in the stack.
  options.protocol ||= 'https:'
  return new ClientRequest(options, args.findLast(Boolean))
}
