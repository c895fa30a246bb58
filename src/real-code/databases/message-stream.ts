// A blocking connection to a real server. A step of the simulation is synchronous and Node's sockets
// are not, so a socket only opens the connection, and its descriptor is read and written as a file.

import { readSync, writeSync } from 'node:fs'
import { Socket } from 'node:net'
import { internalSockets } from '../inline/real-sockets/real-connection.ts'
import { type Measure, MessageBuffer } from './message-buffer.ts'

/** The options of `postgres` and `redis`, other than `setup`. */
export interface ServerOptions {
  readonly bin?: string
  readonly locale?: string
  readonly scanPages?: boolean
}

export interface RunningServer {
  readonly options: ServerOptions
  /** Such as `PostgreSQL 15.4`. */
  readonly version: string
  /** Its private folder. */
  readonly folder: string
  /** Odd during a read, and negative once the server was ended because one took too long. */
  readonly readCounter: Int32Array
}

export const readTimeoutSeconds = 120

/** A write up to this length fits in the socket's buffer on any system. */
const blockingWriteMax = 4_096
const buffer = Buffer.allocUnsafe(65_536)

export class MessageStream {
  private readonly socket: Socket & { _handle?: { fd: number; setBlocking(on: boolean): void } }
  private readonly readCounter: Int32Array
  private readonly unread: MessageBuffer
  private unsent = ''

  constructor(server: RunningServer, socketName: string, measure: Measure) {
    this.socket = new Socket()
    internalSockets.add(this.socket)
    // A Unix socket connects at once. If that fails, so does the first transfer.
    this.socket.connect(`${server.folder}/${socketName}`).pause()
    this.socket.on('error', () => {})
    this.readCounter = server.readCounter
    this.unread = new MessageBuffer(measure)
  }

  /** The bytes are sent by the next `read` or `poll`. */
  write(bytes: string): void {
    this.unsent += bytes
  }

  read(): string {
    let message: string
    while ((message = this.unread.take()) === '') this.requireOpen(this.transfer(true))
    return message
  }

  /** Returns whether a reply has begun to arrive. */
  poll(): boolean {
    this.requireOpen(this.transfer(false))
    return !this.unread.isEmpty
  }

  /** Waits until the server has closed its end. */
  close(): void {
    while (this.transfer(true));
    this.socket.destroy()
  }

  private requireOpen(isOpen: boolean): void {
    if (isOpen) return
    throw new Error(
      this.readCounter[0]! < 0
        ? `A command took more than ${readTimeoutSeconds} s of real time. Look for an endless loop in a function or a script.`
        : 'The real server closed a connection unexpectedly. It may have been killed, or run out of memory or disk space.',
    )
  }

  /**
   * Writes and reads once, and returns whether the connection is open. A long write must not block,
   * because the server stops reading while it waits for a lock or for room for its replies.
   */
  private transfer(mayBlock: boolean): boolean {
    const handle = this.socket._handle
    if (!handle) return false
    handle.setBlocking(mayBlock && this.unsent.length <= blockingWriteMax)
    this.readCounter[0]!++
    try {
      const chunk = this.unsent.slice(0, buffer.length)
      if (chunk !== '')
        this.unsent = this.unsent.slice(attempt(() => writeSync(handle.fd, chunk, null, 'latin1')))
      const length = attempt(() => readSync(handle.fd, buffer))
      this.unread.append(buffer.toString('latin1', 0, length ?? 0))
      return length !== 0
    } catch {
      return false
    } finally {
      this.readCounter[0]!++
    }
  }
}

/** Returns `undefined` if the call would block, or a signal interrupted it. */
function attempt(call: () => number): number | undefined {
  try {
    return call()
  } catch (error) {
    if (!/^(EAGAIN|EINTR)$/.test((error as NodeJS.ErrnoException).code!)) throw error
    return undefined
  }
}
