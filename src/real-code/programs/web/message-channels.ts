// `MessageChannel` and `BroadcastChannel` within one process, which has a single thread.

import { getEventListeners } from 'node:events'
import { currentProcess, perProcess } from '../emulated-process.ts'
import { handleRef, withHandleRef } from '../loop/handle-ref.ts'
import { withProgramDates } from '../realm/locale.ts'
import { defineEventHandlers, MessageEvent } from './events.ts'

type Listener = (...args: unknown[]) => void

/** Virtual time until a message arrives, in µs. It must advance for a program that polls. */
const DELIVERY_LATENCY = 20

const cloneMessage = withProgramDates(structuredClone) as (value: unknown) => unknown

function deliverLater(deliver: () => void): void {
  currentProcess().schedule('system', DELIVERY_LATENCY, deliver)
}

/** A channel's end, which keeps its process alive while it is active. */
class ChannelEnd extends withHandleRef(EventTarget) {
  hasRef(): boolean {
    return this[handleRef].hasRef
  }
}
defineEventHandlers(ChannelEnd.prototype, ['message', 'messageerror'])

const getBroadcastChannels = perProcess(() => new Set<BroadcastChannel>())

class BroadcastChannel extends ChannelEnd {
  readonly name: string

  constructor(name: string) {
    super()
    this.name = String(name)
    getBroadcastChannels().add(this)
    this[handleRef].setActive(true)
  }

  postMessage(message: unknown): void {
    const channels = getBroadcastChannels()
    if (!channels.has(this))
      throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError')
    for (const other of channels) {
      if (other === this || other.name !== this.name) continue
      const event = new MessageEvent('message', { data: cloneMessage(message) })
      deliverLater(() => channels.has(other) && other.dispatchEvent(event))
    }
  }

  close(): void {
    getBroadcastChannels().delete(this)
    this[handleRef].setActive(false)
  }
}

/** Links the two ports of a channel. Assigned in the static block of `MessagePort`. */
let entangle: (a: MessagePort, b: MessagePort) => void
/** Removes a port's oldest waiting message, as `worker_threads.receiveMessageOnPort` does. */
export let receiveMessageOnPort: (port: MessagePort) => { message: unknown } | undefined

class MessagePort extends ChannelEnd {
  #peer: MessagePort | null = null
  #isStarted = false
  readonly #inbox: unknown[] = []
  /** The DOM listener that stands for each listener added with `on`, which gets only the data. */
  readonly #wrappers = new Map<Listener, (event: Event) => void>()

  static {
    entangle = (a, b) => {
      a.#peer = b
      b.#peer = a
    }
    receiveMessageOnPort = (port) =>
      port.#inbox.length === 0 ? undefined : { message: port.#inbox.shift() }
  }

  postMessage(message: unknown, transfers?: unknown[] | { transfer?: unknown[] }): void {
    const transferred = Array.isArray(transfers) ? transfers : (transfers?.transfer ?? [])
    if (transferred.some((value) => value instanceof MessagePort))
      currentProcess().abortUnsupported('the transfer of a MessagePort', 'pass the port directly')
    const peer = this.#peer
    if (peer === null) return
    peer.#inbox.push(cloneMessage(message))
    deliverLater(() => peer.#drainInbox())
  }

  start(): void {
    if (this.#isStarted) return
    this.#isStarted = true
    this[handleRef].setActive(this.#peer !== null)
    deliverLater(() => this.#drainInbox())
  }

  close(): void {
    if (this.#peer === null) return
    for (const port of [this, this.#peer]) {
      port.#peer = null
      // A request is pending I/O: it keeps the process alive, and completes after a delay in µs.
      currentProcess().scheduleRequest('system', DELIVERY_LATENCY, () => {
        port[handleRef].setActive(false)
        port.dispatchEvent(new Event('close'))
      })
    }
  }

  override addEventListener(...args: Parameters<EventTarget['addEventListener']>): void {
    super.addEventListener(...args)
    if (args[0] === 'message') this.start()
  }

  on(type: string, listener: Listener, once = false): this {
    const wrapper = (event: Event) => {
      if (once) this.off(type, listener)
      listener.call(this, (event as MessageEvent).data)
    }
    this.#wrappers.set(listener, wrapper)
    this.addEventListener(type, wrapper)
    if (type === 'message') this[handleRef].setActive(this.#peer !== null)
    return this
  }

  once(type: string, listener: Listener): this {
    return this.on(type, listener, true)
  }

  off(type: string, listener: Listener): this {
    if (this.#wrappers.has(listener)) this.removeEventListener(type, this.#wrappers.get(listener)!)
    this.#wrappers.delete(listener)
    if (getEventListeners(this, 'message').length === 0) this[handleRef].setActive(false)
    return this
  }

  removeListener(type: string, listener: Listener): this {
    return this.off(type, listener)
  }

  #drainInbox(): void {
    while (this.#isStarted && this.#inbox.length > 0)
      this.dispatchEvent(new MessageEvent('message', { data: this.#inbox.shift() }))
  }
}

class MessageChannel {
  readonly port1 = new MessagePort()
  readonly port2 = new MessagePort()

  constructor() {
    entangle(this.port1, this.port2)
  }
}

export const messageChannels = { BroadcastChannel, MessageChannel, MessagePort }
