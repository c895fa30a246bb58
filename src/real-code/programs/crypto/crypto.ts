// `node:crypto` for simulated programs: its randomness comes from the seed of the run.

import node from 'node:crypto'
import type { Transform } from 'node:stream'
import { promisify as nodePromisify } from 'node:util'
import { mapValues } from '../../../simulator/data/collections.ts'
import { CryptoKey, getKeyObject } from '../../shared/crypto/crypto-key.ts'
import { setDefaultEntropy } from '../../shared/crypto/entropy.ts'
import {
  createECDH,
  generateKeyPairSync,
  generateKeySync,
  type SigningKey,
  sign,
} from '../../shared/crypto/seeded-keys.ts'
import { subtleOperations } from '../../shared/crypto/subtle-operations.ts'
import { toBuffer } from '../../shared/sockets/packets.ts'
import { createAbortError } from '../../shared/system-error.ts'
import {
  type AnyFunction,
  type Callback,
  promisify,
  withOptionalCallback,
} from '../builtins/callbacks.ts'
import { stream } from '../builtins/streams.ts'
import { currentProcess } from '../emulated-process.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { randomBytes, randomFillSync, randomInt, randomUUID, randomUUIDv7 } from './random.ts'

setDefaultEntropy({
  draw: randomBytes,
  refuse: (feature, advice) => currentProcess().abortUnsupported(feature, advice),
})

/** Unlike other callbacks, this one receives two results. */
function generateKeyPair(...args: unknown[]): void {
  const callback = args.pop() as Callback
  withOptionalCallback('crypto.generateKeyPair', generateKeyPairSync)(
    ...args,
    (error: unknown, pair: object = {}) => callback(error, ...Object.values(pair)),
  )
}

/** Collects the data, because a signature from the seed needs all of it at once. */
function createSign(hash: string): object {
  const chunks: Buffer[] = []
  const signer = new stream.Writable({
    write(chunk, _encoding, done) {
      chunks.push(Buffer.from(chunk))
      done()
    },
  })
  return Object.assign(signer, {
    update(data: string | ArrayBufferView, encoding?: BufferEncoding) {
      chunks.push(Buffer.from(toBuffer(data, encoding)))
      return signer
    },
    sign(key: SigningKey, encoding?: BufferEncoding) {
      const signature = sign(hash, Buffer.concat(chunks), key)
      return encoding ? signature.toString(encoding) : signature
    },
  })
}

/** Makes a native function accept an emulated `CryptoKey` as its second argument. */
function withCryptoKeys(original: AnyFunction): AnyFunction {
  return (...args: unknown[]) => {
    const key = args[1]
    return Reflect.apply(
      original,
      null,
      key instanceof CryptoKey ? args.with(1, getKeyObject(key)) : args,
    )
  }
}

/**
 * Hashes and ciphers are native streams. Give them the emulated async iterator and disposal,
 * since theirs use native promises.
 */
function withAsyncIterator(createStream: AnyFunction): AnyFunction {
  const { [Symbol.asyncIterator]: iterate } = stream.Readable.prototype
  return (...args) => {
    const native = createStream(...args) as Transform
    return Object.assign(native, {
      [Symbol.asyncIterator]: iterate,
      [Symbol.asyncDispose]: () =>
        native.destroyed && !native.readableEnded
          ? TypedEmulatedPromise.reject(createAbortError())
          : TypedEmulatedPromise.resolve(native.destroy()).then(() => {}),
    })
  }
}

const UNSUPPORTED_ALGORITHMS =
  /^(AES-OCB|Argon2|ChaCha20|cSHAKE|KMAC|KT\d|ML-?(DSA|KEM)|SHA3|TurboSHAKE)/i

function refuseUnsupportedAlgorithms(operation: AnyFunction): AnyFunction {
  return (...args: unknown[]) => {
    const name = args
      .flatMap((arg) => [arg, Object(arg).hash])
      .map((algorithm) => Object(algorithm).name ?? algorithm)
      .find((text) => typeof text === 'string' && UNSUPPORTED_ALGORITHMS.test(text))
    if (name !== undefined)
      currentProcess().abortUnsupported(`${name} in crypto.subtle`, 'use another algorithm')
    return Reflect.apply(operation, null, args)
  }
}

export const webcrypto = {
  getRandomValues: (target: ArrayBufferView) => randomFillSync(target),
  randomUUID,
  subtle: mapValues(subtleOperations, (operation, name) =>
    promisify(
      withOptionalCallback(`crypto.subtle.${name}`, refuseUnsupportedAlgorithms(operation)),
    ),
  ),
  CryptoKey,
}

/** Matches the deterministic exports of `node:crypto`, which are passed through. */
export const PURE_CRYPTO_EXPORTS =
  /^(create(Verify|\w+Key)|hash|(pbkdf2|scrypt|hkdf)Sync|timingSafeEqual|get[CHF]\w+|Hash|Hmac|checkPrimeSync|X509Certificate|privateDecrypt|publicDecrypt|diffieHellman)$/

/**
 * Replacements for the `node:crypto` functions that need randomness, which comes from the seed, or
 * the thread pool.
 */
export const crypto = {
  ...webcrypto,
  webcrypto,
  createHash: withAsyncIterator(node.createHash),
  createHmac: withAsyncIterator(withCryptoKeys(node.createHmac)),
  createCipheriv: withAsyncIterator(withCryptoKeys(node.createCipheriv)),
  createDecipheriv: withAsyncIterator(withCryptoKeys(node.createDecipheriv)),
  randomUUIDv7,
  randomFillSync,
  randomFill: withOptionalCallback('crypto.randomFill', randomFillSync),
  randomBytes: withOptionalCallback('crypto.randomBytes', randomBytes),
  pseudoRandomBytes: withOptionalCallback('crypto.pseudoRandomBytes', randomBytes),
  prng: withOptionalCallback('crypto.prng', randomBytes),
  rng: withOptionalCallback('crypto.rng', randomBytes),
  fips: 0,
  randomInt: withOptionalCallback('crypto.randomInt', randomInt),
  pbkdf2: withOptionalCallback('crypto.pbkdf2', node.pbkdf2Sync),
  scrypt: withOptionalCallback('crypto.scrypt', node.scryptSync),
  hkdf: withOptionalCallback('crypto.hkdf', node.hkdfSync),
  verify: withOptionalCallback('crypto.verify', node.verify),
  sign: withOptionalCallback('crypto.sign', sign),
  createSign,
  createECDH,
  generateKeySync,
  generateKey: withOptionalCallback('crypto.generateKey', generateKeySync),
  generateKeyPairSync,
  generateKeyPair: Object.assign(generateKeyPair, {
    [nodePromisify.custom]: promisify(
      withOptionalCallback('crypto.generateKeyPair', generateKeyPairSync),
    ),
  }),
  KeyObject: new Proxy(node.KeyObject, {
    get: (target, name) => (name === 'from' ? getKeyObject : Reflect.get(target, name)),
  }),
}
