// Key generation and ECDSA, with randomness from the run's seed instead of OpenSSL's entropy. Only
// the random choices and the modular arithmetic around them happen here; OpenSSL does the rest.
// The keys are valid, but anyone who knows the seed can derive them.

import node from 'node:crypto'
import { mapValues } from '../../../simulator/data/collections.ts'
import { entropy } from './entropy.ts'

interface Curve {
  /** The name in Web Crypto and JWK. */
  readonly name: string
  readonly opensslName: string
  /** The length of a coordinate or scalar, in bytes. */
  readonly size: number
  /** The order of the base point. */
  readonly order: bigint
}

const curves: readonly Curve[] = [
  {
    name: 'P-256',
    opensslName: 'prime256v1',
    size: 32,
    order: 0xffffffff00000000ffffffffffffffffbce6faada7179e84f3b9cac2fc632551n,
  },
  {
    name: 'P-384',
    opensslName: 'secp384r1',
    size: 48,
    order: BigInt(`0x${'f'.repeat(48)}c7634d81f4372ddf581a0db248b0a77aecec196accc52973`),
  },
  {
    name: 'P-521',
    opensslName: 'secp521r1',
    size: 66,
    order: BigInt(
      `0x1${'f'.repeat(65)}a51868783bf2f966b7fcc0148f709a5d03bb5c9b8899c47aebb6fb71e91386409`,
    ),
  },
  {
    name: 'secp256k1',
    opensslName: 'secp256k1',
    size: 32,
    order: 0xfffffffffffffffffffffffffffffffebaaedce6af48a03bbfd25e8cd0364141n,
  },
]

/** The PKCS #8 encoding of a private key up to its 32 random bytes (RFC 8410). */
const pkcs8Prefixes: Readonly<Record<string, string>> = {
  ed25519: '302e020100300506032b657004220420',
  x25519: '302e020100300506032b656e04220420',
}

interface KeyParameters {
  readonly namedCurve?: string | undefined
  readonly modulusLength?: number | undefined
  readonly publicExponent?: number | undefined
}

function abortNeedsEntropy(feature: string): never {
  return entropy.refuse(
    `${feature}, which draws from OpenSSL's entropy`,
    'use Ed25519, ECDSA on a NIST curve, RSA with PKCS #1 padding, or an HMAC',
  )
}

export function findCurve(name: string | undefined): Curve {
  return (
    curves.find((curve) => curve.name === name || curve.opensslName === name) ??
    abortNeedsEntropy(`the curve ${name}`)
  )
}

const toInteger = (bytes: Buffer) => BigInt(`0x0${bytes.toString('hex')}`)

/** Returns big-endian bytes: `size` of them, or else as few as possible. */
function toBytes(value: bigint, size = Math.ceil(value.toString(16).length / 2)): Buffer {
  return Buffer.from(value.toString(16).padStart(2 * size, '0'), 'hex')
}

/** The modular inverse, by the extended Euclidean algorithm. */
function invert(value: bigint, modulus: bigint): bigint {
  let remainder = modulus
  let next = value % modulus
  let factor = 0n
  let nextFactor = 1n
  while (next !== 0n) {
    const quotient = remainder / next
    ;[remainder, next] = [next, remainder - quotient * next]
    ;[factor, nextFactor] = [nextFactor, factor - quotient * nextFactor]
  }
  return (factor + modulus) % modulus
}

/** Draws a scalar, and returns it with the coordinates of its multiple of the base point. */
function drawPoint({ opensslName, size, order }: Curve) {
  const scalar = (toInteger(entropy.draw(size + 8)) % (order - 1n)) + 1n
  const multiplier = node.createECDH(opensslName)
  multiplier.setPrivateKey(toBytes(scalar, size))
  const point = multiplier.getPublicKey()
  return { scalar, x: point.subarray(1, 1 + size), y: point.subarray(1 + size) }
}

/** `crypto.createECDH`, with which web-push creates its keys and encrypts each message. */
export function createECDH(curveName: string): node.ECDH {
  const exchange = node.createECDH(curveName)
  return Object.assign(exchange, {
    generateKeys(...format: Parameters<node.ECDH['getPublicKey']>) {
      const curve = findCurve(curveName)
      exchange.setPrivateKey(toBytes(drawPoint(curve).scalar, curve.size))
      return exchange.getPublicKey(...format)
    },
  })
}

/** Draws a prime whose top two bits are set, so that a product of two has all its bits. */
function drawPrime(bits: number, exponent: bigint): bigint {
  const random = toInteger(entropy.draw(Math.ceil(bits / 8)))
  let candidate = BigInt.asUintN(bits, random) | (3n << BigInt(bits - 2)) | 1n
  while (candidate % exponent === 1n || !node.checkPrimeSync(candidate)) candidate += 2n
  return candidate
}

function importJwk(fields: object, numbers: Record<string, Buffer>): node.KeyObject {
  const encoded = mapValues(numbers, (bytes) => bytes.toString('base64url'))
  return node.createPrivateKey({ format: 'jwk', key: { ...fields, ...encoded } })
}

/** @param type a key type of `crypto.generateKeyPair`, such as `ec` */
export function generatePrivateKey(type: string, parameters: KeyParameters): node.KeyObject {
  if (type in pkcs8Prefixes) {
    const key = Buffer.concat([Buffer.from(pkcs8Prefixes[type]!, 'hex'), entropy.draw(32)])
    return node.createPrivateKey({ key, format: 'der', type: 'pkcs8' })
  }
  if (type === 'ec') {
    const curve = findCurve(parameters.namedCurve)
    const { scalar, x, y } = drawPoint(curve)
    return importJwk({ kty: 'EC', crv: curve.name }, { x, y, d: toBytes(scalar, curve.size) })
  }
  if (type !== 'rsa') return abortNeedsEntropy(`a new key of type ${type}`)
  const { modulusLength = 2_048, publicExponent = 65_537 } = parameters
  const e = BigInt(publicExponent)
  const p = drawPrime(Math.ceil(modulusLength / 2), e)
  const q = drawPrime(Math.floor(modulusLength / 2), e)
  const d = invert(e, (p - 1n) * (q - 1n))
  const numbers = { n: p * q, e, d, p, q, dp: d % (p - 1n), dq: d % (q - 1n), qi: invert(q, p) }
  return importJwk(
    { kty: 'RSA' },
    mapValues(numbers, (value) => toBytes(value)),
  )
}

interface KeyPairOptions extends KeyParameters {
  readonly publicKeyEncoding?: node.PublicKeyExportOptions
  readonly privateKeyEncoding?: node.PrivateKeyExportOptions
}

export function generateKeyPairSync(type: string, options: KeyPairOptions = {}): object {
  const { publicKeyEncoding, privateKeyEncoding } = options
  if (privateKeyEncoding?.cipher)
    entropy.refuse(
      "an encrypted private key, whose salt comes from OpenSSL's entropy",
      'leave out the cipher',
    )
  const privateKey = generatePrivateKey(type, options)
  const publicKey = node.createPublicKey(privateKey)
  return {
    publicKey: publicKeyEncoding ? publicKey.export(publicKeyEncoding) : publicKey,
    privateKey: privateKeyEncoding ? privateKey.export(privateKeyEncoding) : privateKey,
  }
}

export function generateKeySync(
  type: 'aes' | 'hmac',
  { length }: { readonly length: number },
): node.KeyObject {
  // Node.js checks the arguments.
  const { symmetricKeySize } = node.generateKeySync(type, { length })
  return node.createSecretKey(entropy.draw(symmetricKeySize!))
}

/** The key argument of `crypto.sign`: a key in any form, with or without options. */
export type SigningKey = node.SignKeyObjectInput | node.KeyObject

/** `crypto.sign`, with a result that depends only on its arguments and the seed. */
export function sign(hash: string | null, data: Uint8Array, input: SigningKey): Buffer {
  const inner = Object(input).key instanceof node.KeyObject ? Object(input).key : input
  const key = inner instanceof node.KeyObject ? inner : node.createPrivateKey(inner)
  const { padding, dsaEncoding } = Object(input)
  const type = key.asymmetricKeyType
  if (type === 'ec') return signWithEcdsa(hash ?? 'sha256', data, key, dsaEncoding !== 'ieee-p1363')
  if (padding === node.constants.RSA_PKCS1_PSS_PADDING)
    return abortNeedsEntropy('an RSA-PSS signature')
  return /^(ed\d+|rsa)$/.test(`${type}`)
    ? node.sign(hash, data, input)
    : abortNeedsEntropy(`a ${type} signature`)
}

function signWithEcdsa(
  hash: string,
  data: Uint8Array,
  key: node.KeyObject,
  isDer: boolean,
): Buffer {
  const curve = findCurve(key.asymmetricKeyDetails!.namedCurve)
  const { order, size } = curve
  const digest = node.createHash(hash).update(data).digest()
  const excessBits = Math.max(0, 8 * digest.length - order.toString(2).length)
  const message = toInteger(digest) >> BigInt(excessBits)
  const secret = toInteger(Buffer.from(key.export({ format: 'jwk' }).d!, 'base64url'))
  const { scalar: nonce, x } = drawPoint(curve)
  const r = toInteger(x) % order
  const s = (invert(nonce, order) * (message + r * secret)) % order
  if (!isDer) return Buffer.concat([toBytes(r, size), toBytes(s, size)])
  // A DER integer is signed, so it needs room for a leading zero bit.
  const integers = [r, s].map((value) =>
    tagDer(2, toBytes(value, (value.toString(2).length >> 3) + 1)),
  )
  return tagDer(0x30, Buffer.concat(integers))
}

/** Prepends a DER tag and length to under 256 bytes. */
function tagDer(tag: number, content: Buffer): Buffer {
  const { length } = content
  return Buffer.concat([Buffer.from(length < 128 ? [tag, length] : [tag, 0x81, length]), content])
}
