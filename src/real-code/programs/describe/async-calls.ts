// Tracks the calls of a process's async functions in a replay for a failure report. The current
// call is kept in the async context, like a value of `AsyncLocalStorage`, so that I/O which a
// package starts many callbacks later is still attributed to the user's line that asked for it.

import { increment, sortBy } from '../../../simulator/data/collections.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { Wait } from '../../../simulator/node/event-describer.ts'
import type { CodeSource, SourceTracker } from '../../shared/describe/connection-log.ts'
import {
  type AsyncCall,
  type CallContext,
  type Creation,
  findOwnCall,
  formatCall,
  formatCallSite,
  type Origin,
} from '../../shared/describe/origin.ts'
import { noteSettlement } from '../../shared/describe/unused-timeouts.ts'
import type { ProjectImage } from '../loader/project-image.ts'
import type { Coroutine } from '../loop/coroutines.ts'
import { jobs } from '../loop/jobs.ts'
import { EmulatedPromise } from '../loop/promise.ts'
import { captureCallSites, captureStack, findCallSites, readCodeAt } from './call-sites.ts'

/** Enough to reach a function's caller below the runtime's own frames. */
const callerFramesMax = 10
const packageWaitsMax = 2

/**
 * The async calls of one process.
 * @param getNow returns the current time and a reference to the current event
 */
export class AsyncCalls implements SourceTracker {
  private readonly image: ProjectImage
  private readonly getNow: () => { readonly since: Micros; readonly event: object }
  /** The key of the current call in the async context. */
  private readonly contextKey = {}
  /** The unfinished calls of the user's functions that have awaited. */
  private readonly unfinished = new Set<AsyncCall>()
  /** When each call of a package was suspended. Its `await`s are not instrumented. */
  private readonly packageWaits = new Map<AsyncCall, Micros>()
  private readonly promises = new WeakMap<object, Creation>()
  /** While a packet is handled: the new promises, and the earlier ones that have been settled. */
  private receipt: { readonly created: Set<object>; readonly settled: Creation[] } | null = null
  private readonly countByName = new Map<string, number>()
  /** The `await`s at which each error was rethrown, as stack frames. */
  private readonly asyncFrames = new WeakMap<object, string>()

  constructor(
    image: ProjectImage,
    getNow: () => { readonly since: Micros; readonly event: object },
  ) {
    this.image = image
    this.getNow = getNow
  }

  track(coroutine: Coroutine, name: string): Coroutine {
    const creation = this.captureCreation()
    const caller = creation.context?.call
    const call: AsyncCall = {
      name,
      caller,
      creation,
      waiting: null,
      number: 0,
      isConcurrent: false,
    }
    const resume = (method: 'next' | 'throw') => (input: unknown) => {
      const outer = this.getCallContext()
      let isSuspended = false
      if (method === 'throw') this.addAsyncFrame(input, call)
      this.setCallContext({ call, site: undefined })
      try {
        const step = coroutine[method](input)
        isSuspended = !step.done
        // A query builder starts its work in `then`, which must run in the context of this call.
        const isObject = isSuspended && Object(step.value) === step.value
        return isObject ? { done: false, value: EmulatedPromise.resolve(step.value) } : step
      } finally {
        if (!isSuspended) this.unfinished.delete(call)
        if (isSuspended && call.waiting === null) this.packageWaits.set(call, this.getNow().since)
        else this.packageWaits.delete(call)
        this.setCallContext(outer)
      }
    }
    return { next: resume('next'), throw: resume('throw') } as Coroutine
  }

  noteAwait(): void {
    const call = this.getCallContext()?.call
    const [site] = captureCallSites(this.image)
    if (call === undefined || site === undefined) return
    if (call.waiting === null) {
      call.number = increment(this.countByName, call.name)
      for (const other of this.unfinished)
        if (other.name === call.name) other.isConcurrent = call.isConcurrent = true
      this.unfinished.add(call)
    }
    call.waiting = { site, ...this.getNow() }
  }

  /**
   * Returns the origin of the running code. The callbacks that it schedules inherit it.
   * @param isBlocking Whether the action schedules none, so that later ones are not its own.
   */
  captureOrigin(isBlocking = false): Origin {
    const sites = captureCallSites(this.image)
    const { call, site: inherited, isFromConnection = false } = this.getCallContext() ?? {}
    const own = sites.find(({ isOwn }) => isOwn)
    const site = own ?? inherited ?? findOwnCall(call)?.waiting?.site
    if (!isBlocking)
      this.setCallContext({ call, site, isFromConnection: isFromConnection && own === undefined })
    // The first package frames are often those of a wrapper or a driver.
    const packageSites = sites[0]?.isOwn ? [] : sites.filter(({ isOwn }) => !isOwn)
    const packageSite = packageSites.find(
      ({ source }) => !/graceful-fs|better-sqlite3/.test(source.path),
    )
    return { call, site, packageSite }
  }

  notePromise(promise: object): void {
    this.promises.set(promise, this.captureCreation())
    this.receipt?.created.add(promise)
  }

  noteSettled(promise: object): void {
    noteSettlement(promise)
    const creation = this.promises.get(promise)
    this.promises.delete(promise)
    if (creation !== undefined && !this.receipt?.created.has(promise))
      this.receipt?.settled.push(creation)
  }

  findSource(isDatabaseCall: boolean): CodeSource {
    return this.locate(this.captureCreation(), isDatabaseCall)
  }

  trackReceipt(receive: () => void, isDatabaseCall: boolean): CodeSource[] {
    const { call, site } = this.getCallContext() ?? {}
    const settled: Creation[] = []
    this.setCallContext({ call, site, isFromConnection: true })
    this.receipt = { created: new Set(), settled }
    try {
      receive()
    } finally {
      this.receipt = null
    }
    return settled
      .filter(({ frames }) => findCallSites(this.image, frames)[0]?.isOwn === false)
      .map((creation) => this.locate(creation, isDatabaseCall))
  }

  /** Lists the user's `await`s that have not resumed, the oldest first, and then waits in packages. */
  listPendingAwaits(): Wait[] {
    const own = this.listWaiting().map((call) => {
      const { site, since } = call.waiting!
      const where = [formatCallSite(site), formatCall(call)].filter(Boolean).join(' in ')
      return { text: `\`${readCodeAt(site)}\` at ${where}`, since }
    })
    return [...own, ...this.listPackageWaits()]
  }

  /** Returns the event in which the oldest pending `await` began, if it is stuck. */
  findStuckAwait(): object | undefined {
    const waiting = this.listWaiting()[0]?.waiting
    return waiting && this.isStuck(waiting.since) ? waiting.event : undefined
  }

  /** Returns the stack frames of the `await`s through which an error has passed. */
  getAsyncFrames(error: object): string {
    return this.asyncFrames.get(error) ?? ''
  }

  private captureCreation(): Creation {
    const context = this.getCallContext()
    return { frames: captureStack(), context, awaitSite: context?.call?.waiting?.site }
  }

  /** Follows the calls of packages back to the user's line, or else names a package's line. */
  private locate(start: Creation, isDatabaseCall: boolean): CodeSource {
    let link: CodeSource['link'] = 'stack'
    for (let creation: Creation | undefined = start; creation !== undefined;) {
      const { frames, context, awaitSite }: Creation = creation
      const own = findCallSites(this.image, frames).find(({ isOwn }) => isOwn)
      if (own !== undefined) return { location: formatCallSite(own), link }
      if (link !== 'connection') link = context?.isFromConnection ? 'connection' : 'callback'
      const site = context?.site ?? awaitSite
      if (site !== undefined) return { location: formatCallSite(site), link }
      creation = context?.call?.creation
    }
    // The line in a database's driver is the same for all commands.
    const [site] = isDatabaseCall ? [] : findCallSites(this.image, start.frames)
    return { location: site ? formatCallSite(site) : '', link: 'callback' }
  }

  /** A wait of less than a tenth of the run more likely belongs to a loop that polls or retries. */
  private isStuck(since: Micros): boolean {
    return since <= 0.9 * this.getNow().since
  }

  /** Lists the innermost calls in packages that got stuck last. */
  private listPackageWaits(): Wait[] {
    const callers = new Set(
      [...this.packageWaits.keys(), ...this.unfinished].map(({ caller }) => caller),
    )
    const waits = [...this.packageWaits].flatMap(([call, since]) => {
      if (callers.has(call) || !this.isStuck(since)) return []
      const [site] = findCallSites(this.image, call.creation.frames.slice(0, callerFramesMax))
      if (site === undefined || site.isOwn) return []
      const callee = call.name === '' ? 'an async function' : `\`${call.name}()\``
      return { text: `${callee} at ${formatCallSite(site)}`, since }
    })
    return sortBy(waits, ({ since }) => -since).slice(0, packageWaitsMax)
  }

  private listWaiting(): AsyncCall[] {
    return sortBy(this.unfinished, ({ waiting }) => waiting!.since)
  }

  private addAsyncFrame(error: unknown, { name, waiting }: AsyncCall): void {
    if (!(error instanceof Error) || waiting === null) return
    const { source, line, column } = waiting.site
    const location = `${source.path}:${line}:${column}`
    const frame = `\n    at async ${name ? `${name} (${location})` : location}`
    this.asyncFrames.set(error, this.getAsyncFrames(error) + frame)
  }

  private getCallContext(): CallContext | undefined {
    return jobs.context?.get(this.contextKey) as CallContext | undefined
  }

  private setCallContext(callContext: CallContext | undefined): void {
    jobs.context = new Map(jobs.context).set(this.contextKey, callContext)
  }
}
