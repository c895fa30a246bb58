// Recognizes the timeout of a call that has already finished, in a run that is being explained.
//
// A step without a visible effect proves nothing, because a timeout that wins may only start a
// back-off. So both runtimes record what each timer does. A timeout is unused if it only settles
// promises that have lost a race, or aborts the signals of finished calls. Code may still await such
// a promise or read such a signal later, so the result is final only when the run is over.

import { getEventListeners } from 'node:events'
import { getOrCreate } from '../../../simulator/data/collections.ts'

/** A call of `Promise.race`, `any` or `all`, each of which may settle before all its arguments. */
interface Race {
  result?: object
}

interface Settlement {
  readonly order: number
  readonly isByTimer: boolean
}

interface SignalWatch {
  /** The listeners with which calls would abort themselves. */
  readonly callListeners: Set<unknown>
  /** Whether any other code may learn of the abort. */
  isObserved: boolean
}

/** A longer chain of `then` is a queue of work. */
const chainLengthMax = 8

/** The start of a call that settles a promise, aborts a signal, or creates the error for that. */
const settlingCall =
  /\b(?:r|res|resolve|rej|reject|abort|removeEventListener|function|\w*Error|DOMException)\(/g

/** The promises that `then` and `await` have derived from each promise. */
const derivedPromises = new WeakMap<object, object[]>()
/** By the promise that the race has derived from its entrant. */
const raceEntries = new WeakMap<object, { readonly race: Race; readonly entrant: object }>()
const settlements = new WeakMap<object, Settlement>()
const signalWatches = new WeakMap<AbortSignal, SignalWatch>()
let settlementCount = 0
let startingRace: Race | null = null
let currentFiring: TimerFiring | null = null

/** What a timer's callback has done, with all the code that it resumed. */
export class TimerFiring {
  readonly settled: object[] = []
  readonly aborted: AbortSignal[] = []
  private readonly callback: object | undefined

  /** @param callback `undefined` for a sleep. */
  constructor(callback: object | undefined) {
    this.callback = callback
  }

  get isUnusedTimeout(): boolean {
    const { settled, aborted, callback } = this
    return (
      settled.length + aborted.length > 0 &&
      (callback === undefined || onlySettles(callback)) &&
      settled.every(isUnusedDeadline) &&
      aborted.every((signal) => !signalWatches.get(signal)!.isObserved)
    )
  }
}

/** No run shows a change of a local variable, so a callback with any other code keeps its row. */
function onlySettles(callback: object): boolean {
  const name: unknown = Object.getOwnPropertyDescriptor(callback, 'name')?.value
  if (name === 'resolve' || name === 'reject') return true
  const source = Function.prototype.toString.call(callback)
  // The functions that settle a native promise have no name, unlike a bound function.
  if (source.includes('[native code]')) return name === ''
  const code = source.replace(/(["'`]).*?\1/g, '').replace(settlingCall, '')
  return !/=(?!>)|\+\+|--|\bdelete\b|[\w$.)\]]\(/.test(code)
}

/** Whether only races have got a promise, and no timer has won them, as it would against slow work. */
function isUnusedDeadline(promise: object): boolean {
  const entries = raceEntries.has(promise) ? [promise] : derivedPromises.get(promise)
  return entries?.every((entry) => findEarlierEnd(entry)?.isByTimer === false) ?? false
}

export function beginFiring(callback: object | undefined): TimerFiring {
  endFiring()
  currentFiring = new TimerFiring(callback)
  return currentFiring
}

/** Call it after each event. */
export function endFiring(): void {
  for (const signal of currentFiring?.aborted ?? []) watchReads(signal)
  currentFiring = null
}

/** @param start Calls `Promise.race` or the like. */
export function trackRace(start: () => object): object {
  const outer = startingRace
  const race: Race = {}
  startingRace = race
  try {
    race.result = start()
    return race.result
  } finally {
    startingRace = outer
  }
}

export function noteDerivedPromise(parent: object, derived: object): void {
  getOrCreate(derivedPromises, parent, () => []).push(derived)
  if (startingRace !== null) raceEntries.set(derived, { race: startingRace, entrant: parent })
}

export function noteSettlement(promise: object): void {
  settlements.set(promise, { order: settlementCount++, isByTimer: currentFiring !== null })
  currentFiring?.settled.push(promise)
}

/** Whether the result of a promise leads only to races that ended without it. */
export function hasLostRace(promise: object, depth = 0): boolean {
  if (findEarlierEnd(promise) !== undefined) return true
  const derived = depth < chainLengthMax ? derivedPromises.get(promise) : undefined
  return derived?.every((each) => hasLostRace(each, depth + 1)) ?? false
}

/** For a promise that a race has derived: the end of that race, if it preceded that of the entrant. */
function findEarlierEnd(promise: object): Settlement | undefined {
  const entry = raceEntries.get(promise)
  const end = entry?.race.result && settlements.get(entry.race.result)
  return end && end.order < (settlements.get(entry.entrant)?.order ?? Infinity) ? end : undefined
}

/**
 * Follows the signal of a call. If it aborts a call in flight, that call fails in the same event.
 * @param listen Adds the call's listener.
 */
export function trackCallSignal<Result>(signal: AbortSignal, listen: () => Result): Result {
  if (!(signal instanceof AbortSignal)) return listen()
  const checkListeners = () => {
    const listeners = getEventListeners(signal, 'abort')
    watch.isObserved ||= listeners.some((listener) => !watch.callListeners.has(listener))
  }
  const watch: SignalWatch = getOrCreate(signalWatches, signal, () => {
    const onAbort = () => {
      checkListeners()
      currentFiring?.aborted.push(signal)
    }
    EventTarget.prototype.addEventListener.call(signal, 'abort', onAbort)
    return { callListeners: new Set([onAbort]), isObserved: false }
  })
  checkListeners()
  const result = listen()
  for (const listener of getEventListeners(signal, 'abort')) watch.callListeners.add(listener)
  return result
}

/** A deadline for several calls takes effect when the next one reads it. */
function watchReads(signal: AbortSignal): void {
  for (const name of ['aborted', 'reason', 'throwIfAborted']) {
    const own = Object.getOwnPropertyDescriptor(signal, name)
    const get = () => {
      signalWatches.get(signal)!.isObserved = true
      return (
        own?.get?.call(signal) ?? own?.value ?? Reflect.get(AbortSignal.prototype, name, signal)
      )
    }
    Reflect.defineProperty(signal, name, { get, configurable: true })
  }
}
