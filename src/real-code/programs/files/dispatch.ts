// Runs `fs` operations in their synchronous, callback or promise form, with simulated disk latency.

import { mapValues } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { LocalTransfer } from '../../../simulator/simulation/calls/local-calls.ts'
import { type AnyFunction, type Callback, toCallbackArgs } from '../builtins/callbacks.ts'
import { currentProcess } from '../emulated-process.ts'
import { spawn } from '../loop/coroutines.ts'
import { TypedEmulatedPromise, whenSettled } from '../loop/promise.ts'
import { blockingWrites, contentOperations } from './content-operations.ts'
import { directoryOperations } from './directory-operations.ts'
import { FileCall, runStep, startBlockingCall } from './file-call.ts'
import { type IoKind, type IoStep, type IoSteps, isDataStep, type SourceStep } from './io-steps.ts'
import { metadataReads, metadataWrites } from './metadata-operations.ts'

export type FsOperation = (...args: unknown[]) => IoSteps

function toSingleStepOperations(
  ioKind: 'read' | 'write',
  functions: Record<string, AnyFunction>,
): Record<string, FsOperation> {
  const wrap = (call: AnyFunction): FsOperation =>
    function* (...args) {
      yield ioKind
      return call(...(args as never[]))
    }
  return mapValues(functions, wrap)
}

/**
 * Each `fs` function is implemented once, as a generator. Its synchronous, callback and promise
 * forms drive that generator.
 */
export const fsOperations = {
  ...toSingleStepOperations('read', metadataReads),
  ...toSingleStepOperations('write', metadataWrites),
  ...contentOperations,
  ...directoryOperations,
} as unknown as Record<string, FsOperation>

const blockingOperations = { ...fsOperations, ...blockingWrites } as Record<string, FsOperation>

/**
 * Returns the scenario's latency for this kind of I/O, or else draws one from the program's range.
 */
export function sampleLatency(ioKind: IoKind): Micros {
  const { host, launch } = currentProcess()
  return host.environment.storage[ioKind] || host.disk.random.int(...launch.diskLatency)
}

/**
 * Reports an operation to guided runs, which time their faults by observing the nodes. A file that
 * is given by its descriptor has no name.
 */
function recordOperation(name: string, [file]: unknown[]): void {
  currentProcess().host.disk.recordOperation(name, typeof file === 'string' ? file : '')
}

/**
 * Names the step of an asynchronous call that has just run, unless it has only waited for its source.
 * Plans count these names, so the writes before a call's last have one of their own.
 */
function nameStep(name: string, step: IoStep, next: IoStep | undefined): string | undefined {
  const hasMoreData = next !== undefined && isDataStep(next)
  if (typeof step === 'object') return hasMoreData ? undefined : name
  const isFollowedByChunk = hasMoreData && (step === 'chunk' || next !== 'write')
  return isFollowedByChunk && step !== 'read' ? `${name} chunk` : name
}

function startOperation(
  name: string,
  args: unknown[],
  isSync: boolean,
  operation = fsOperations[name]!,
): IoSteps {
  const steps = operation(...args)
  const owner = currentProcess()
  return (
    owner.describer?.files.track(name, args, steps, { isSync, isProbing: owner.isProbing }) ?? steps
  )
}

export function callSync(name: string, args: unknown[]): unknown {
  const steps = startOperation(name, args, true, blockingOperations[name])
  let request: LocalTransfer | undefined
  for (let step = steps.next(); ; step = runStep(steps, request)) {
    if (step.done) {
      recordOperation(name, args)
      return step.value
    }
    // Only a call that waits for the disk is counted, so a line of output shifts no fault.
    request ??= startBlockingCall(currentProcess(), `fs.${name}Sync`, args[0])
    currentProcess().block(
      step.value === 'fsync'
        ? sampleLatency('fsync')
        : currentProcess().host.environment.storage[step.value as IoKind],
    )
  }
}

/** The field names of the byte count and the buffer in these functions' promise results. */
const RESULT_FIELD_NAMES: Record<string, readonly [string, string]> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
}

/** @param operation replaces the one in `fsOperations` */
export function callWithCallback(
  name: string,
  args: unknown[],
  callback: Callback,
  operation?: FsOperation,
): void {
  if (name === 'read' && !ArrayBuffer.isView(args[1]))
    args.splice(1, 0, Object(args[1]).buffer ?? Buffer.alloc(16_384))
  const steps = startOperation(name, args, false, operation)
  const call = new FileCall(currentProcess(), name, args[0])
  let previous: IoStep | undefined
  let hasUsedDisk = false
  const advance = (): void => {
    const [error, step] = toCallbackArgs(() => runStep(steps, call.diskRequest)) as [
      unknown,
      ReturnType<IoSteps['next']>?,
    ]
    const next = step?.done === false ? step.value : undefined
    const stepName = previous && nameStep(name, previous, next)
    if (stepName) recordOperation(stepName, args)
    previous = next
    if (typeof next === 'object') {
      runSourceStep(next, advance)
      return
    }
    if (next !== undefined) {
      hasUsedDisk = true
      call.scheduleStep(next, sampleLatency(next === 'chunk' ? 'write' : next), advance)
      return
    }
    const results =
      step?.value === undefined
        ? []
        : name in RESULT_FIELD_NAMES
          ? [step.value, args[1]]
          : [step.value]
    if (!hasUsedDisk) currentProcess().scheduleRequest('disk', 1, () => callback(error, ...results))
    else call.finish(error !== null, () => callback(error, ...results))
  }
  advance()
}

function runSourceStep(step: SourceStep, resume: () => void): void {
  whenSettled(spawn(step.body), resume, (error) => {
    step.failure = { error }
    resume()
  })
}

export function callWithPromise(
  name: string,
  args: unknown[],
  operation?: FsOperation,
): Promise<unknown> {
  const names = RESULT_FIELD_NAMES[name]
  return new TypedEmulatedPromise((resolve, reject) =>
    callWithCallback(
      name,
      args,
      (error, result, buffer) =>
        error
          ? reject(error)
          : resolve(names ? { [names[0]]: result, [names[1]]: buffer } : result),
      operation,
    ),
  )
}
