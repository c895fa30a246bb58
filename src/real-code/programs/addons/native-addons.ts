// Gives programs the native addons that only compute. Arguments and results are copied, results are
// cached by their arguments, and an asynchronous result arrives after a fixed virtual delay.

import { createHash } from 'node:crypto'
import { dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { deserialize, serialize } from 'node:v8'
import { findPackage } from '../../../platform/compiler/files.ts'
import { fromKeys, mapValues } from '../../../simulator/data/collections.ts'
import {
  type AddonRules,
  findAddonPackage,
  isAddonAllowed,
  knownAddons,
} from '../../shared/known-addons.ts'
import { THREAD_POOL_LATENCY } from '../../shared/machine.ts'
import { toBuffer } from '../../shared/sockets/packets.ts'
import { createCodedError } from '../../shared/system-error.ts'
import type { Callback } from '../builtins/callbacks.ts'
import { randomBytes } from '../crypto/random.ts'
import { currentProcess } from '../emulated-process.ts'
import type { SourceFile } from '../loader/project-image.ts'
import { TypedEmulatedPromise } from '../loop/promise.ts'
import { loadBetterSqlite3 } from '../sqlite/better-sqlite3.ts'
import {
  type AddonMembers,
  type AddonRequest,
  type AddonResult,
  CALL_TIMEOUT_SECONDS,
  callAddonThread,
} from './addon-thread.ts'

const REPLACE_ADVICE = 'replace the package with the option modules'

/** Serialized results by the hash of their request. Repeats and shrinking make the same calls. */
const results = new Map<string, Uint8Array>()
const MAX_CACHED_RESULTS = 10_000
const MAX_CACHED_RESULT_BYTES = 8_192

/**
 * Returns an addon's exports for the running process.
 * @throws an error that the program can catch if the addon is not allowed, because many packages
 *   fall back to JavaScript.
 */
export function loadAddon({ path, virtualPath }: SourceFile): object {
  const { launch, gaps } = currentProcess()
  const installed = findPackage(path)
  const name = findAddonPackage(path) ?? virtualPath
  if (name === 'better-sqlite3') return loadBetterSqlite3(path)
  if (isAddonAllowed(name, launch.addons ?? [], 'program'))
    return new Addon(name, { path, folder: installed?.folder ?? dirname(path) }).createExports()
  return gaps.throwCatchable(
    createCodedError(
      'ERR_DLOPEN_DISABLED',
      `Cannot load the native addon ${virtualPath} in a simulation`,
    ),
    `the native addon of ${name}`,
    `if it only computes, and uses no files or sockets, add the option addons: ['${name}']; otherwise ${REPLACE_ADVICE}`,
  )
}

class Addon {
  private readonly name: string
  private readonly location: AddonRequest
  private readonly rules: AddonRules

  constructor(name: string, location: AddonRequest) {
    this.name = name
    this.location = location
    this.rules = knownAddons.get(name) ?? {}
  }

  createExports(): object {
    const { by, value } = this.getResult(this.location)
    if (by === 'throw') this.refuse(undefined, `it does not load (${String(value)})`)
    return this.createNamespace(value as AddonMembers, '')
  }

  private createNamespace(
    { functions, constants, namespaces }: AddonMembers,
    prefix: string,
  ): object {
    const createFunction = (name: string) =>
      new Proxy(function nativeFunction() {}, {
        apply: (_target, _receiver, args) => this.call(prefix + name, args),
        construct: () => this.refuse(prefix + name, 'its instances have native state'),
      })
    return {
      ...constants,
      ...fromKeys(functions, createFunction),
      ...mapValues(namespaces, (members, name) =>
        this.createNamespace(members, `${prefix}${name}.`),
      ),
    }
  }

  private call(name: string, args: unknown[]): unknown {
    const callback = typeof args.at(-1) === 'function' ? (args.pop() as Callback) : null
    this.rules.seedArguments?.(name, args, randomBytes)
    const result = this.getResult({
      ...this.location,
      call: { name, args, hasCallback: callback !== null },
    })
    const { by, value, code } = result
    for (const [index, arg] of args.entries())
      if (ArrayBuffer.isView(arg)) toBuffer(arg).set(toBuffer(result.args![index] as Uint8Array))
    // The thread's stack has real paths.
    for (const error of [value].flat())
      if (error instanceof Error) Error.captureStackTrace(Object.assign(error, code && { code }))
    if (by === 'return') return value
    if (by === 'throw') throw value
    const runLater = (deliver: () => void) =>
      currentProcess().scheduleWork({ name: `addon ${name}` }, THREAD_POOL_LATENCY, deliver)
    if (by === 'callback') return runLater(() => callback!(...(value as [unknown])))
    return new TypedEmulatedPromise((resolve, reject) =>
      runLater(() => (by === 'resolve' ? resolve(value) : reject(value))),
    )
  }

  private getResult(request: AddonRequest): AddonResult {
    const name = request.call?.name
    let message: Buffer
    try {
      message = serialize(request)
    } catch {
      this.refuse(name, 'its arguments are not plain data')
    }
    const key = createHash('sha256').update(message).digest('base64')
    const cached = results.get(key)
    if (cached !== undefined) return decode(cached)
    const execute = () =>
      callAddonThread(message) ??
      this.refuse(name, `it gave no result in ${CALL_TIMEOUT_SECONDS} s`)
    const bytes = execute()
    const result = decode(bytes)
    if (result.by === 'unsupported') this.refuse(name, String(result.value))
    if (!this.rules.isPure && !isDeepStrictEqual(result, decode(execute())))
      this.refuse(name, 'two calls with the same arguments gave different results')
    if (results.size === MAX_CACHED_RESULTS) results.clear()
    if (bytes.length <= MAX_CACHED_RESULT_BYTES) results.set(key, bytes)
    return result
  }

  private refuse(member: string | undefined, reason: string): never {
    return currentProcess().abortUnsupported(
      `${member === undefined ? '' : `${member} of `}the native addon of ${this.name}`,
      `${reason}, so ${REPLACE_ADVICE}`,
    )
  }
}

/** Copies the bytes first, because deserialized buffers are views of them. */
function decode(bytes: Uint8Array): AddonResult {
  return deserialize(new Uint8Array(bytes))
}
