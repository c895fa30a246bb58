// Hides the differences between fast-check 4 and 5. The types are those of version 5.

import * as fc from 'fast-check'
import { UsageError } from '../../../simulator/kernel/errors.ts'

/** The functions that version 5 has removed. */
const version4 = fc as {
  stream?<Value>(values: Generator<Value>): IteratorObject<Value>
  check?<Values>(property: unknown, parameters: fc.Parameters<Values>): fc.RunDetails<Values>
}

/** Returns what `Arbitrary.shrink` must: a `Stream` in version 4, and a native iterator in 5. */
export function toStream<Value>(values: Generator<Value>): IteratorObject<Value> {
  return version4.stream?.(values) ?? values
}

/** Call it from a predicate, to end the property with what it has found so far. */
export function interruptProperty(): never {
  throw new fc.PreconditionFailure(true)
}

/**
 * Runs a predicate as `fc.check` of version 4 does. Version 5 has only `fc.assert`, which returns a
 * promise, but which completes before it returns unless a predicate or a plugin waits.
 * @throws UsageError if it does not.
 */
export function checkSynchronously<Value>(
  arbitrary: fc.Arbitrary<Value>,
  predicate: (value: Value) => void,
  parameters: fc.Parameters<[Value]>,
): fc.RunDetails<[Value]> {
  let hasReturned = false
  const property = fc.property(arbitrary, (value) =>
    hasReturned ? interruptProperty() : predicate(value),
  )
  if (version4.check !== undefined) return version4.check(property, parameters)

  let results: fc.RunDetails<[Value]> | undefined
  const collectResults = () => ({
    onAllRunsComplete(details: fc.RunDetails<[Value]>) {
      results = details
    },
  })
  // The default plugin would reject the promise for a failure, which the caller reports itself.
  const withPlugins = { ...parameters, noDefaultPlugins: true, plugins: [collectResults] }
  const completion = Promise.resolve(fc.assert(property, withPlugins))
  hasReturned = true
  // A global reporter would repeat the failure. Any other error of a plugin must not be hidden.
  if (results?.failed) completion.catch(() => undefined)
  if (results !== undefined) return results
  throw new UsageError(
    `check() is synchronous, but fast-check ${fc.__version} waited for a promise. Remove the asynchronous plugins from fc.installGlobalPlugin, or use await fc.assert(fc.property(plans(scenario), …)).`,
  )
}
