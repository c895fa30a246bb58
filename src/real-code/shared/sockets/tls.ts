// TLS without a handshake or encryption: plain sockets that claim to be secure.

import type { Duplex } from 'node:stream'
import { parseSocketArgs, type SocketOptions } from './socket-options.ts'

export function markSecure<Socket extends Duplex>(socket: Socket): Socket {
  return Object.assign(socket, {
    encrypted: true,
    authorized: true,
    alpnProtocol: false,
    getPeerCertificate: () => ({}),
    getProtocol: () => 'TLSv1.3',
    getSession() {},
    isSessionReused: () => false,
  })
}

/** `tls.connect`, over the given `net.connect`. */
export function connectSecurely<Socket extends Duplex & { readonly connecting: boolean }>(
  connect: (options: SocketOptions) => Socket,
  args: readonly unknown[],
): Socket {
  const [address, callback] = parseSocketArgs(args)
  const options: SocketOptions & { readonly socket?: Socket } = Object.assign(
    { ...address, isSecure: true },
    args.find((arg) => typeof arg === 'object'),
  )
  const socket = markSecure(options.socket ?? connect(options))
  const announce = () => socket.emit('secureConnect')
  if (callback) socket.once('secureConnect', callback)
  if (socket.connecting) socket.once('connect', announce)
  else process.nextTick(announce)
  return socket
}
