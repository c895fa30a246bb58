import type { AnyMessage } from '../../simulator/node/context.ts'
import { contentsKey, getContents } from '../../simulator/node/envelope.ts'
import { readPacket } from '../../simulator/node/packet.ts'
import { nameHttp2Request } from '../../simulator/trace/calls/http2-reader.ts'
import { maskIds, namePayload } from '../../simulator/trace/calls/names.ts'
import { isControlPacket } from '../../simulator/trace/http2-text.ts'
import { findRequestLine, findStatusLine } from '../../simulator/trace/wire/http.ts'
import { findField, frameTypes, listFrames, readFields } from '../../simulator/trace/wire/http2.ts'

/** The name of every HTTP response, and of every reply to `node.call` that has no type. */
export const replyName = 'reply'

/**
 * Names a message of real code, whose own type may only say that it carries data. Returns `null`
 * for a packet that opens, closes or maintains a connection, and `''` for data that states no type.
 */
export function nameRealMessage(message: AnyMessage): string | null {
  const packet = readPacket(message)
  if (packet === null) {
    const isUntyped = message.type === 'message' && contentsKey in message
    return isUntyped ? nameByFields(getContents(message)) : message.type
  }
  if (!('bytes' in packet) || isControlPacket(message)) return null
  // The option `messageType` has named it.
  if (message.type !== packet.type) return message.type
  if (packet.type === 'DATA' && packet.isHttp2) return nameHttp2Packet(packet.bytes)
  if (findStatusLine(packet.bytes) !== undefined) return replyName
  const route = findRequestLine(packet.bytes)?.split(/[ ?]/)[1] ?? ''
  return namePayload(maskIds(route), withoutLists(packet.bytes))
}

function nameHttp2Packet(bytes: string): string {
  const heads = [...listFrames(bytes)]
    .filter(({ type }) => type === frameTypes.headers)
    .map(({ payload }) => readFields(payload) ?? [])
  const request = heads.find((fields) => findField(fields, ':path') !== undefined)
  if (request !== undefined) return nameHttp2Request(request)
  return heads.length > 0 ? replyName : ''
}

function nameByFields(contents: unknown): string {
  if (typeof contents === 'string') return namePayload('', withoutLists(contents))
  return ArrayBuffer.isView(contents) ? '' : Object.keys(Object(contents)).join()
}

/** The entries in a heartbeat may have types of their own. */
function withoutLists(json: string): string {
  return json.replace(/:\s*\[.*\]/s, ':[]')
}
