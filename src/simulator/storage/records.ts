import { deserialize, serialize } from '../data/serialize.ts'
import { UsageError } from '../kernel/errors.ts'

/** The result of decoding a file of checksummed records. */
export interface ReadRecords<Value> {
  /** The records before the first damage. */
  readonly records: Value[]
  /**
   * `null` if the file is intact. `torn` if it ends in the middle of a record, as after a crash.
   * `corrupt` if a checksum does not match, including that of a length.
   */
  readonly damage: 'torn' | 'corrupt' | null
  /** The length in bytes of the intact prefix. Writing from this offset overwrites the damage. */
  readonly end: number
}

const headerSize = 12

/**
 * Encodes a value as a record: its length, the CRC-32 of the length, the CRC-32 of the JSON (4
 * bytes each, big-endian), then the JSON in ASCII. Maps, sets, bigints and infinities are preserved
 * as tagged JSON. Values with a `toJSON`, including dates, are written as its result.
 */
export function encodeRecord(value: unknown): Uint8Array {
  const json =
    value === undefined
      ? undefined
      : serialize(value, { prefersToJson: { date: true, binary: true } })
  if (json === undefined)
    throw new UsageError(`Expected a JSON value to write as a record, got ${String(value)}.`)
  const text = json.replace(
    /[\u0080-\uffff]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
  const bytes = new Uint8Array(headerSize + text.length)
  for (let i = 0; i < text.length; i++) bytes[headerSize + i] = text.charCodeAt(i)
  const view = new DataView(bytes.buffer)
  view.setUint32(0, text.length)
  view.setUint32(4, crc32(bytes.subarray(0, 4)))
  view.setUint32(8, crc32(bytes.subarray(headerSize)))
  return bytes
}

/** Reads records up to the first damage. */
export function decodeRecords<Value = unknown>(bytes: Uint8Array): ReadRecords<Value> {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  const records: Value[] = []
  let offset = 0
  while (offset < bytes.length) {
    if (offset + headerSize > bytes.length) return { records, damage: 'torn', end: offset }
    // The CRC-32 of four zeros is not zero, so a run of zeros (a gap, a lost page) fails here.
    if (crc32(bytes.subarray(offset, offset + 4)) !== view.getUint32(offset + 4))
      return { records, damage: 'corrupt', end: offset }
    const start = offset + headerSize
    const end = start + view.getUint32(offset)
    if (end > bytes.length) return { records, damage: 'torn', end: offset }
    const body = bytes.subarray(start, end)
    if (crc32(body) !== view.getUint32(offset + 8))
      return { records, damage: 'corrupt', end: offset }
    let text = ''
    for (const byte of body) text += String.fromCharCode(byte)
    records.push(deserialize(text) as Value)
    offset = end
  }
  return { records, damage: null, end: offset }
}

const crcTable = /* @__PURE__ */ Uint32Array.from({ length: 256 }, (_, byte) => {
  let remainder = byte
  for (let bit = 0; bit < 8; bit++) remainder = (remainder >>> 1) ^ (remainder & 1 ? 0xedb88320 : 0)
  return remainder
})

/** CRC-32 as in IEEE 802.3. */
export function crc32(bytes: Uint8Array): number {
  let crc = 0xffffffff
  for (const byte of bytes) crc = crcTable[(crc ^ byte) & 0xff]! ^ (crc >>> 8)
  return (crc ^ 0xffffffff) >>> 0
}
