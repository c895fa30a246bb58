// Carries the packets that a process sends to itself. Under `races()` each is a call that may be
// held. Later packets then wait behind it: those in the same direction of its connection, and the
// connections or datagrams to the same port, which the kernel queues in order.

import { appendTo, getOrCreate } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Connection } from '../../../simulator/node/context.ts'
import { createDataPacket, type Packet, type TcpData } from '../../../simulator/node/packet.ts'
import type { LocalOperation } from '../../../simulator/simulation/calls/local-calls.ts'
import { namePayload } from '../../../simulator/trace/calls/names.ts'
import { StreamReader } from '../../../simulator/trace/calls/stream-reader.ts'
import { measureHead } from '../../../simulator/trace/wire/http.ts'
import { findLocalCalls, startLocalWork } from '../loop/local-work.ts'
import type { SocketHost } from './socket-host.ts'

/** In µs. */
const loopbackLatency = 5

const controlNames: Partial<Record<Packet['type'], string>> = {
  SYN: 'connect',
  ACCEPT: 'accept',
  FIN: 'end',
  RST: 'reset',
  disconnected: 'close',
}

interface Stream {
  readonly reader: StreamReader
  /** For each stream, the names of the requests that have no reply yet, oldest first. */
  readonly awaited: Map<number | undefined, string[]>
}

export class Loopback {
  private readonly owner: SocketHost
  private readonly streams = new Map<number, Stream>()
  /** By queue, when its last held packet is released. */
  private readonly releaseTimes = new Map<string, Micros>()

  constructor(owner: SocketHost) {
    this.owner = owner
  }

  /** @param connection A number at the client's end, and its negation at the server's. */
  send(packet: Packet, connection: Connection, deliver: (packet: Packet) => void): void {
    const { owner } = this
    const isTracked = findLocalCalls(owner.host) !== null && !owner.hasExited
    const operation = isTracked ? this.describe(packet, Number(connection)) : null
    let first = packet
    const deliverFirst = () => deliver(first)
    const work = operation && startLocalWork(owner.host, operation, deliverFirst)
    const wait = isTracked ? this.enqueue(listQueues(packet, connection), work?.delay ?? 0) : 0
    owner.scheduleRequest('system', loopbackLatency + wait, work?.finish ?? deliverFirst)
    if (!work?.bodyDelay || packet.type !== 'DATA') return
    // Only the head arrives then. The body may also be in later packets.
    const bodyTime = loopbackLatency + this.enqueue([connection], wait + work.bodyDelay)
    const start = measureHead(packet.bytes)
    first = createDataPacket(packet.bytes.slice(0, start))
    const body = packet.bytes.slice(start)
    if (body) owner.scheduleRequest('system', bodyTime, () => deliver(createDataPacket(body)))
  }

  /** Returns how long a packet waits, in µs. */
  private enqueue(queues: readonly string[], delay: Micros): Micros {
    const now = this.owner.steadyNow
    const wait = Math.max(delay, ...queues.map((it) => (this.releaseTimes.get(it) ?? now) - now))
    if (wait > 0) for (const queue of queues) this.releaseTimes.set(queue, now + wait)
    return wait
  }

  /** Returns `null` for a packet that the code never sees. */
  private describe(packet: Packet, end: number): LocalOperation | null {
    if (packet.type === 'UDP') return { name: `loopback ${namePayload('UDP', packet.bytes)}` }
    const variant = end > 0 ? 'client' : 'server'
    if (packet.type === 'DATA') {
      const { name, hasBody = false } = this.nameData(packet, end)
      return { name: `loopback ${name}`, variant, hasBody }
    }
    const name = controlNames[packet.type]
    return name === undefined ? null : { name: `loopback ${name}`, variant, isHandshake: true }
  }

  /** A packet has the name of the first request, reply or message that it begins. */
  private nameData(data: TcpData, end: number): Pick<LocalOperation, 'name' | 'hasBody'> {
    const { reader, awaited } = getOrCreate(
      this.streams,
      Math.abs(end),
      (): Stream => ({ reader: new StreamReader(), awaited: new Map() }),
    )
    const names = reader.read(data, end > 0 ? 'client' : 'server').flatMap(({ frame }) => {
      if (frame.role === 'continuation' || frame.role === 'control') return []
      if (frame.role === 'reply')
        return { name: `reply to ${awaited.get(frame.stream)?.shift() ?? 'data'}` }
      if (frame.role === 'request') appendTo(awaited, frame.stream, frame.name)
      return frame
    })
    return names[0] ?? { name: 'data' }
  }
}

function listQueues(packet: Packet, connection: Connection): string[] {
  if (packet.type === 'UDP') return [`UDP ${packet.port}`]
  return packet.type === 'SYN' ? [connection, `TCP ${packet.port}`] : [connection]
}
