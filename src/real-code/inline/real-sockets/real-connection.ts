import type { Socket } from 'node:net'

/**
 * Why a client may have queued a run's command instead of writing it: it had no open connection, or
 * it waited for its server's greeting or reply.
 */
export type Activity = 'connecting' | 'waiting'

/** The simulator's own sockets to the servers of database nodes, which need no guard. */
export const internalSockets = new WeakSet<Socket>()

/** The folders with those servers' Unix sockets, to which a `setup` function connects. */
export const internalFolders: string[] = []

/** One outgoing connection to a real server, opened outside `simulated()`. */
export class RealConnection {
  /** The socket to which the client writes. */
  socket: Socket & { readonly secureConnecting?: boolean }
  /** `host:port`, or the path of a Unix socket. */
  readonly address: string
  /** Shared by the connections that have caused one another, such as a client's attempts. */
  readonly group: { hasWarned: boolean }
  /** Whether it discards all writes, for good. */
  isBlocked = false
  hasDiscardedWrite = false
  /** Whether it was opened before lightcone was loaded, so that its earlier causes are unknown. */
  predatesGuard = false
  /** Whether a test has run since it was opened. */
  predatesTest = false
  /** Its activity during a test, until it is known whether that test used its client. */
  unverifiedActivity: Activity | null = null
  /** Whether it was in an HTTP request during a test, as a WebSocket is while it opens. */
  wasInHttpRequest = false
  /** Whether it was checked against the clients that tests have used so far. */
  isClientChecked = false
  /** Whether a test has already waited in vain for it to become idle. */
  isSlow = false
  private bytesReadAtLastWrite = 0
  private retryTimer: (NodeJS.Timeout & { readonly _destroyed?: boolean }) | undefined

  /** @param cause The connection whose event has led to this one. */
  constructor(socket: Socket, address: string, cause?: RealConnection) {
    this.socket = socket
    this.address = address
    this.group = cause?.group ?? { hasWarned: false }
    if (cause === undefined) return
    this.isSlow = cause.isSlow && cause.address === address
    if (cause.unverifiedActivity !== null) this.unverifiedActivity = 'connecting'
    if (cause.isBlocked) this.block()
  }

  /** `null` if it is idle, so that its client would write a command at once. */
  get activity(): Activity | null {
    const { connecting, secureConnecting, destroyed, bytesRead } = this.socket
    if (connecting || secureConnecting || destroyed) return 'connecting'
    return bytesRead === this.bytesReadAtLastWrite ? 'waiting' : null
  }

  /** Whether it is usable, or its client appears to be about to reconnect. */
  get isLive(): boolean {
    return !this.isBlocked && (!this.socket.destroyed || this.retryTimer?._destroyed === false)
  }

  addTimer(timer: NodeJS.Timeout): void {
    if (this.socket.destroyed) this.retryTimer = timer
  }

  /** The plain socket also counts handshakes and session tickets, which would pass for replies. */
  upgradeToTls(socket: Socket): void {
    this.socket = socket
    this.bytesReadAtLastWrite = 0
    if (this.unverifiedActivity !== null) this.unverifiedActivity = 'connecting'
  }

  recordWrite(): void {
    this.hasDiscardedWrite = this.isBlocked
    this.bytesReadAtLastWrite = this.socket.bytesRead
  }

  /** Leaves the socket open, since its client would answer an error by reconnecting. */
  block(): void {
    this.isBlocked = true
    this.socket.unref()
  }
}
