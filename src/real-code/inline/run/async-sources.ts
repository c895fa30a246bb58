// Finds the user's line behind the running code, even if a package has deferred it through ticks,
// timers and promises, as a connection pool does. It captures a stack trace for every async
// resource, so it is on only while a run is explained, or sampled for the notice of a slow run.

import { createHook, executionAsyncResource } from 'node:async_hooks'
import v8 from 'node:v8'
import { createSlowRunNotice } from '../../../platform/progress/slow-run-notice.ts'
import { findSourceLocation } from '../../../simulator/kernel/stack-frames.ts'
import type { Monitoring, StackLimiter } from '../../../simulator/node/monitoring.ts'
import type {
  CodeSource,
  OperationSource,
  SourceTracker,
} from '../../shared/describe/connection-log.ts'
import {
  type CapturedStack,
  captureStack,
  findUserFrame,
  formatFrame,
  listUserAndPackageFrames,
} from '../stack-frames.ts'
import { isInLongLoop, runOutsideNodes } from './ownership.ts'

interface Creation {
  readonly type: string | undefined
  readonly stack: CapturedStack
  readonly parent: Creation | undefined
  /** Set if it was created while a packet was handled. */
  readonly receipt: CodeSource[] | undefined
  readonly operation: OperationSource | undefined
}

/** The type of the async resource in which a socket's events are emitted. */
export const socketResourceType = 'VirtualSocket'

/** A longer chain more likely leads to unrelated code. */
const chainLengthMax = 40

const creations = new WeakMap<object, Creation>()

/** The result of `trackReceipt`, while it runs. */
let currentReceipt: CodeSource[] | undefined

/** The operation of `runAsOperation`, while that runs. */
let currentOperation: OperationSource | undefined

/** Runs the code that begins an operation, to which all that it schedules then belongs. */
export function runAsOperation<Result>(index: number, begin: () => Result): Result {
  const outer = currentOperation
  currentOperation = { index, isFromConnection: false }
  try {
    return begin()
  } finally {
    currentOperation = outer
  }
}

function findOperation(): OperationSource | undefined {
  const { type, operation } = creations.get(executionAsyncResource()) ?? {}
  const isSocketEvent = operation !== undefined && type === socketResourceType
  return currentOperation ?? (isSocketEvent ? { ...operation, isFromConnection: true } : operation)
}

/** A stream may emit its data in a later tick. */
function findReceipt(): CodeSource[] | undefined {
  const running = creations.get(executionAsyncResource())
  return currentReceipt ?? (running?.type === 'TickObject' ? running.receipt : undefined)
}

const captureCreation = (type?: string): Creation => ({
  type,
  stack: captureStack(),
  parent: creations.get(executionAsyncResource()),
  receipt: findReceipt(),
  operation: findOperation(),
})

const skipLongLoops: StackLimiter = (capture) => (isInLongLoop() ? undefined : capture())

/** Returns a function that ends the tracking. */
export function trackAsyncSources(limit: StackLimiter = skipLongLoops): () => void {
  const hook = createHook({
    init(_id, type, _triggerId, resource) {
      const creation = limit(() => captureCreation(type))
      if (creation !== undefined) creations.set(resource, creation)
    },
  }).enable()
  const stop = v8.promiseHooks.onSettled((promise) => {
    const [receipt, creation] = [findReceipt(), creations.get(promise)]
    if (receipt === undefined || creation === undefined || creation.receipt === receipt) return
    if (isInPackage(listUserAndPackageFrames(creation.stack)[0] ?? ''))
      receipt.push(findSource(creation))
  })
  return () => {
    hook.disable()
    stop()
  }
}

export const asyncSources: SourceTracker = {
  findSource: () => findSource(captureCreation()),
  findOperation,
  trackReceipt(receive) {
    currentReceipt = []
    try {
      receive()
      return currentReceipt
    } finally {
      currentReceipt = undefined
    }
  },
}

/** A formatter of stack traces that a node has installed must not draw that node's random numbers. */
export const inlineMonitoring: Monitoring = {
  createMonitor: createSlowRunNotice,
  // Unlike `formatFrame`, this adds no file to those that a report's page shows.
  locateCode: () =>
    runOutsideNodes(() => findSource(captureCreation(), findSourceLocation).location),
  trackCode: (limit) => trackAsyncSources((capture) => limit(() => runOutsideNodes(capture))),
}

const isInPackage = (frame: string) => frame.includes('node_modules')

function findSource(start: Creation, format = formatFrame): CodeSource {
  let creation: Creation | undefined = start
  let link: CodeSource['link'] = 'stack'
  for (let length = 0; creation !== undefined && length < chainLengthMax; length++) {
    if (creation.type === socketResourceType) link = 'connection'
    const frame = findUserFrame(creation.stack)
    const isOwn = frame !== undefined && !isInPackage(frame)
    if (link === 'stack' && (!isOwn || frame.includes('at async '))) link = 'callback'
    if (isOwn) return { location: format(frame) ?? '', link }
    creation = creation.parent
  }
  return { location: '', link }
}
