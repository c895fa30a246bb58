// Finds the method of an event: the first of the user's functions that it enters or resumes, apart
// from glue and the helpers of glue. Each entry point has a conditional breakpoint, whose condition
// reports the hit, and is true only where the user's debugger is to stop. V8's precise coverage
// would be simpler, but reading it resets the counters of the user's coverage tool.

import type { Debugger } from 'node:inspector'
import { increment } from '../../../simulator/data/collections.ts'
import { isObserving } from '../../../simulator/kernel/observation.ts'
import { captureFrames, toFilePath } from '../../corpus/caller.ts'
import { DebugSession } from './debug-session.ts'
import { contains, type EntryPoint } from './entry-points.ts'
import { listUserScripts, type ScriptFilter, type UserScript } from './user-script.ts'

/** The global through which the conditions reach the finder. */
export const hitBridgeName = '__lightconeHit'

/** After so many useless hits, a breakpoint is removed until the next event of interest. */
const idleHitsMax = 3
/** How deep below a dispatcher its helpers are recognized. */
const callersMax = 12

/** The budget of a report. A unit of work is a hit, or setting a breakpoint. */
const workMax = 5_000

export interface Site extends EntryPoint {
  readonly script: UserScript
}

interface Search {
  /** The method or, until that is reached, the latest glue. */
  found?: Site
  /** The functions that dispatchers have called. Their callbacks are helpers too. */
  readonly helpers: Site[]
  readonly shouldStop: ((site: Site) => boolean) | undefined
}

export class MethodFinder {
  private readonly session = new DebugSession()
  private readonly scripts: ReadonlyMap<string, UserScript>
  private readonly sites: readonly Site[]
  /** These three hold indexes of `sites`. */
  private readonly unset: Set<number>
  private readonly breakpointIds = new Map<number, string>()
  private readonly idleHits = new Map<number, number>()
  private search: Search | undefined
  private work = 0

  /** @param isWatched Selects among the user's files. */
  constructor(isWatched: ScriptFilter) {
    const scripts = listUserScripts(this.session, isWatched)
    this.scripts = new Map(scripts.map((script) => [script.path, script]))
    this.sites = scripts.flatMap((script) =>
      Array.from(script.outline.entryPoints.values(), (point) => ({ ...point, script })),
    )
    this.unset = new Set(this.sites.keys())
    // V8 walks the heap for each function with baseline code that gets a breakpoint, and
    // misses those without a live closure. One on a native function discards all such code.
    this.session.watchCalls(String.prototype.blink, 'false')
    Reflect.set(globalThis, hitBridgeName, (index: number) => this.onHit(index))
  }

  /**
   * Begins the search in an event. Without `shouldStop`, it finds nothing once the budget is spent.
   * @param shouldStop Decides whether the debugger stops at the method, or at glue before it.
   */
  beginEvent(shouldStop?: (site: Site) => boolean): void {
    if (shouldStop === undefined && this.work + this.unset.size > workMax) return
    for (const index of this.unset) this.setBreakpoint(index)
    this.unset.clear()
    this.idleHits.clear()
    this.search = { helpers: [], shouldStop }
  }

  /** Returns the event's method or, if it ran only glue, the innermost glue. */
  endEvent(): Site | undefined {
    const found = this.search?.found
    this.search = undefined
    return found
  }

  close(): void {
    this.session.close()
    Reflect.deleteProperty(globalThis, hitBridgeName)
  }

  private setBreakpoint(index: number): void {
    const { script, offset } = this.sites[index]!
    const reply = this.session.tryPost<Debugger.SetBreakpointReturnType>('Debugger.setBreakpoint', {
      location: script.toLocation(offset),
      condition: `${hitBridgeName}(${index})`,
    })
    this.work++
    if (reply) this.breakpointIds.set(index, reply.breakpointId)
  }

  private onHit(index: number): boolean {
    const { search } = this
    const site = this.sites[index]!
    this.work++
    if (increment(this.idleHits, index) === idleHitsMax) {
      this.session.post('Debugger.removeBreakpoint', {
        breakpointId: this.breakpointIds.get(index),
      })
      this.unset.add(index)
    }
    if (search === undefined || search.found?.isGlue === false || isObserving) return false
    if (this.isHelper(site, search)) {
      search.helpers.push(site)
      return false
    }
    // The end of an async function says less than the glue that ran before it.
    if (!(search.found && site.isGlue && site.kind === 'resumption')) search.found = site
    return search.shouldStop?.(site) ?? false
  }

  private isHelper(site: Site, { found, helpers }: Search): boolean {
    if (found === undefined) return false
    if (helpers.some(({ script, owner }) => script === site.script && contains(owner, site.offset)))
      return true
    return captureFrames(callersMax, this.onHit).some((frame) => {
      const script = this.scripts.get(toFilePath(frame.getFileName() ?? ''))
      const offset = frame.getPosition()
      const isOwnFrame = script === site.script && contains(site.owner, offset)
      return !isOwnFrame && script?.outline.isRouting(offset)
    })
  }
}
