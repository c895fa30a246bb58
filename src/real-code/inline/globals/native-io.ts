// Guards files and child processes below Node's public functions. A module that loaded before
// lightcone may have saved the originals, as `fs-extra` and `const { rm } = require('fs')` do, and
// `promisify(execFile)` and open file handles call no wrapper. All of these end in the same bindings.

import { ChildProcess } from 'node:child_process'
import { constants, WriteStream } from 'node:fs'
import { isCalledByLoader } from '../module-loaders.ts'
import { isInFinishHook } from '../node/finish-hooks.ts'
import { type Incarnation, programAdvice, realWorldAdvice } from '../node/incarnation.ts'
import { wrap } from '../node/wrappers.ts'
import { findExitListener, openNullDevice } from '../real-sockets/exit-listeners.ts'
import { findLeftoverCode } from '../real-sockets/leftover-code.ts'
import { listActiveHandles } from '../real-sockets/node-internals.ts'
import { getCurrentOwner } from '../run/ownership.ts'
import { loadBinding } from './builtin-modules.ts'
import { listFunctions } from './real-io.ts'

const fileAction = 'used a real file'
const spawnAction = 'started a real process'
/** Prefixes, since a regular expression would change `RegExp.$1` for the calling code. */
const readers =
  'access close exists get internalModule legacyMain read realpath stat fstat lstat'.split(' ')
const descriptorWriters = /^write(Buffer|String)/
const openers = new Set(['open', 'openFileHandle', 'readFileUtf8'])
const writeFlags = constants.O_WRONLY | constants.O_RDWR | constants.O_CREAT | constants.O_TRUNC
const outputDescriptors: readonly unknown[] = [1, 2]

function changesFile(name: string, [target, flags]: unknown[]): boolean {
  if (openers.has(name)) return (Number(flags) & writeFlags) !== 0
  return !readers.some((prefix) => name.startsWith(prefix)) && !outputDescriptors.includes(target)
}

/** @param isRefused Also learns whether the caller is a node, and not code left by a run. */
function refuseCall(
  owner: object,
  name: string,
  action: string,
  isRefused: (args: unknown[], isNode: boolean) => boolean = () => true,
  onReturn?: (self: never) => void,
): void {
  const isAllowedAtExit = /^(rm|unlink|kill)/.test(name)
  wrap(owner, name, {
    apply(original, self, args) {
      const node = getCurrentOwner() as Incarnation | null
      const code = node ?? findLeftoverCode() ?? (isAllowedAtExit ? null : findExitListener())
      if (code && isRefused(args, node !== null) && !isInFinishHook() && !isCalledByLoader()) {
        const error = code.refuse(action, action === fileAction ? programAdvice : realWorldAdvice)
        if (code !== findExitListener() || !descriptorWriters.test(name)) throw error
        args[0] = openNullDevice()
      }
      const result = Reflect.apply(original, self, args)
      onReturn?.(self as never)
      return result
    },
  })
}

/** Each child process with a channel has a `send` of its own. */
function refuseMessages(child: ChildProcess): void {
  refuseCall(child, 'send', 'sent a message to a real process')
}

const missingBindings = new Set<string>()

function loadBindingOrWarn(name: string, unguardedAction: string): object {
  const binding = loadBinding(name)
  if (binding !== null || missingBindings.has(name)) return binding ?? {}
  missingBindings.add(name)
  process.emitWarning(
    `A guard of lightcone is missing, because process.binding('${name}') is not available in this Node.js (${process.version}). Simulated code can ${unguardedAction} unnoticed, through a function that was saved before lightcone was loaded. Load lightcone/inline first, as a setup file or with --import.`,
    { code: 'LIGHTCONE_MISSING_GUARD' },
  )
  return {}
}

export function wrapNativeIo(): void {
  const files = loadBindingOrWarn('fs', 'change real files')
  // An asynchronous `rm` or `cp` begins with a read, and would write after the run has ended.
  // The last argument of such a call is a request, or a symbol that asks for a promise.
  const isRequest = (arg: unknown) =>
    typeof arg === 'symbol' || arg instanceof Reflect.get(files, 'FSReqCallback')
  for (const name of listFunctions(files))
    refuseCall(
      files,
      name,
      fileAction,
      (args, isNode) => changesFile(name, args) || (isNode && args.some(isRequest)),
    )
  // Node.js 26 has classes such as `WriteFileJob`, which do a whole operation in one request.
  for (const [name, job] of Object.entries(files))
    if (name.endsWith('Job'))
      refuseCall(
        job.prototype,
        'run',
        fileAction,
        (_, isNode) => isNode || !name.startsWith('Read'),
      )
  // A stream that is busy would buffer the data, and write it after the run.
  for (const name of ['write', 'end']) refuseCall(WriteStream.prototype, name, fileAction)
  refuseCall(loadBindingOrWarn('spawn_sync', 'start real processes'), 'spawn', spawnAction)
  refuseCall(ChildProcess.prototype, 'spawn', spawnAction, undefined, refuseMessages)
  refuseCall(ChildProcess.prototype, 'kill', 'sent a signal to a real process')
  for (const handle of listActiveHandles())
    if (handle instanceof ChildProcess) refuseMessages(handle)
}
