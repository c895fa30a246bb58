// Replaces the package `thread-stream`, with which pino runs its transports in a worker thread.
// Here a transport runs in the program's own process, on the simulated disk and network.

import type { Writable } from 'node:stream'
import { currentProcess } from '../emulated-process.ts'
import { withHandleRef } from '../loop/handle-ref.ts'
import { nextTick } from '../loop/jobs.ts'
import { EventEmitter } from './events.ts'

interface TransportOptions {
  /** The module whose default export creates the destination from `workerData`. */
  readonly filename: string
  readonly workerData?: unknown
}

type TransportExport = ((workerData: unknown) => unknown) | { readonly default: TransportExport }

/** A module that was compiled to CommonJS has its function two levels deep. */
function createDestination(exported: TransportExport, workerData: unknown): unknown {
  return typeof exported === 'object'
    ? createDestination(exported.default, workerData)
    : exported(workerData)
}

export class ThreadStream extends withHandleRef(EventEmitter) {
  ready = false
  closed = false
  writable = true
  #destination: Writable | null = null
  readonly #pendingActions: ((destination: Writable) => void)[] = []

  constructor({ filename, workerData }: TransportOptions) {
    super()
    const { modules, launch } = currentProcess()
    modules!
      .importLater(launch.entry, filename)
      .then((exported) => createDestination(exported as TransportExport, workerData))
      .then(
        (destination) => this.#open(destination as Writable),
        (error) => nextTick(() => this.emit('error', error)),
      )
  }

  write(text: string): boolean {
    if (this.writable) this.#whenReady((destination) => destination.write(text))
    return this.writable
  }

  end(): void {
    if (this.writable) this.#whenReady((destination) => destination.end())
    this.writable = false
  }

  flush(callback?: () => void): void {
    if (callback) this.#whenReady(() => nextTick(callback))
  }

  /** There is no buffer between the program and an open destination. */
  flushSync(): void {}

  #open(destination: Writable): void {
    this.#destination = destination
    destination.on('error', (error) => this.emit('error', error))
    destination.on('finish', () => this.emit('finish'))
    destination.on('close', () => {
      this.closed = true
      this.writable = false
      this.emit('close')
    })
    for (const action of this.#pendingActions.splice(0)) action(destination)
    this.ready = true
    this.emit('ready')
  }

  #whenReady(action: (destination: Writable) => void): void {
    if (this.#destination === null) this.#pendingActions.push(action)
    else action(this.#destination)
  }
}
