// Names single events for the notice of a slow run. Like the name of a call, such a name has no ids or
// values. A sample begins in the middle of its connections, so each packet is read by itself.

import { classify, isObject } from '../../simulator/data/kind.ts'
import type { AnyMessage } from '../../simulator/node/context.ts'
import { getContents } from '../../simulator/node/envelope.ts'
import { readPacket, type TcpData } from '../../simulator/node/packet.ts'
import { nameHttp2Request } from '../../simulator/trace/calls/http2-reader.ts'
import { nameMessage, namePayload } from '../../simulator/trace/calls/names.ts'
import { StreamReader } from '../../simulator/trace/calls/stream-reader.ts'
import { findRequestLine, findStatusLine } from '../../simulator/trace/wire/http.ts'
import { findField, frameTypes, listFrames, readFields } from '../../simulator/trace/wire/http2.ts'
import { opcodes, readFrameHeader, readPayload } from '../../simulator/trace/wire/web-socket.ts'

/** The name of the events that only carry others, such as the steps of a connection's handshake. */
export const internalEventName = 'internal events of sockets, pools and the runtime'

/** The timers of the runtimes whose names users do not know. */
const timerNames = new Map([
  ['disk', 'file operation'],
  ['immediate', 'setImmediate'],
  ['resume', internalEventName],
  ['socket', internalEventName],
  ['system', internalEventName],
])

/** A WebSocket message is named by this many of its first bytes. */
const namedLengthMax = 256

/** The types of the envelopes of values that have no `type`. */
const envelopeTypes = ['message', 'reply']

export function nameTimer(name: string): string {
  return timerNames.get(name) ?? name
}

/** @param isFromClient Whether it is known to come from the end that opened its connection. */
export function nameDelivery(message: AnyMessage, isFromClient = false): string {
  const packet = readPacket(message)
  if (packet === null) return nameValue(message)
  // The option `messageType` of an inline test replaces the type of a packet.
  if (packet.type !== message.type || packet.type === 'UDP') return nameMessage(message)
  if (packet.type === 'DATA')
    return packet.isHttp2 ? nameHttp2Data(packet) : nameTcpData(packet, isFromClient)
  return packet.type === 'SYN' ? `connect to port ${packet.port}` : internalEventName
}

function nameValue(message: AnyMessage): string {
  const { type } = message
  if (!envelopeTypes.includes(type)) return type
  const contents = getContents(message)
  if (!isObject(contents)) return namePayload(type, String(contents))
  if (contents === message || classify(contents) !== 'record') return type
  // Only a text can state a type, and other fields may be large or have no JSON.
  const texts = Object.entries(contents).filter(([, value]) => typeof value === 'string')
  return namePayload(type, JSON.stringify(Object.fromEntries(texts)))
}

function nameTcpData(data: TcpData, isFromClient: boolean): string {
  const status = findStatusLine(data.bytes)
  if (status !== undefined) return `HTTP response ${Number.parseInt(status, 10)}`
  const frame = readFrameHeader(data.bytes)
  if (frame?.isFinal && frame.opcode === opcodes.text && !frame.isExtended)
    return namePayload('WebSocket message', readPayload(data.bytes, frame, namedLengthMax))
  // A reply of Redis may look like a command, whose name would then show stored values.
  const side = isFromClient || findRequestLine(data.bytes) !== undefined ? 'client' : 'server'
  const [first] = new StreamReader().read(data, side)
  return first !== undefined && 'name' in first.frame ? first.frame.name : 'data'
}

function nameHttp2Data({ bytes }: TcpData): string {
  let name = internalEventName
  for (const { type, payload } of listFrames(bytes)) {
    if (type === frameTypes.data) name = 'HTTP/2 data'
    if (type !== frameTypes.headers) continue
    const fields = readFields(payload) ?? []
    return findField(fields, ':path') === undefined ? 'HTTP/2 response' : nameHttp2Request(fields)
  }
  return name
}
