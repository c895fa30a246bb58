// The part of HTTP/2 that Node.js leaves to nghttp2: frames, flow control and the states of streams.
//
// Node.js gathers frames, and writes them in the next iteration of its event loop. Here a frame is
// written at once, and the socket's endpoint sends all that an event has written in one packet. A
// unary request is thus one packet, and so is its reply with the trailers. A fault that follows the
// reply therefore leaves the caller with its result, and a report can trace a call to its line.

import type { Duplex } from 'node:stream'
import {
  endsStream,
  errorCodes,
  type Field,
  frameFlags,
  frameTypes,
  type Http2Frame,
  preface,
  readFields,
  writeFields,
  writeFrame,
} from '../../../simulator/trace/wire/http2.ts'
import { readUnsigned, writeUnsigned } from '../../../simulator/trace/wire/integers.ts'
import type { Endpoint } from '../sockets/endpoint.ts'
import { toLatin1 } from '../sockets/packets.ts'
import { createHttp2Error } from './errors.ts'
import { FrameParser } from './frame-parser.ts'
import { isWellFormedRequest } from './headers.ts'
import { type Http2Host, runAfterJobs } from './host.ts'
import { applySettings, defaultSettings, type Settings, writeSettings } from './settings.ts'
import { StreamState } from './stream-state.ts'

export interface ConnectionListener {
  /** Called when a client has opened a stream, before its headers are passed on. */
  onStream(stream: StreamState): void
  onSettings(): void
  onSettingsAck(): void
  onPing(payload: string, isAck: boolean): void
  onGoaway(code: number, lastStreamId: number, data: string): void
  onActivity(): void
  onError(error: Error): void
}

export class Connection {
  /** The settings that the peer has acknowledged. */
  readonly localSettings = { ...defaultSettings }
  readonly remoteSettings = { ...defaultSettings }
  sendWindow = defaultSettings.initialWindowSize
  receiveWindow = defaultSettings.initialWindowSize
  nextStreamId = 1
  lastPeerStreamId = 0
  private readonly host: Http2Host
  private readonly socket: Duplex
  private readonly endpoint: Endpoint | null
  private readonly isServer: boolean
  private readonly listener: ConnectionListener
  private readonly parser: FrameParser
  private readonly streams = new Map<number, StreamState>()
  /** The requests that wait for the server's limit on streams, with their headers. */
  private readonly queued = new Map<StreamState, () => void>()
  /** The streams that may have data to send, in the order of their turns. */
  private readonly senders = new Set<StreamState>()
  /** The payloads of the SETTINGS frames without an acknowledgement. */
  private readonly pendingSettings: string[] = []
  /** The bytes received for which the peer has had no update of the connection's window. */
  private unacknowledged = 0
  private acceptedIdMax = Infinity
  private streamCountMax = Infinity
  private hasPeerSettings = false
  private hasProgress = false

  constructor(host: Http2Host, socket: Duplex, isServer: boolean, listener: ConnectionListener) {
    this.host = host
    this.socket = socket
    this.isServer = isServer
    this.listener = listener
    this.parser = new FrameParser(host, isServer, {
      onFrame: (frame) => this.receive(frame),
      onError: (error) => listener.onError(error),
    })
    this.endpoint = host.findEndpoint(socket)
    if (this.endpoint !== null) this.endpoint.isHttp2 = true
    socket.on('data', (chunk) => this.parser.push(toLatin1(chunk))).resume()
    if (!isServer && socket.writable) socket.write(preface, 'latin1')
  }

  /** Sets the limit on open requests that applies until the peer's first settings arrive. */
  assumeStreamLimit(count: number): void {
    this.remoteSettings.maxConcurrentStreams = count
  }

  /** Returns whether a write has begun, or any frame was sent, since the previous call. */
  takeProgress(): boolean {
    const { hasProgress } = this
    this.hasProgress = false
    return hasProgress
  }

  request(fields: readonly Field[], isLast: boolean): StreamState {
    const stream = new StreamState(this.nextStreamId, fields)
    this.nextStreamId += 2
    this.streams.set(stream.id, stream)
    this.queued.set(stream, () => this.sendHeaders(stream, fields, isLast))
    this.openQueued()
    return stream
  }

  /**
   * Node.js sends trailers in a later iteration of its event loop, so a process that exits right
   * after a reply never completes it. The whole packet waits for that iteration.
   */
  sendTrailers(stream: StreamState, fields: readonly Field[]): void {
    const { endpoint } = this
    if (endpoint?.hold()) this.host.setImmediate(() => endpoint.release())
    if (fields.length > 0) this.sendHeaders(stream, fields, true)
    else this.end(stream)
  }

  sendHeaders(stream: StreamState, fields: readonly Field[], isLast: boolean): void {
    if (!this.canSend(stream)) return
    const flags = frameFlags.endHeaders | (isLast ? frameFlags.endStream : 0)
    this.send(frameTypes.headers, flags, stream.id, writeFields(fields))
    stream.isOpen = stream.hasSentHeaders = true
    if (isLast) this.noteSentEnd(stream)
    else if (stream.isEndDue) this.end(stream)
    else this.sendData([stream])
  }

  /** Calls `done` once the socket has taken all the bytes. Only then may the next write follow. */
  write(stream: StreamState, bytes: string, done: () => void): void {
    if (bytes === '' || stream.hasSentEnd) this.host.nextTick(done)
    else {
      stream.write = { bytes, done }
      this.hasProgress = true
      this.sendData([stream])
    }
  }

  /** Ends a stream without trailers. */
  end(stream: StreamState): void {
    stream.isEndDue = !stream.hasSentHeaders
    if (stream.isEndDue || !this.canSend(stream)) return
    this.send(frameTypes.data, frameFlags.endStream, stream.id)
    this.noteSentEnd(stream)
  }

  /** As in Node.js, the frame is not sent if the session is destroyed right afterwards. */
  reset(stream: StreamState, code: number): void {
    stream.isResetting = true
    runAfterJobs(this.host, () => {
      if (stream.isOpen && this.streams.has(stream.id))
        this.send(frameTypes.reset, 0, stream.id, writeUnsigned(code, 4))
      this.close(stream, code)
    })
  }

  /** A stream's window is replenished only while it is read, and once half of it is used. */
  resume(stream: StreamState): void {
    stream.isReading = true
    const isDue = 2 * stream.unacknowledged > this.localSettings.initialWindowSize
    if (!isDue || stream.hasReceivedEnd || !this.streams.has(stream.id)) return
    this.send(frameTypes.windowUpdate, 0, stream.id, writeUnsigned(stream.unacknowledged, 4))
    stream.unacknowledged = 0
  }

  sendSettings(settings: Partial<Settings>): void {
    for (const name of ['enableConnectProtocol', 'customSettings'])
      if (Reflect.get(settings, name)) this.host.refuse(`the HTTP/2 setting ${name}`)
    const payload = writeSettings(settings)
    this.pendingSettings.push(payload)
    this.streamCountMax = settings.maxConcurrentStreams ?? this.streamCountMax
    this.send(frameTypes.settings, 0, 0, payload)
  }

  ping(payload: string): void {
    this.send(frameTypes.ping, 0, 0, payload)
  }

  /** @param lastStreamId 0 stands for the last stream that the peer has opened. */
  goaway(code: number, lastStreamId: number, data = ''): void {
    const id = lastStreamId > 0 ? lastStreamId : this.lastPeerStreamId
    this.acceptedIdMax = Math.min(this.acceptedIdMax, id)
    const payload = writeUnsigned(this.acceptedIdMax, 4) + writeUnsigned(code, 4) + data
    this.send(frameTypes.goaway, 0, 0, payload)
  }

  growReceiveWindow(size: number): void {
    if (size <= this.receiveWindow) return
    this.send(frameTypes.windowUpdate, 0, 0, writeUnsigned(size - this.receiveWindow, 4))
    this.receiveWindow = size
  }

  /** Sends a last GOAWAY, and ignores all further frames. */
  terminate(code: number): void {
    this.streams.clear()
    this.queued.clear()
    this.parser.stop()
    this.goaway(code, 0)
  }

  private send(type: number, flags: number, id: number, payload = '', done?: () => void): void {
    this.hasProgress = true
    if (this.socket.writable)
      this.socket.write(writeFrame(type, flags, id, payload), 'latin1', done && (() => done()))
  }

  private canSend(stream: StreamState): boolean {
    return this.streams.has(stream.id) && !stream.isResetting && !stream.hasSentEnd
  }

  private openQueued(): void {
    for (const [stream, open] of this.queued) {
      if (this.streams.size - this.queued.size >= this.remoteSettings.maxConcurrentStreams) return
      this.queued.delete(stream)
      open()
    }
  }

  /** The streams take turns, so that a large message does not hold up the other calls. */
  private sendData(ready: Iterable<StreamState>): void {
    const { senders, remoteSettings } = this
    for (const stream of ready) senders.add(stream)
    for (const stream of senders) {
      if (this.sendWindow <= 0 || !this.socket.writable) return
      senders.delete(stream)
      const { write } = stream
      const streamWindow = remoteSettings.initialWindowSize + stream.credit
      if (!write || streamWindow <= 0 || !stream.hasSentHeaders || !this.canSend(stream)) continue
      const room = Math.min(this.sendWindow, streamWindow, remoteSettings.maxFrameSize)
      const payload = write.bytes.slice(0, room)
      write.bytes = write.bytes.slice(room)
      stream.credit -= payload.length
      this.sendWindow -= payload.length
      if (write.bytes === '') stream.write = null
      else senders.add(stream)
      this.send(frameTypes.data, 0, stream.id, payload, stream.write ? undefined : write.done)
    }
  }

  private noteSentEnd(stream: StreamState): void {
    stream.hasSentEnd = true
    if (stream.hasReceivedEnd) runAfterJobs(this.host, () => this.close(stream, errorCodes.none))
  }

  private close(stream: StreamState, code: number): void {
    if (!this.streams.delete(stream.id)) return
    this.queued.delete(stream)
    this.openQueued()
    stream.listener?.onClose(code)
  }

  /** Returns the further steps of handling the frame. */
  private receive(frame: Http2Frame): (() => void)[] {
    const { type, flags, streamId, payload } = frame
    const isAck = (flags & frameFlags.ack) !== 0
    this.listener.onActivity()
    const fields = type === frameTypes.headers ? this.readHeaders(payload) : null
    const isLast = endsStream(frame)
    const known = this.streams.get(streamId)
    if (fields !== null) {
      if (known === undefined) this.accept(streamId, fields, isLast)
      else if (!known.receivedBody.acceptHeaders(fields, isLast)) this.reject(known)
    } else if (
      type === frameTypes.data &&
      known?.receivedBody.acceptData(payload.length) === false
    ) {
      // Of all malformed messages, only a body beyond its length ends the session in Node.js.
      this.listener.onError(createHttp2Error('ERROR', 'Protocol error'))
      return []
    }
    const stream = this.streams.get(streamId)
    if (type === frameTypes.data) this.receiveData(stream, payload)
    else if (fields !== null) stream?.listener?.onHeaders(fields, flags)
    else if (type === frameTypes.reset && stream) this.close(stream, readUnsigned(payload, 0, 4))
    else if (type === frameTypes.windowUpdate) {
      if (stream) stream.credit += readUnsigned(payload, 0, 4)
      else if (streamId === 0) this.sendWindow += readUnsigned(payload, 0, 4)
      this.sendData(stream ? [stream] : [])
    } else if (type === frameTypes.ping) {
      if (!isAck) this.send(type, frameFlags.ack, 0, payload)
      this.listener.onPing(payload, isAck)
    } else if (type === frameTypes.settings) {
      if (isAck) this.receiveSettingsAck()
      else this.receiveSettings(payload)
    } else if (type === frameTypes.goaway) return this.receiveGoaway(payload)
    return stream && isLast ? this.receiveEnd(stream) : []
  }

  private readHeaders(payload: string): Field[] {
    return readFields(payload) ?? this.host.refuse('HTTP/2 headers in HPACK')
  }

  private accept(id: number, fields: readonly Field[], isLast: boolean): void {
    if (!this.isServer || id <= this.lastPeerStreamId || id > this.acceptedIdMax) return
    this.lastPeerStreamId = id
    const isFull = this.streams.size >= this.streamCountMax
    const stream = new StreamState(id)
    if (
      isFull ||
      !isWellFormedRequest(fields) ||
      !stream.receivedBody.acceptHeaders(fields, isLast)
    ) {
      const code = isFull ? errorCodes.refused : errorCodes.protocol
      this.send(frameTypes.reset, 0, id, writeUnsigned(code, 4))
      return
    }
    stream.isOpen = true
    this.streams.set(id, stream)
    this.listener.onStream(stream)
  }

  /** Resets a stream whose message has turned out to be malformed. */
  private reject(stream: StreamState): void {
    this.send(frameTypes.reset, 0, stream.id, writeUnsigned(errorCodes.protocol, 4))
    this.close(stream, errorCodes.protocol)
  }

  /** The connection's window is replenished even while the stream is not read. */
  private receiveData(stream: StreamState | undefined, bytes: string): void {
    this.unacknowledged += bytes.length
    if (2 * this.unacknowledged > this.receiveWindow) {
      this.send(frameTypes.windowUpdate, 0, 0, writeUnsigned(this.unacknowledged, 4))
      this.unacknowledged = 0
    }
    if (!stream?.listener || bytes === '') return
    stream.unacknowledged += bytes.length
    if (!stream.listener.onData(bytes)) stream.isReading = false
    if (stream.isReading) this.resume(stream)
  }

  private receiveEnd(stream: StreamState): (() => void)[] {
    if (!stream.receivedBody.mayEnd) return [() => this.reject(stream)]
    const end = () => {
      stream.hasReceivedEnd = true
      stream.listener?.onEnd()
    }
    return [end, () => stream.hasSentEnd && this.close(stream, errorCodes.none)]
  }

  private receiveSettings(payload: string): void {
    if (!this.hasPeerSettings) this.assumeStreamLimit(defaultSettings.maxConcurrentStreams)
    this.hasPeerSettings = true
    applySettings(this.remoteSettings, payload)
    this.send(frameTypes.settings, frameFlags.ack, 0)
    this.openQueued()
    this.sendData(this.streams.values())
    this.listener.onSettings()
  }

  private receiveSettingsAck(): void {
    applySettings(this.localSettings, this.pendingSettings.shift() ?? '')
    // A smaller window may already be used up.
    for (const stream of this.streams.values()) if (stream.isReading) this.resume(stream)
    this.listener.onSettingsAck()
  }

  /** The server will not process the later requests, so a client may safely repeat them. */
  private receiveGoaway(payload: string): (() => void)[] {
    const lastStreamId = readUnsigned(payload, 0, 4)
    const refused = [...this.streams.values()].filter(
      ({ id, isOpen }) => !this.isServer && (id > lastStreamId || !isOpen),
    )
    for (const stream of refused) stream.isResetting = true
    this.listener.onGoaway(readUnsigned(payload, 4, 4), lastStreamId, payload.slice(8))
    return refused.map((stream) => () => this.close(stream, errorCodes.refused))
  }
}
