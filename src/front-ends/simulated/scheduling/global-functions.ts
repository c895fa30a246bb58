/**
 * Hides from a test's runs that a concurrent test has replaced a global function, such as `fetch`,
 * between two slices.
 */
export class GlobalFunctions {
  private afterLastSlice = new Map<string, unknown>()

  /** Runs a slice with the functions that the previous one left. */
  keepDuring<Result>(runSlice: () => Result): Result {
    const replaced = [...readGlobalFunctions()].filter(
      ([name, value]) => this.afterLastSlice.has(name) && this.afterLastSlice.get(name) !== value,
    )
    for (const [name] of replaced) Reflect.set(globalThis, name, this.afterLastSlice.get(name))
    try {
      return runSlice()
    } finally {
      this.afterLastSlice = readGlobalFunctions()
      for (const [name, value] of replaced) Reflect.set(globalThis, name, value)
    }
  }
}

/** Calls no getter, since those load modules. */
function readGlobalFunctions(): Map<string, unknown> {
  const entries = Object.keys(globalThis).map(
    (name) => [name, Object.getOwnPropertyDescriptor(globalThis, name)?.value] as const,
  )
  return new Map(entries.filter(([, value]) => typeof value === 'function'))
}
