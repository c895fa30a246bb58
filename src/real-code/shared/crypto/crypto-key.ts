// The keys of Web Crypto: a `KeyObject` with an algorithm and its permitted uses.

import node from 'node:crypto'
import { types } from 'node:util'
import { toBuffer } from '../sockets/packets.ts'
import { entropy } from './entropy.ts'
import { findCurve, generatePrivateKey } from './seeded-keys.ts'

export type BufferSource = ArrayBuffer | ArrayBufferView

/** The parameters of any Web Crypto algorithm, with names in their standard spelling. */
export interface Algorithm {
  readonly name: string
  readonly hash?: { readonly name: string }
  readonly length?: number
  readonly namedCurve?: string
  readonly modulusLength?: number
  readonly publicExponent?: Uint8Array
  readonly iv?: BufferSource
  readonly counter?: BufferSource
  readonly additionalData?: BufferSource
  readonly tagLength?: number
  readonly salt?: BufferSource
  readonly saltLength?: number
  readonly info?: BufferSource
  readonly label?: BufferSource
  readonly iterations?: number
  readonly public?: CryptoKey
}

const ALGORITHM_NAMES =
  `SHA-1 SHA-256 SHA-384 SHA-512 HMAC PBKDF2 HKDF AES-GCM AES-CBC AES-CTR AES-KW ECDSA ECDH Ed25519
  X25519 RSASSA-PKCS1-v1_5 RSA-PSS RSA-OAEP`.split(/\s+/)

/** The uses of the public half of a key pair. */
const PUBLIC_USAGES = new Set(['verify', 'encrypt', 'wrapKey'])

export function viewBytes(source: BufferSource | undefined): Buffer {
  if (ArrayBuffer.isView(source)) return toBuffer(source)
  if (types.isArrayBuffer(source)) return Buffer.from(source)
  throw new TypeError(`Expected an ArrayBuffer or a view of one, got ${typeof source}.`)
}

export function normalizeAlgorithm(rawAlgorithm: unknown): Algorithm {
  const fields = typeof rawAlgorithm === 'string' ? { name: rawAlgorithm } : Object(rawAlgorithm)
  const upperCase = String(fields.name).toUpperCase()
  const name = ALGORITHM_NAMES.find((known) => known.toUpperCase() === upperCase)
  if (name === undefined && /^(ED|X)448$/.test(upperCase))
    entropy.refuse(`${fields.name} in crypto.subtle`, 'use Ed25519 or X25519')
  if (name === undefined) throw new DOMException('Unrecognized algorithm name', 'NotSupportedError')
  return { ...fields, name, ...(fields.hash && { hash: normalizeAlgorithm(fields.hash) }) }
}

export let getKeyObject: (key: CryptoKey) => node.KeyObject

/** `CryptoKey`. The native class can be created only through native promises. */
export class CryptoKey {
  readonly type: node.KeyObjectType
  readonly algorithm: Algorithm
  readonly extractable: boolean
  readonly usages: readonly string[]
  readonly #key: node.KeyObject

  static {
    getKeyObject = (key) => (#key in key ? key.#key : node.KeyObject.from(key))
  }

  constructor(key: node.KeyObject, algorithm: Algorithm, extractable: boolean, usages: string[]) {
    if (key.type !== 'public' && usages.length === 0)
      throw new DOMException('Usages cannot be empty when creating a key.', 'SyntaxError')
    this.#key = key
    this.type = key.type
    this.algorithm = describeKey(key, algorithm)
    this.extractable = extractable
    this.usages = [...usages]
  }

  get [Symbol.toStringTag](): string {
    return 'CryptoKey'
  }
}

function describeKey(key: node.KeyObject, { name, hash }: Algorithm): Algorithm {
  if (/^(AES|HMAC)/.test(name))
    return { name, length: 8 * key.symmetricKeySize!, ...(hash && { hash }) }
  const { namedCurve, modulusLength } = key.asymmetricKeyDetails ?? {}
  if (namedCurve !== undefined) return { name, namedCurve: findCurve(namedCurve).name }
  if (modulusLength === undefined) return { name }
  const publicExponent = new Uint8Array(Buffer.from(key.export({ format: 'jwk' }).e!, 'base64url'))
  return { name, modulusLength, publicExponent, hash: hash! }
}

/** Returns the type that `node:crypto` gives an algorithm's keys; `undefined` if they are secret. */
function getAsymmetricType(name: string): string | undefined {
  return /^(ec|rsa|ed25519|x25519)/.exec(name.toLowerCase())?.[0]
}

/** Returns the length in bits of a new secret key. That of an HMAC is its hash's block size. */
export function getSecretLength({ length, hash }: Algorithm): number {
  return length ?? (/384|512/.test(`${hash?.name}`) ? 1_024 : 512)
}

export function generateKey(rawAlgorithm: unknown, extractable: boolean, usages: string[]): object {
  const algorithm = normalizeAlgorithm(rawAlgorithm)
  const type = getAsymmetricType(algorithm.name)
  if (type === undefined)
    return importKey(
      'raw',
      entropy.draw(getSecretLength(algorithm) / 8),
      rawAlgorithm,
      extractable,
      usages,
    )
  const publicExponent = algorithm.publicExponent?.reduce((sum, byte) => 256 * sum + byte, 0)
  const key = generatePrivateKey(type, { ...algorithm, publicExponent })
  const selectUsages = (isPublic: boolean) =>
    usages.filter((usage) => PUBLIC_USAGES.has(usage) === isPublic)
  return {
    publicKey: new CryptoKey(node.createPublicKey(key), algorithm, true, selectUsages(true)),
    privateKey: new CryptoKey(key, algorithm, extractable, selectUsages(false)),
  }
}

export function importKey(
  format: string,
  data: unknown,
  rawAlgorithm: unknown,
  extractable: boolean,
  usages: string[],
): CryptoKey {
  const algorithm = normalizeAlgorithm(rawAlgorithm)
  let key: node.KeyObject
  try {
    key = parseKey(format, data, algorithm)
  } catch (error) {
    if (format !== 'jwk') viewBytes(data as BufferSource)
    throw new DOMException(`Invalid keyData: ${Object(error).message}`, 'DataError')
  }
  const { name, namedCurve } = algorithm
  const isValidSize = !name.startsWith('AES') || [16, 24, 32].includes(key.symmetricKeySize!)
  const isValidType = key.asymmetricKeyType === getAsymmetricType(name)
  if (!isValidSize || !isValidType || describeKey(key, algorithm).namedCurve !== namedCurve)
    throw new DOMException(`Invalid key for ${name}`, 'DataError')
  return new CryptoKey(key, algorithm, extractable, usages)
}

function parseKey(format: string, data: unknown, { name, namedCurve }: Algorithm): node.KeyObject {
  if (format === 'jwk') {
    const key = data as node.webcrypto.JsonWebKey
    if (key.kty === 'oct') return node.createSecretKey(key.k!, 'base64url')
    return (key.d === undefined ? node.createPublicKey : node.createPrivateKey)({ key, format })
  }
  const key = viewBytes(data as BufferSource)
  if (format === 'spki') return node.createPublicKey({ key, format: 'der', type: format })
  if (format === 'pkcs8') return node.createPrivateKey({ key, format: 'der', type: format })
  if (getAsymmetricType(name) === undefined) return node.createSecretKey(key)
  // A raw point is the byte 4 and two coordinates.
  const middle = (key.length + 1) / 2
  const jwk =
    namedCurve === undefined
      ? { kty: 'OKP', crv: name, x: key.toString('base64url') }
      : {
          kty: 'EC',
          crv: namedCurve,
          x: key.toString('base64url', 1, middle),
          y: key.toString('base64url', middle),
        }
  return node.createPublicKey({ key: jwk, format: 'jwk' })
}

export function exportKey(format: string, cryptoKey: CryptoKey): Buffer | object {
  const { extractable, usages, algorithm } = cryptoKey
  if (!extractable) throw new DOMException('key is not extractable', 'InvalidAccessError')
  const key = getKeyObject(cryptoKey)
  if (format === 'spki' || format === 'pkcs8') return key.export({ format: 'der', type: format })
  const jwk = key.export({ format: 'jwk' })
  if (format === 'jwk') {
    const alg = getJwkAlgorithm(algorithm)
    return { key_ops: [...usages], ext: true, ...(alg && { alg }), ...jwk }
  }
  if (key.type === 'private')
    throw new DOMException('A private key has no raw form', 'InvalidAccessError')
  // 'BA' is the byte 4 in base64, which starts an uncompressed point.
  const parts = [jwk.k, jwk.y && 'BA', jwk.x, jwk.y]
  return Buffer.concat(parts.map((part) => Buffer.from(part ?? '', 'base64url')))
}

/** Returns the name of an algorithm in JSON Web Algorithms (RFC 7518), if a JWK carries it. */
function getJwkAlgorithm({ name, hash, length }: Algorithm): string | undefined {
  const bits = hash?.name.slice('SHA-'.length)
  if (name.startsWith('AES')) return `A${length}${name.slice('AES-'.length)}`
  if (name === 'RSA-OAEP') return bits === '1' ? name : `${name}-${bits}`
  const prefix = { HMAC: 'HS', 'RSASSA-PKCS1-v1_5': 'RS', 'RSA-PSS': 'PS' }[name]
  return prefix && prefix + bits
}
