// How a message `[id, name, value]` becomes bytes. No encoding states a type that lightcone knows.

const flipHighBits = (bytes) => bytes.map((byte) => byte ^ 0x80)

const lengthPrefix = {
  frame(payload) {
    const header = Buffer.alloc(4)
    header.writeUInt32BE(payload.length)
    return Buffer.concat([header, payload])
  },
  /** Returns the first payload and the length of its frame, or `null` if that is incomplete. */
  unframe(bytes) {
    const end = bytes.length < 4 ? Infinity : 4 + bytes.readUInt32BE()
    return end > bytes.length ? null : [bytes.subarray(4, end), end]
  },
}

export const encodings = {
  binary: {
    encode: (message) => flipHighBits(Buffer.from(JSON.stringify(message))),
    decode: (payload) => JSON.parse(flipHighBits(payload)),
    ...lengthPrefix,
  },
  untyped: {
    encode: ([id, name, value]) => Buffer.from(JSON.stringify({ id, [name]: value })),
    decode(payload) {
      const { id, ...rest } = JSON.parse(payload)
      return [id, ...Object.entries(rest)[0]]
    },
    ...lengthPrefix,
  },
  'newline-framed': {
    encode: ([id, name, value]) => Buffer.from(`${id} ${name} ${JSON.stringify(value)}\n`),
    decode(payload) {
      const [, id, name, json] = /^(\d+) (\w+) (.*)/.exec(payload)
      return [Number(id), name, JSON.parse(json)]
    },
    frame: (payload) => payload,
    unframe(bytes) {
      const end = bytes.indexOf('\n') + 1
      return end === 0 ? null : [bytes.subarray(0, end), end]
    },
  },
}
