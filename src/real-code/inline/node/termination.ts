// Gives an async node the end of a process during a `deploy`: SIGTERM calls the listeners that this
// node has added to `process`, and it exits when it says so or has nothing left to do.

import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Incarnation } from './incarnation.ts'
import { isListening } from './node-network.ts'

type SignalListener = (signal: string) => void

const listenersByNode = new WeakMap<Incarnation, SignalListener[]>()

export function addTerminationListener(node: Incarnation, listener: SignalListener): void {
  getOrCreate(listenersByNode, node, () => []).push(listener)
}

/** Calls the node's listeners of SIGTERM. Without any, the signal ends it. */
export function deliverTermination(node: Incarnation): void {
  const current = process.rawListeners('SIGTERM')
  const listeners = (listenersByNode.get(node) ?? []).filter((own) => current.includes(own))
  node.describer?.setEventCause(`${node.name} gets SIGTERM`, null)
  node.hasReceivedTermination = true
  // An exit is now due to the signal, and not to an error that the node has survived.
  if (node.errorListeners !== null) node.errorListeners.latest = null
  if (listeners.length === 0) exit(node)
  for (const listener of listeners) listener.call(process, 'SIGTERM')
}

/** Call after each event. */
export function exitIfIdle(node: Incarnation): void {
  const fatal = node.errorListeners?.hasSetExitCode ? node.errorListeners.latest : null
  if (!(node.hasReceivedTermination || fatal) || isListening(node)) return
  if (node.refCount + node.intervalCount + node.calls.size > 0) return
  if (fatal) exitByError(node, fatal.error)
  else exit(node)
}

/** A listener that logs an error and ends the process has not recovered from it. */
export function exitByError(node: Incarnation, error: unknown): void {
  node.describer?.addEffect('ends its process; the error is the last that its listener got')
  node.fail(error)
  node.hasExited = true
}

export function exit(node: Incarnation): void {
  if (node.hasExited) return
  node.hasExited = true
  node.instance.onExit?.()
}
