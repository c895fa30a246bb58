// A spy from outside the test body outlives its runs. Each run sees only its own calls and those
// that were made outside all inline tests. The others are hidden until the event loop next turns.
// vitest and Jest number all calls of all spies, which tells the three kinds apart.

import { usedUpAdvice } from '../checks/first-runs.ts'
import type { Incarnation } from '../node/incarnation.ts'
import { type AnyFunction, trapCallsInNodes, wrap } from '../node/wrappers.ts'
import { cleanups, getCurrentOwner, isTrackingOwners } from '../run/ownership.ts'
import { captureStack, findUserFrame } from '../stack-frames.ts'
import { WeakList } from '../weak-list.ts'

/** A spy's lists with one item for each call. */
const columns = [
  'invocationCallOrder',
  'calls',
  'contexts',
  'instances',
  'results',
  'settledResults',
] as const

type CallLog = { [Column in (typeof columns)[number]]?: unknown[] } & {
  invocationCallOrder: number[]
}

interface Spy {
  (): void
  readonly mock: CallLog
  readonly _isMockFunction?: boolean
}

/** One call, with an item for each of the `columns`. */
type Call = readonly [number: number, ...items: unknown[]]

const spies = new WeakList<Spy>()
const knownSpies = new WeakSet<Spy>()

/** The call numbers that the finished runs of each test have used. */
let ranges: { readonly first: number; last: number }[] = []

/** By a spy's list of numbers, which `mockClear` replaces. `null` between slices of runs. */
let hiddenCalls: Map<number[], { readonly log: CallLog; readonly calls: Call[] }> | null = null

const startedTests = new WeakSet<object>()

let currentMocker: object | undefined
/** A spy that is called only to read the current number. */
let counter: Spy | undefined

/** Notices the spies that pass through `vi`, or through Jest's module mocker. */
export function trackSpies(mocker: { fn(): unknown }): void {
  if (mocker === currentMocker) return
  currentMocker = mocker
  ranges = []
  counter = mocker.fn() as Spy
  // Jest creates automatic mocks with the last.
  for (const name of ['fn', 'spyOn', 'mocked', '_makeComponent'])
    wrap(mocker, name, {
      apply(original, self, args) {
        const spy = Reflect.apply(original, self, args)
        // One that a run creates ends with that run.
        if ((name === 'fn' || name === '_makeComponent') && isTrackingOwners())
          knownSpies.add(Object(spy))
        else addSpy(spy)
        return spy
      },
    })
}

/** Ignores any other value. */
export function addSpy(value: unknown): void {
  const spy = value as Spy
  if (typeof value !== 'function' || spy._isMockFunction !== true || knownSpies.has(spy)) return
  knownSpies.add(spy)
  spies.add(spy)
  refuseOneTimeAnswers(spy)
  if (hiddenCalls !== null) hideCalls(spy)
}

/**
 * Only one run can get an answer that is queued outside the body, and that run may end at its first
 * wait, before any check. The runners' other methods for one call all use this one.
 */
export function refuseOneTimeAnswers(mock: object): void {
  const refusal = trapCallsInNodes((answer, self, args) => {
    const node = getCurrentOwner() as Incarnation
    node.refuse('used up the one-time answer of a mock from outside the body', usedUpAdvice, {
      stack: findUserFrame(captureStack()) ?? '',
    })
    return Reflect.apply(answer, self, args)
  })
  wrap(mock, 'mockImplementationOnce', {
    apply(original, self, [answer, ...rest]: [AnyFunction]) {
      const isShared = typeof answer === 'function' && getCurrentOwner() === null
      return Reflect.apply(original, self, [
        isShared ? new Proxy(answer, refusal) : answer,
        ...rest,
      ])
    },
  })
}

/** Called at the start of each run. */
export function hideCallsOfEarlierRuns(test: object): void {
  if (counter === undefined) return
  const number = readCallNumber()
  if (hiddenCalls === null) {
    hiddenCalls = new Map()
    if (!startedTests.has(test) || ranges.length === 0) ranges.push({ first: number, last: number })
    startedTests.add(test)
    cleanups.push(restoreCalls)
  }
  ranges.at(-1)!.last = number
  spies.list().forEach(hideCalls)
}

function readCallNumber(): number {
  counter!()
  return takeCalls(counter!.mock).at(-1)![0]
}

function hideCalls({ mock: log }: Spy): void {
  const isOfRun = (number: number) =>
    ranges.some(({ first, last }) => first < number && number < last)
  const numbers = log.invocationCallOrder
  if (!numbers.some(isOfRun)) return
  const hidden = hiddenCalls!.get(numbers) ?? { log: { ...log }, calls: [] as Call[] }
  hiddenCalls!.set(numbers, hidden)
  for (const call of takeCalls(log))
    if (isOfRun(call[0])) hidden.calls.push(call)
    else addCall(log, call)
}

function restoreCalls(): void {
  ranges.at(-1)!.last = readCallNumber()
  for (const { log, calls } of hiddenCalls!.values())
    for (const call of [...calls, ...takeCalls(log)].sort((a, b) => a[0] - b[0])) addCall(log, call)
  hiddenCalls = null
}

function takeCalls(log: CallLog): Call[] {
  const [numbers, ...lists] = columns.map((column) => log[column]?.splice(0) ?? [])
  return numbers!.map((number, index) => [number as number, ...lists.map((list) => list[index])])
}

function addCall(log: CallLog, call: Call): void {
  for (const [index, column] of columns.entries()) log[column]?.push(call[index] as never)
}
