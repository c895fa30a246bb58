/** Maximum number of bytes per packet, and thus per read. */
export const segmentSize = 65_536

/** Maximum number of bytes that may be sent but not yet read by the peer. */
export const windowSize = 4 * segmentSize

/** Converts a string or view to a buffer. Views are not copied. */
export function toBuffer(data: string | ArrayBufferView, encoding?: BufferEncoding | null): Buffer {
  if (Buffer.isBuffer(data)) return data
  if (ArrayBuffer.isView(data)) return Buffer.from(data.buffer, data.byteOffset, data.byteLength)
  return Buffer.from(data, encoding ?? 'utf8')
}

/** Decodes a packet's bytes. For short strings, a loop is faster than the native call. */
export function fromLatin1(latin1: string): Buffer {
  if (latin1.length > 64) return Buffer.from(latin1, 'latin1')
  const bytes = Buffer.allocUnsafe(latin1.length)
  for (let index = 0; index < latin1.length; index++) bytes[index] = latin1.charCodeAt(index)
  return bytes
}

/** Encodes data for a packet. ASCII strings need no conversion. */
export function toLatin1(
  data: string | ArrayBufferView,
  encoding: BufferEncoding = 'utf8',
): string {
  if (typeof data === 'string' && encoding === 'utf8' && !/[\x80-\uffff]/.test(data)) return data
  return toBuffer(data, encoding).toString('latin1')
}
