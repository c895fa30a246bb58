// The functions of `node:crypto` and `crypto.subtle` that Node.js runs on its thread pool. Inside
// `simulated()` they compute at once, with the code of programs, and report in a later event of their
// node. Keys are Node's own, so they also work outside the run.

import nodeCrypto from 'node:crypto'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { CryptoKey as EmulatedKey, getKeyObject } from '../../shared/crypto/crypto-key.ts'
import { type EntropySource, withEntropy } from '../../shared/crypto/entropy.ts'
import { generateKeyPairSync, generateKeySync, sign } from '../../shared/crypto/seeded-keys.ts'
import { subtleOperations } from '../../shared/crypto/subtle-operations.ts'
import { THREAD_POOL_LATENCY } from '../../shared/machine.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { type AnyFunction, type VirtualFunction, wrapFunctions } from '../node/wrappers.ts'
import { ignoreLeaks } from '../run/ownership.ts'
import { drawBytes } from './randomness.ts'

const { subtle } = nodeCrypto

/** The synchronous form of each function that takes a callback. */
const synchronousForms = {
  pbkdf2: nodeCrypto.pbkdf2Sync,
  scrypt: nodeCrypto.scryptSync,
  hkdf: nodeCrypto.hkdfSync,
  checkPrime: nodeCrypto.checkPrimeSync,
  verify: nodeCrypto.verify,
  sign,
  generateKey: generateKeySync,
  generateKeyPair: generateKeyPairSync,
}

let isComputing = false

function compute(node: Incarnation, operation: AnyFunction, args: unknown[]): unknown {
  const source: EntropySource = {
    draw: (size) => drawBytes(node, size),
    refuse(feature, advice) {
      throw node.refuse(`used crypto (${feature})`, `Do that before simulated(), or ${advice}.`)
    },
  }
  isComputing = true
  try {
    // Node's synchronous functions create an async resource too, but finish before they return.
    return ignoreLeaks(() => withEntropy(source, () => Reflect.apply(operation, null, args)))
  } finally {
    isComputing = false
  }
}

function reportLater(node: Incarnation, name: string, report: () => void): void {
  node.refCount++
  node.scheduleWork({ name: `crypto.${name}` }, `crypto.${name}`, THREAD_POOL_LATENCY, () => {
    node.refCount--
    report()
  })
}

function wrapCallbackFunction(name: string, operation: AnyFunction): void {
  const hasTwin = `${name}Sync` in nodeCrypto
  // The shared code itself calls some of these functions.
  const runAtOnce: VirtualFunction = (node, args, callOriginal) =>
    isComputing ? callOriginal() : compute(node, operation, args)
  wrapFunctions(nodeCrypto, 'crypto.', {
    [`${name}Sync`]: runAtOnce,
    [name](node, args: unknown[], callOriginal, self) {
      const callback = args.at(-1)
      if (typeof callback !== 'function')
        return hasTwin ? callOriginal() : runAtOnce(node, args as never, callOriginal, self)
      const result = compute(node, operation, args.slice(0, -1))
      const results = name === 'generateKeyPair' ? Object.values(result as object) : [result]
      return reportLater(node, name, () => callback(null, ...results))
    },
  })
}

/** Replaces the keys in the result of an operation. */
async function toNativeKeys(result: unknown): Promise<unknown> {
  const { publicKey, privateKey } = Object(result)
  if (privateKey !== undefined)
    return { publicKey: await toNativeKeys(publicKey), privateKey: await toNativeKeys(privateKey) }
  if (!(result instanceof EmulatedKey)) return result
  const { type, algorithm, extractable, usages } = result
  const key = getKeyObject(result)
  const source = type === 'secret' ? ['raw', key.export()] : ['jwk', key.export({ format: 'jwk' })]
  return Reflect.apply(subtle.importKey, subtle, [...source, algorithm, extractable, usages])
}

function createSubtleMethod(name: string, operation: AnyFunction): VirtualFunction {
  return async (node, args, callOriginal) => {
    const wait = () => new Promise<void>((resolve) => reportLater(node, `subtle.${name}`, resolve))
    let result: unknown
    try {
      result = compute(node, operation, args)
    } catch (error) {
      if (error instanceof UsageError) throw error
      // Node.js rejects invalid arguments in its own words, before it starts any work. If it starts
      // an algorithm that the shared code lacks, that work is refused.
      const kind = Object(error).name
      const hasWorkFailed =
        kind === 'OperationError' || (name === 'unwrapKey' && kind !== 'TypeError')
      if (!hasWorkFailed) return callOriginal()
      await wait()
      throw error
    }
    await wait()
    return toNativeKeys(result)
  }
}

/** Some versions of Node.js export an asymmetric key on the thread pool, except as a JWK. */
function exportKey(
  node: Incarnation,
  [format, key]: [string, EmulatedKey?],
  callOriginal: () => unknown,
): unknown {
  const isBinary = ['public raw', 'public spki', 'private pkcs8'].includes(`${key?.type} ${format}`)
  if (!isBinary || !key!.extractable) return callOriginal()
  return new Promise((resolve) =>
    resolve(compute(node, subtleOperations.exportKey!, [format, key])),
  )
}

export function wrapCrypto(): void {
  for (const [name, operation] of Object.entries(synchronousForms))
    wrapCallbackFunction(name, operation)
  // Node's `importKey` needs no thread.
  for (const [name, operation] of Object.entries(subtleOperations))
    if (name !== 'importKey')
      wrapFunctions(Object.getPrototypeOf(subtle), 'crypto.subtle.', {
        [name]: name === 'exportKey' ? exportKey : createSubtleMethod(name, operation),
      })
}
