// Finds the assertions of a test that none of its runs reaches, as when the body returns before a
// node has made its check. Each gets a conditional breakpoint, which never pauses and removes itself.

import { setBreakpoint } from '../../../real-code/inline/run/inspector.ts'
import { isTrackingOwners } from '../../../real-code/inline/run/ownership.ts'
import { countAssertions } from '../vitest/vitest-state.ts'
import { type AssertionSite, listAssertionSites } from './assertion-sites.ts'

/** The global through which the debugger's expressions reach this module. */
export const bridgeName = '__lightconeReached'

/** The checks that one run has made. */
export interface ReachedChecks {
  /** The assertions that no counted run had reached. */
  readonly keys: readonly string[]
  readonly hasCalledExpect: boolean
}

/** Follows the assertions of a test body until it is stopped. */
export class AssertionCoverage {
  private readonly unreached = new Map<string, AssertionSite & { remove(): void }>()
  /** The calls of `expect` before the first run, and in captured runs. */
  private ignoredAssertionCount = countAssertions()
  private capturedKeys: Set<string> | undefined
  private hasOtherChecks: boolean

  constructor(body: object, hasProperties: boolean) {
    const { unreached } = this
    this.hasOtherChecks = hasProperties
    Reflect.set(globalThis, bridgeName, (key: string) => {
      if (this.capturedKeys) this.capturedKeys.add(key)
      // Between runs, another test may call a shared function.
      else if (isTrackingOwners()) this.addCheck(key)
    })
    for (const site of listAssertionSites(body)) {
      const { location } = site
      const key = `${location.lineNumber}:${location.columnNumber}`
      // Several closures may have one source.
      if (!unreached.has(key) && !(hasProperties && site.isOptional))
        unreached.set(key, { ...site, remove: watchSite(site, key) })
    }
  }

  stop(): void {
    for (const { remove } of this.unreached.values()) remove()
    Reflect.deleteProperty(globalThis, bridgeName)
  }

  /** Notes that the test has checked something, such as the assertion with this key. */
  addCheck(reachedKey?: string): void {
    this.hasOtherChecks = true
    // A function with a breakpoint is slow, so stop following the optional ones too.
    for (const [key, { isOptional, remove }] of this.unreached)
      if ((key === reachedKey || isOptional) && this.unreached.delete(key)) remove()
  }

  /** Returns what `body` checks, instead of counting it. */
  capture<Result>(body: () => Result): [Result, ReachedChecks] {
    const countBefore = countAssertions()
    const keys = new Set<string>()
    this.capturedKeys = keys
    try {
      const result = body()
      return [result, { keys: [...keys], hasCalledExpect: countAssertions() > countBefore }]
    } finally {
      this.capturedKeys = undefined
      this.ignoredAssertionCount += countAssertions() - countBefore
    }
  }

  add({ keys, hasCalledExpect }: ReachedChecks): void {
    for (const key of keys) this.addCheck(key)
    if (hasCalledExpect) this.addCheck()
  }

  hasChecked(): boolean {
    return this.hasOtherChecks || countAssertions() > this.ignoredAssertionCount
  }

  /** Leaves out the optional assertions if the test has checked anything else. */
  describeUnreached(): string[] {
    const hasChecked = this.hasChecked()
    return [...this.unreached.values()]
      .filter(({ isOptional }) => !(isOptional && hasChecked))
      .map(
        ({ text }) =>
          `no run reached the check \`${text}\`. A run ends when the body returns, so await the work that has the check, or wait for it with sim.until.`,
      )
  }
}

/** Sets the breakpoint of an assertion, and returns a function that removes it. */
function watchSite({ location }: AssertionSite, key: string): () => void {
  return setBreakpoint('setBreakpoint', { location, condition: `${bridgeName}('${key}')` })
}
