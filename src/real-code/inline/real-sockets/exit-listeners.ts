// A logger or a store from outside a run may buffer the run's data, and flush it as the process exits.
// So in the hermetic mode, a module's listener that is older than a run cannot write a real file or
// start a process. It may still remove files and end processes. What a test file or a runner calls is
// no such flush.

import { AsyncLocalStorage } from 'node:async_hooks'
import type { EventEmitter } from 'node:events'
import { openSync } from 'node:fs'
import { devNull } from 'node:os'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { findUserFrames } from '../../../simulator/kernel/stack-frames.ts'
import { captureStack, toolFiles } from '../stack-frames.ts'
import { describeOptOut, isHermetic } from './hermetic-mode.ts'
import type { SimulatedCode } from './leftover-code.ts'

type Listener = ((...args: unknown[]) => unknown) & { readonly listener?: object }

/** The user's files that have called `simulated`. */
export const callingFiles = new Set<string>()

const runningListener = new AsyncLocalStorage<boolean>()
const refusals = new Map<string, UsageError>()

const isTestOrTool = (path: string) =>
  callingFiles.has(path) || /\.(?:test|spec)\.\w+$/.test(path) || toolFiles.test(path)

function refuse(action: string): UsageError {
  const source = findUserFrames(captureStack().stack)[0]?.location
  const message = `A listener of exit ${action} at ${source}, which lightcone refused, because it could write a run's data. ${describeOptOut()}`
  return getOrCreate(refusals, message, () => {
    // `emitWarning` waits for a tick, which an exiting process never reaches.
    const fields = { name: 'Warning', code: 'LIGHTCONE_HERMETIC' }
    process.emit('warning', Object.assign(new Error(message), fields))
    return new UsageError(message)
  })
}

const exitListener: SimulatedCode = { refuse }

/** Returns `null` unless a guarded listener has started the running code, which is a module's. */
export function findExitListener(): SimulatedCode | null {
  const frames = runningListener.getStore() ? findUserFrames(captureStack().stack) : []
  return frames.length === 0 || frames.some(({ path }) => isTestOrTool(path)) ? null : exitListener
}

let nullDescriptor: number | undefined

/** pino retries a write until it succeeds, so one to an open file is discarded and does not throw. */
export function openNullDevice(): number {
  nullDescriptor ??= runningListener.exit(() => openSync(devNull, 'w'))
  return nullDescriptor
}

const guardedListeners = new WeakSet<Listener>()

/** A refusal must neither skip the other listeners nor change the exit code. */
function ignoreRefusal(error: unknown): void {
  if (!refusals.has(Object(error).message)) throw error
}

function guardListener(raw: Listener): Listener {
  if (guardedListeners.has(raw)) return raw
  function guarded(...args: unknown[]): unknown {
    try {
      const result = runningListener.run(true, () => raw.apply(process, args))
      return result instanceof Promise ? result.catch(ignoreRefusal) : result
    } catch (error) {
      return ignoreRefusal(error)
    }
  }
  guardedListeners.add(guarded)
  // `process.off` finds a wrapper by this field.
  return Object.assign(guarded, { listener: raw.listener ?? raw })
}

export function guardExitListeners(): void {
  if (!isHermetic) return
  const emitter: EventEmitter = process
  for (const event of ['beforeExit', 'exit']) {
    const listeners = (emitter.rawListeners(event) as Listener[]).map(guardListener)
    emitter.removeAllListeners(event)
    for (const listener of listeners) emitter.on(event, listener)
  }
}
