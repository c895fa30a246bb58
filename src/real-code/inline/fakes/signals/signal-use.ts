// Observes what a fake's method does with its signal. The fake gets its caller's own object, so the
// members of that object are wrapped for the rest of the run.

import { AsyncLocalStorage } from 'node:async_hooks'
import { getOrCreate } from '../../../../simulator/data/collections.ts'
import type { Incarnation } from '../../node/incarnation.ts'
import { wrap } from '../../node/wrappers.ts'
import { getCurrentOwner, runWithOwner } from '../../run/ownership.ts'
import type { RunState } from '../../run/run-state.ts'

type ListenerArguments = Parameters<EventTarget['addEventListener']>

const currentUse = new AsyncLocalStorage<SignalUse>()

const runningUses = new WeakMap<AbortSignal, Set<SignalUse>>()

/** What one execution of a method has done with its signal. */
export class SignalUse {
  readonly signal: AbortSignal
  /** The signal whose state the method sees. A probe shows it one that has fired. */
  readonly shown: AbortSignal
  readonly server: Incarnation
  readonly listeners: Set<ListenerArguments[1]> = new Set()
  /** Whether it has read the signal's state, or added a listener. */
  isUsed = false
  /** Whether it has learned in either way that the signal has fired. */
  hasSeenAbort = false
  /** Whether a listener runs even if it is added after the signal has fired. */
  callsLateListeners = false
  private hasListened = false

  constructor(signal: AbortSignal, server: Incarnation, shown = signal) {
    this.shown = shown
    this.signal = signal
    this.server = server
  }

  /** Whether it has passed the point up to which it can be cancelled. */
  get hasStoppedListening(): boolean {
    return this.hasListened && this.listeners.size === 0
  }

  /** Whether it has used the signal, but only before that had fired. */
  get hasMissedAbort(): boolean {
    return this.isUsed && !this.hasSeenAbort && hasFired(this.shown)
  }

  observe(execute: () => Promise<unknown>): Promise<unknown> {
    const { signal, server } = this
    const uses = getOrCreate(runningUses, signal, () => wrapMembers(signal, server.run))
    const finish = () => uses.delete(this)
    uses.add(this)
    const outcome = currentUse.run(this, execute)
    outcome.then(finish, finish)
    return outcome
  }

  read(): AbortSignal {
    this.isUsed = true
    this.hasSeenAbort ||= hasFired(this.shown)
    return this.shown
  }

  /** Call it if the signal fires while the method runs. */
  noteAbort(): void {
    this.hasSeenAbort ||= this.listeners.size > 0
  }

  noteListener(listener: ListenerArguments[1]): void {
    const { signal, listeners } = this
    this.isUsed = this.hasListened = true
    listeners.add(listener)
    if (!this.callsLateListeners || !hasFired(this.shown)) return
    this.server.wake(() => {
      if (!listeners.has(listener) || !runningUses.get(signal)?.has(this)) return
      this.hasSeenAbort = true
      const event = Object.defineProperty(new Event('abort'), 'target', { value: signal })
      currentUse.run(this, () =>
        typeof listener === 'function' ? listener.call(signal, event) : listener.handleEvent(event),
      )
    })
  }
}

const hasFired = (signal: AbortSignal) => Reflect.get(AbortSignal.prototype, 'aborted', signal)

function findUse(signal: AbortSignal): SignalUse | undefined {
  const use = currentUse.getStore()
  // A callback runs in the method's async context, but is its caller's code.
  return use?.server === getCurrentOwner() && use.signal === signal ? use : undefined
}

/** `AbortSignal.any` reads the state of its signals without calling their getters. */
function wrapDerivation(): void {
  const read = (signal: AbortSignal) => findUse(signal)?.read() ?? signal
  wrap(AbortSignal, 'any', {
    apply: (original, self, [signals]) =>
      Reflect.apply(original, self, [Array.isArray(signals) ? signals.map(read) : signals]),
  })
}

/** Returns the set to which the running uses must be added. */
function wrapMembers(signal: AbortSignal, run: RunState): Set<SignalUse> {
  const uses = new Set<SignalUse>()
  const { throwIfAborted, addEventListener, removeEventListener } = signal
  wrapDerivation()
  const members = {
    get aborted() {
      return hasFired(findUse(signal)?.read() ?? signal)
    },
    get reason() {
      return Reflect.get(AbortSignal.prototype, 'reason', findUse(signal)?.shown ?? signal)
    },
    get onabort() {
      return Reflect.get(AbortSignal.prototype, 'onabort', signal)
    },
    set onabort(handler) {
      // Node.js adds a listener of its own, but only for the first handler.
      runWithOwner(null, () => Reflect.set(AbortSignal.prototype, 'onabort', handler, signal))
      if (handler) findUse(signal)?.noteListener(handler)
    },
    throwIfAborted() {
      throwIfAborted.call(findUse(signal)?.read() ?? signal)
    },
    addEventListener(...args: ListenerArguments) {
      addEventListener.apply(signal, args)
      findUse(signal)?.noteListener(args[1])
    },
    removeEventListener(...args: ListenerArguments) {
      removeEventListener.apply(signal, args)
      for (const use of uses) use.listeners.delete(args[1])
    },
  }
  for (const [name, member] of Object.entries(Object.getOwnPropertyDescriptors(members))) {
    // The test may have a spy there.
    if (Object.hasOwn(signal, name)) continue
    Reflect.defineProperty(signal, name, { ...member, enumerable: false })
    run.cleanups.push(() => Reflect.deleteProperty(signal, name))
  }
  run.cleanups.push(() => {
    runningUses.delete(signal)
    currentUse.disable()
  })
  return uses
}

/** Each signal gets one listener, since Node warns of more than ten. */
const handlersBySignal = new WeakMap<AbortSignal, Set<() => void>>()

/** Calls `handler` if the signal fires during the run. */
export function watchSignal(signal: AbortSignal, run: RunState, handler: () => void): void {
  if (!handlersBySignal.has(signal)) {
    const handlers = new Set<() => void>()
    const listener = () => {
      for (const each of handlers) each()
    }
    handlersBySignal.set(signal, handlers)
    signal.addEventListener('abort', listener)
    run.cleanups.push(() => {
      signal.removeEventListener('abort', listener)
      handlersBySignal.delete(signal)
    })
  }
  handlersBySignal.get(signal)!.add(handler)
}
