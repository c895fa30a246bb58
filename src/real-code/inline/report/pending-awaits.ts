// Finds the awaits at which a run is stuck. Every `await` and `then` creates a promise whose parent
// is the awaited one. A promise hook captures a stack trace for each, and forgets it when its
// callback runs. That is slow, so it is enabled only to explain a failure.

import v8 from 'node:v8'
import { getOrCreate } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { NodeInstance } from '../../../simulator/node/instance/node-instance.ts'
import {
  hasLostRace,
  noteDerivedPromise,
  noteSettlement,
  trackRace,
} from '../../shared/describe/unused-timeouts.ts'
import { getCurrentOwner, getOwner, isInLongLoop, type Owner } from '../run/ownership.ts'
import type { RunState } from '../run/run-state.ts'
import {
  type CapturedStack,
  captureStack,
  findUserFrame,
  listUserAndPackageFrames,
} from '../stack-frames.ts'
import type { CodeDescriber } from './code-describer.ts'

/** A node from one start until its next crash. */
export interface AwaitingNode extends Owner {
  readonly name: string
  readonly run: RunState
  readonly instance: NodeInstance
  readonly isAlive: boolean
  readonly describer: { readonly code: CodeDescriber } | undefined
  readonly isPolling: boolean
}

/** An `await` that has not resumed. */
export interface PendingAwait {
  readonly node: string
  /** Its line of a stack trace. */
  readonly frame: string
  /** The same, or the line of a package that `frame` called. */
  readonly innermostFrame: string
  /** When it began, in µs. */
  readonly since: Micros
  /** Whether the awaited promise was created outside this run. */
  readonly isExternal: boolean
}

interface TrackedAwait extends Pick<PendingAwait, 'since' | 'isExternal'> {
  /** The incarnation of the node that awaits. */
  readonly owner: AwaitingNode
  /** The stack trace of the `await`. */
  readonly origin: CapturedStack
  /** Whether its node was in a long loop of `setImmediate`. */
  readonly isPolling: boolean
}

/** A recursive loop leaves an await for each iteration, and formatting a stack trace is slow. */
const pollingAwaitsMax = 200

const awaitsByRun = new WeakMap<RunState, Map<object, TrackedAwait>>()
let isAllWrapped = false

/** Records awaits for {@link listPendingAwaits}, until the returned function is called. */
export function trackAwaits(): () => void {
  const forget = (promise: object) => {
    const owner = getOwner(promise) as AwaitingNode | undefined
    if (owner !== undefined) awaitsByRun.get(owner.run)?.delete(promise)
  }
  const stop = v8.promiseHooks.createHook({
    init(promise, parent: object | undefined) {
      const owner = getCurrentOwner() as AwaitingNode | null
      if (owner === null || parent === undefined || isInLongLoop()) return
      const awaits = getOrCreate(awaitsByRun, owner.run, () => new Map())
      const origin = captureStack(owner.isPolling)
      noteDerivedPromise(parent, promise)
      owner.describer?.code.noteAwait(origin)
      awaits.set(promise, {
        owner,
        origin,
        isPolling: owner.isPolling,
        since: owner.instance.environment.now,
        isExternal: (getOwner(parent) as AwaitingNode | undefined)?.run !== owner.run,
      })
    },
    before: forget,
    settled(promise) {
      forget(promise)
      if (getOwner(promise) !== undefined && !isInLongLoop()) noteSettlement(promise)
    },
  })
  const restoreAll = isAllWrapped ? undefined : wrapAll()
  return () => {
    restoreAll?.()
    stop()
  }
}

/** Unlike `race` and `any`, `Promise.all` is wrapped only until the returned function is called. */
function wrapAll(): () => void {
  const { all } = Promise
  const wrapper = new Proxy(all, { apply: (...call) => trackRace(() => Reflect.apply(...call)) })
  isAllWrapped = Reflect.set(Promise, 'all', wrapper)
  return () => {
    Reflect.set(Promise, 'all', all)
    isAllWrapped = false
  }
}

function listTrackedAwaits(run: RunState): TrackedAwait[] {
  const all = [...(awaitsByRun.get(run) ?? [])].flatMap(([promise, tracked]) =>
    hasLostRace(promise) ? [] : tracked,
  )
  const omitted = new Set(all.filter(({ isPolling }) => isPolling).slice(0, -pollingAwaitsMax))
  return all.filter((tracked) => !omitted.has(tracked))
}

/** Lists the pending awaits of a run's living nodes, oldest first and each line once per node. */
export function listPendingAwaits(run: RunState): PendingAwait[] {
  const found = new Map<string, PendingAwait>()
  for (const { owner, origin, since, isExternal } of listTrackedAwaits(run)) {
    const frame = owner.isAlive ? findUserFrame(origin) : undefined
    if (frame === undefined) continue
    const innermostFrame = listUserAndPackageFrames(origin)[0]!
    const pending = { node: owner.name, frame, innermostFrame, since, isExternal }
    if (isExternal || !found.has(identifyAwait(pending))) found.set(identifyAwait(pending), pending)
  }
  return [...found.values()]
}

/** Whether a run waits inside Node's or vitest's module loader, which needs real I/O. */
export function isWaitingForImport(run: RunState): boolean {
  return listTrackedAwaits(run).some(({ origin }) =>
    /node:internal\/modules\/esm|[\\/]vite[\\/].*module-runner/.test(origin.stack ?? ''),
  )
}

/** Identifies an await across runs, by its node, file and line. */
export function identifyAwait({ node, frame }: PendingAwait): string {
  return `${node} ${/([^ (]+:\d+):\d+\)?$/.exec(frame)?.[1]}`
}
