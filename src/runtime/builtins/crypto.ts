import node from 'node:crypto'
import { currentProcess, unsupported } from '../emulated-process.ts'
import { toBuffer } from '../sockets/packets.ts'
import { createCodedError } from '../system-error.ts'
import { type AnyFunction, withOptionalCallback } from './callbacks.ts'
import { stream } from './streams.ts'

function randomFillSync<Target extends ArrayBufferView | ArrayBuffer>(
  target: Target,
  offset = 0,
  size?: number,
): Target {
  const { random } = currentProcess().host.ctx
  const bytes = ArrayBuffer.isView(target) ? toBuffer(target) : Buffer.from(target)
  const width = (target as { BYTES_PER_ELEMENT?: number }).BYTES_PER_ELEMENT ?? 1
  const end = size === undefined ? bytes.length : (offset + size) * width
  // `word()` returns 32 random bits; keep the top 8.
  for (let index = offset * width; index < end; index++) bytes[index] = random.word() >>> 24
  return target
}

const randomBytes = (size: number) => randomFillSync(Buffer.alloc(size))

function randomUUID(): string {
  const bytes = randomBytes(16)
  bytes[6] = (bytes[6]! & 0x0f) | 0x40
  bytes[8] = (bytes[8]! & 0x3f) | 0x80
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

function randomInt(first: number, second?: number): number {
  const [min, max] = second === undefined ? [0, first] : [first, second]
  if (Number.isSafeInteger(min) && Number.isSafeInteger(max) && min < max)
    return currentProcess().host.ctx.random.int(min, max - 1)
  throw createCodedError(
    'ERR_OUT_OF_RANGE',
    `Expected whole numbers with min below max, got ${min} and ${max}.`,
    RangeError,
  )
}

/** Only Ed25519, Ed448 and RSA with its default padding produce deterministic signatures. */
function requireDeterministicKey(key: node.SignKeyObjectInput | node.KeyObject): void {
  const inner = Object(key).key instanceof node.KeyObject ? Object(key).key : key
  const { asymmetricKeyType: type } =
    inner instanceof node.KeyObject ? inner : node.createPrivateKey(inner)
  if (
    !/^(ed\d+|rsa)$/.test(`${type}`) ||
    Object(key).padding === node.constants.RSA_PKCS1_PSS_PADDING
  )
    currentProcess().abortUnsupported(
      `a signature that draws from OpenSSL's entropy (${type})`,
      'sign with Ed25519 or an HMAC',
    )
}

/**
 * Hashes and ciphers are native streams. Give them the emulated async iterator, since theirs uses
 * native promises.
 */
function withAsyncIterator(createStream: AnyFunction): AnyFunction {
  const { [Symbol.asyncIterator]: iterate } = stream.Readable.prototype
  return (...args) =>
    Object.assign(createStream(...args) as object, { [Symbol.asyncIterator]: iterate })
}

export const webcrypto = {
  getRandomValues: (target: ArrayBufferView) => randomFillSync(target),
  randomUUID,
  subtle: new Proxy(
    {},
    {
      get: (_, name) =>
        unsupported(`crypto.subtle.${String(name)}`, 'use the functions of node:crypto'),
    },
  ),
}

/** Matches the deterministic exports of `node:crypto`, which are passed through. */
export const PURE_CRYPTO_EXPORTS =
  /^(create(Verify|\w+Key)|hash|(pbkdf2|scrypt|hkdf)Sync|timingSafeEqual|get[CHF]\w+|Hash|Hmac|KeyObject|X509Certificate|privateDecrypt|publicDecrypt|diffieHellman)$/

/**
 * Replacements for the `node:crypto` functions that need randomness, which comes from the seed, or
 * the thread pool.
 */
export const crypto = {
  ...webcrypto,
  webcrypto,
  createHash: withAsyncIterator(node.createHash),
  createHmac: withAsyncIterator(node.createHmac),
  createCipheriv: withAsyncIterator(node.createCipheriv),
  createDecipheriv: withAsyncIterator(node.createDecipheriv),
  randomFillSync,
  randomFill: withOptionalCallback(randomFillSync),
  randomBytes: withOptionalCallback(randomBytes),
  pseudoRandomBytes: withOptionalCallback(randomBytes),
  randomInt: withOptionalCallback(randomInt),
  pbkdf2: withOptionalCallback(node.pbkdf2Sync),
  scrypt: withOptionalCallback(node.scryptSync),
  hkdf: withOptionalCallback(node.hkdfSync),
  verify: withOptionalCallback(node.verify),
  sign: withOptionalCallback((algorithm: string, data: Buffer, key: node.KeyObject) => {
    requireDeterministicKey(key)
    return node.sign(algorithm, data, key)
  }),
  createSign(algorithm: string) {
    const signer = node.createSign(algorithm)
    const { sign } = signer
    return Object.assign(signer, {
      sign(key: node.KeyObject, encoding: node.BinaryToTextEncoding) {
        requireDeterministicKey(key)
        return sign.call(signer, key, encoding)
      },
    })
  },
}
