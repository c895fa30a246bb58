import { EventEmitter } from 'node:events'
import { ErrorListeners, errorEvents } from '../node/error-listeners.ts'
import { findCurrentNode, type Incarnation, programAdvice } from '../node/incarnation.ts'
import { isListening } from '../node/node-network.ts'
import { addTerminationListener, exit, exitByError } from '../node/termination.ts'
import { type VirtualFunction, wrap, wrapFunctions } from '../node/wrappers.ts'
import { ignoreLeaks } from '../run/ownership.ts'

/** No real event can fire during a run, so a listener is harmless if it ends with its run. */
const listen: VirtualFunction = (node, [name, listener]: [string, () => void], callOriginal) => {
  if (name === 'SIGTERM') addTerminationListener(node, listener)
  // Removing a function may hit its wrapper from `once` instead, so the wrappers go first.
  const isOnceWrapper = 'listener' in Object(listener)
  node.run.cleanups[isOnceWrapper ? 'unshift' : 'push'](() => process.off(name, listener))
  // The first listener of a signal creates a native handle.
  return ignoreLeaks(callOriginal)
}

const passOn: VirtualFunction = (_node, _args, callOriginal) => callOriginal()

/** Applies a change of the listeners of an error event to the node's own. */
function changeListeners(
  method: 'on' | 'prependListener' | 'off' | 'removeAllListeners',
  changeProcess: VirtualFunction,
): VirtualFunction {
  return (node, args, callOriginal, self) => {
    const [name]: unknown[] = args
    if (errorEvents.has(name)) {
      node.errorListeners ??= new ErrorListeners(() => isListening(node))
      Reflect.apply(node.errorListeners[method], node.errorListeners, args)
    }
    // Node.js emits only this event during a run. A test may emit the others on `process` itself.
    return name === 'unhandledRejection' ? self : changeProcess(node, args, callOriginal, self)
  }
}

/** In a forked process, Node.js itself counts listeners in a tick, which may belong to no node. */
function wrapReader(method: 'listeners' | 'rawListeners' | 'listenerCount'): void {
  wrap(process, method, {
    apply(original, self, args: [string]) {
      const node = errorEvents.has(args[0]) ? findCurrentNode() : null
      if (node === null) return Reflect.apply(original, self, args)
      return (node.errorListeners ?? new EventEmitter())[method](...args)
    },
  })
}

function failIfEndedByError(node: Incarnation): void {
  const latest = node.errorListeners?.latest
  if (!latest) return
  exitByError(node, latest.error)
  throw latest.error
}

const exitNode: VirtualFunction = (node, [code]: [unknown], callOriginal) => {
  // A dropped timer that is called after its run may be one that forces an exit.
  if (node.run.isOver) throw new Error('The process has ended.')
  if (!node.hasReceivedTermination || code) failIfEndedByError(node)
  if (!node.hasReceivedTermination && node.run.phase !== 'awaiting-exits') return callOriginal()
  exit(node)
  throw new Error('The process has ended.')
}

/** A listener of SIGTERM often ends by raising the signal again. */
const signalNode: VirtualFunction = (node, [pid, signal]: [number, unknown]) => {
  if (!node.hasReceivedTermination && pid === process.pid && signal !== 0) failIfEndedByError(node)
  if (!node.hasReceivedTermination || pid !== process.pid)
    throw node.refuse('called process.kill', programAdvice)
  if (signal !== 0) exit(node)
  return true
}

export function wrapProcessListeners(): void {
  wrapFunctions(process, 'process.', {
    on: changeListeners('on', listen),
    addListener: changeListeners('on', listen),
    prependListener: changeListeners('prependListener', listen),
    off: changeListeners('off', passOn),
    removeListener: changeListeners('off', passOn),
    removeAllListeners: changeListeners('removeAllListeners', passOn),
    exit: exitNode,
    kill: signalNode,
    abort(node) {
      throw node.refuse('called process.abort', 'Throw an error to fail the run.')
    },
  })
  for (const method of ['listeners', 'rawListeners', 'listenerCount'] as const) wrapReader(method)
}
