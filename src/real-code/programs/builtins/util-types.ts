import util from 'node:util'
import { CryptoKey } from '../../shared/crypto/crypto-key.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'

/** `util.types`, which also recognizes the emulated classes. */
export const types = {
  ...util.types,
  isCryptoKey: (value: unknown) => value instanceof CryptoKey || util.types.isCryptoKey(value),
  isPromise: (value: unknown) => value instanceof TypedEmulatedPromise,
  isAsyncFunction: (value: unknown) =>
    typeof value === 'function' && /^Async/.test(Reflect.get(value, Symbol.toStringTag)),
}
