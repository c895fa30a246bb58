// `crypto.subtle`, over the synchronous functions of `node:crypto`. The native one runs on the real
// thread pool and returns native promises.

import node from 'node:crypto'
import { mapValues } from '../../../simulator/data/collections.ts'
import {
  type Algorithm,
  type BufferSource,
  type CryptoKey,
  exportKey,
  generateKey,
  getKeyObject,
  getSecretLength,
  importKey,
  normalizeAlgorithm,
  viewBytes,
} from './crypto-key.ts'
import { entropy } from './entropy.ts'
import { sign as signWithSeed } from './seeded-keys.ts'

/** The initial value of AES key wrap (RFC 3394). */
const KEY_WRAP_IV = Buffer.alloc(8, 0xa6)

const getHashName = ({ name }: { readonly name: string }) => name.replace('-', '').toLowerCase()

/** Checks that a key is meant for an operation, and returns the operation's parameters. */
function authorize(requestedAlgorithm: unknown, key: CryptoKey, usage: string): Algorithm {
  const algorithm = normalizeAlgorithm(requestedAlgorithm)
  if (key.algorithm.name !== algorithm.name || !key.usages.includes(usage))
    throw new DOMException(`Unable to use this key to ${usage}`, 'InvalidAccessError')
  return { ...key.algorithm, ...algorithm }
}

function getSignatureArgs({ name, hash, saltLength }: Algorithm, key: CryptoKey) {
  const input = {
    key: getKeyObject(key),
    dsaEncoding: 'ieee-p1363' as const,
    ...(name === 'RSA-PSS' && { padding: node.constants.RSA_PKCS1_PSS_PADDING, saltLength }),
  }
  return { hashName: hash === undefined ? null : getHashName(hash), input }
}

function createSignature(algorithm: Algorithm, key: CryptoKey, data: BufferSource): Buffer {
  const { hashName, input } = getSignatureArgs(algorithm, key)
  return algorithm.name === 'HMAC'
    ? node.createHmac(hashName!, input.key).update(viewBytes(data)).digest()
    : signWithSeed(hashName, viewBytes(data), input)
}

function encryptOrDecrypt(
  isEncrypting: boolean,
  algorithm: Algorithm,
  key: CryptoKey,
  data: Buffer,
): Buffer {
  if (isEncrypting && algorithm.name === 'RSA-OAEP')
    entropy.refuse("RSA-OAEP encryption, which draws from OpenSSL's entropy", 'use AES or ECDH')
  // A missing parameter is a `TypeError`.
  if (/^AES-(?!KW)/.test(algorithm.name)) viewBytes(algorithm.iv ?? algorithm.counter)
  try {
    if (algorithm.name !== 'RSA-OAEP')
      return runAes(isEncrypting, algorithm, getKeyObject(key), data)
    const { hash, label = new ArrayBuffer(0) } = algorithm
    const options = { oaepHash: getHashName(hash!), oaepLabel: viewBytes(label) }
    return node.privateDecrypt({ key: getKeyObject(key), ...options }, data)
  } catch {
    throw new DOMException(
      'The operation failed for an operation-specific reason',
      'OperationError',
    )
  }
}

function runAes(
  isEncrypting: boolean,
  algorithm: Algorithm,
  key: node.KeyObject,
  data: Buffer,
): Buffer {
  const { iv, counter, additionalData, tagLength = 128 } = algorithm
  const mode = algorithm.name.slice('AES-'.length).toLowerCase()
  const bits = 8 * key.symmetricKeySize!
  const name = (mode === 'kw' ? `id-aes${bits}-wrap` : `aes-${bits}-${mode}`) as node.CipherGCMTypes
  const initial = mode === 'kw' ? KEY_WRAP_IV : viewBytes(iv ?? counter)
  const authTagLength = mode === 'gcm' ? tagLength / 8 : 0
  const options = mode === 'gcm' ? { authTagLength } : {}
  if (isEncrypting) {
    const cipher = node.createCipheriv(name, key, initial, options)
    if (additionalData) cipher.setAAD(viewBytes(additionalData))
    const parts = [cipher.update(data), cipher.final()]
    return Buffer.concat(mode === 'gcm' ? [...parts, cipher.getAuthTag()] : parts)
  }
  const decipher = node.createDecipheriv(name, key, initial, options)
  const end = data.length - authTagLength
  if (mode === 'gcm') decipher.setAuthTag(data.subarray(end))
  if (additionalData) decipher.setAAD(viewBytes(additionalData))
  return Buffer.concat([decipher.update(data.subarray(0, end)), decipher.final()])
}

/** @param bits `null` for all that a key agreement yields */
function derive(algorithm: Algorithm, cryptoKey: CryptoKey, bits: number | null): Buffer {
  const { name, hash, salt, info, iterations } = algorithm
  const key = getKeyObject(cryptoKey)
  if (algorithm.public !== undefined) {
    const secret = node.diffieHellman({
      privateKey: key,
      publicKey: getKeyObject(algorithm.public),
    })
    if (bits !== null && bits > 8 * secret.length)
      throw new DOMException('derived bit length is too small', 'OperationError')
    return secret.subarray(0, bits === null ? undefined : Math.ceil(bits / 8))
  }
  if (bits === null || bits % 8 !== 0)
    throw new DOMException('length must be a multiple of 8', 'OperationError')
  return name === 'PBKDF2'
    ? node.pbkdf2Sync(key.export(), viewBytes(salt), iterations!, bits / 8, getHashName(hash!))
    : Buffer.from(
        node.hkdfSync(getHashName(hash!), key, viewBytes(salt), viewBytes(info), bits / 8),
      )
}

/** The methods, in synchronous form. A `Buffer` result stands for an `ArrayBuffer`. */
const operations = {
  generateKey,
  importKey,
  exportKey,
  digest: (requestedAlgorithm: unknown, data: BufferSource) =>
    node
      .createHash(getHashName(normalizeAlgorithm(requestedAlgorithm)))
      .update(viewBytes(data))
      .digest(),
  sign: (requestedAlgorithm: unknown, key: CryptoKey, data: BufferSource) =>
    createSignature(authorize(requestedAlgorithm, key, 'sign'), key, data),
  verify(
    requestedAlgorithm: unknown,
    key: CryptoKey,
    signature: BufferSource,
    data: BufferSource,
  ): boolean {
    const algorithm = authorize(requestedAlgorithm, key, 'verify')
    if (algorithm.name === 'HMAC')
      return createSignature(algorithm, key, data).equals(viewBytes(signature))
    const { hashName, input } = getSignatureArgs(algorithm, key)
    return node.verify(hashName, viewBytes(data), input, viewBytes(signature))
  },
  encrypt: (requestedAlgorithm: unknown, key: CryptoKey, data: BufferSource) =>
    encryptOrDecrypt(true, authorize(requestedAlgorithm, key, 'encrypt'), key, viewBytes(data)),
  decrypt: (requestedAlgorithm: unknown, key: CryptoKey, data: BufferSource) =>
    encryptOrDecrypt(false, authorize(requestedAlgorithm, key, 'decrypt'), key, viewBytes(data)),
  deriveBits: (requestedAlgorithm: unknown, key: CryptoKey, bits: number | null = null) =>
    derive(authorize(requestedAlgorithm, key, 'deriveBits'), key, bits),
  deriveKey(
    requestedAlgorithm: unknown,
    key: CryptoKey,
    target: unknown,
    ...access: [extractable: boolean, usages: string[]]
  ) {
    const algorithm = normalizeAlgorithm(target)
    const bits = /^(AES|HMAC)/.test(algorithm.name) ? getSecretLength(algorithm) : null
    return importKey(
      'raw',
      derive(authorize(requestedAlgorithm, key, 'deriveKey'), key, bits),
      target,
      ...access,
    )
  },
  wrapKey(format: string, key: CryptoKey, wrapper: CryptoKey, requestedAlgorithm: unknown): Buffer {
    const exported = exportKey(format, key)
    const bytes = Buffer.isBuffer(exported) ? exported : Buffer.from(JSON.stringify(exported))
    return encryptOrDecrypt(true, authorize(requestedAlgorithm, wrapper, 'wrapKey'), wrapper, bytes)
  },
  unwrapKey(
    format: string,
    data: BufferSource,
    wrapper: CryptoKey,
    requestedAlgorithm: unknown,
    ...target: [algorithm: unknown, extractable: boolean, usages: string[]]
  ): CryptoKey {
    const bytes = encryptOrDecrypt(
      false,
      authorize(requestedAlgorithm, wrapper, 'unwrapKey'),
      wrapper,
      viewBytes(data),
    )
    return importKey(format, format === 'jwk' ? JSON.parse(String(bytes)) : bytes, ...target)
  },
}

/** The methods of `crypto.subtle`, which return their results at once. */
export const subtleOperations = mapValues(
  operations,
  (operation) =>
    (...args: unknown[]): unknown => {
      const result: unknown = Reflect.apply(operation, null, args)
      return Buffer.isBuffer(result) ? new Uint8Array(result).buffer : result
    },
)
