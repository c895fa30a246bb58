/**
 * Formats 16 random bytes, which it overwrites in part, as a version 4 UUID (RFC 9562, §5.4), or
 * with a time in Unix ms as a version 7 UUID (§5.7).
 */
export function formatUuid(bytes: Buffer, time?: number): string {
  if (time !== undefined) bytes.writeUIntBE(time, 0, 6)
  bytes[6] = (bytes[6]! & 0x0f) | (time === undefined ? 0x40 : 0x70)
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}
