// Finds the assertions of a test that none of its runs reaches, as when the body returns before a
// node has made its check. Each gets a conditional breakpoint, which never pauses and removes itself.

import { type AssertionSite, listAssertionSites } from './assertion-sites.ts'
import { setBreakpoint } from './inspector.ts'
import { cleanups } from './ownership.ts'
import { countAssertions } from './vitest-state.ts'

/** The global through which the debugger's expressions reach this module. */
const bridgeName = '__lightconeReached'

/** A test may rightly never take a branch. */
const branch = /\b(if|else|catch|switch)\s*(\{|(await |throw |return )?\S*$)|\.catch\(|(&&|\?).*$/

export class AssertionCoverage {
  private readonly unreached = new Map<string, AssertionSite & { remove(): void }>()
  private readonly assertionCount = countAssertions()
  private hasReachedAny = false

  /** Follows the assertions of `body` until the tracking of owners ends. */
  constructor(body: object) {
    const markReached = (key: string) => {
      this.unreached.get(key)?.remove()
      this.unreached.delete(key)
      this.hasReachedAny = true
    }
    Reflect.set(globalThis, bridgeName, markReached)
    cleanups.push(() => {
      for (const site of this.unreached.values()) site.remove()
      Reflect.deleteProperty(globalThis, bridgeName)
    })
    for (const site of listAssertionSites(body)) {
      const { location } = site
      const key = `${location.lineNumber}:${location.columnNumber}`
      const parameters = { location, condition: `${bridgeName}('${key}')` }
      // Several closures may have one source.
      if (!this.unreached.has(key))
        this.unreached.set(key, { ...site, remove: setBreakpoint('setBreakpoint', parameters) })
    }
  }

  listWarnings(): string[] {
    return [...this.unreached.values()].map((site) => `no run reached the check ${quote(site)}`)
  }

  /** Describes the unreached assertions that make a pass meaningless. */
  listProblems(hasProperties: boolean): string[] {
    const hasChecked =
      hasProperties || this.hasReachedAny || countAssertions() > this.assertionCount
    return [...this.unreached.values()]
      .filter(({ context }) => !branch.test(context))
      .filter(({ context }) => !hasChecked || /forEach\(\s*async/.test(context))
      .map(
        (site) =>
          `No run reached the check ${quote(site)}. A run ends when the body returns: await the work that has the check, or wait for it with sim.until.`,
      )
  }
}

function quote({ text }: AssertionSite): string {
  return `\`${text
    .replace(/\(0, ?__vi\w+\.(\w+)\)|__vi\w+\./g, '$1')
    .replace(/\bdefault\b/, 'assert')
    .trim()}\``
}
