// Finds the source line of a step: that of its own handler or, for a generator, of the statement at
// which it sent or waited. A line that all steps share, such as a wrapper's, tells none apart.

import { appendTo, getOrCreate, groupBy } from '../../simulator/data/collections.ts'
import { findUserFrames } from '../../simulator/kernel/stack-frames.ts'
import type { NodeDefinition } from '../../simulator/node/definition.ts'
import { unwrapHandler } from '../../simulator/node/parts/compose-definition.ts'

/**
 * Returns a function's source location, or `null` if it is unavailable, as in a browser.
 * @param depth Above 0, asks for the one function in its closure instead, that many times over.
 */
export type SourceLocator = (handler: unknown, depth?: number) => string | null

const wrappersMax = 3
/** Capturing a stack is slow, so only this many are captured in a run. */
const stacksMax = 2_000

/** A call of `ctx` by a generator. */
export interface GeneratorCall {
  readonly definition: NodeDefinition
  /** The locations of the user's code on the stack, from `run` inwards. */
  readonly locations: readonly string[]
}

export class StepSources {
  private readonly locator: SourceLocator | undefined
  private readonly handlers = new Map<unknown, string | null>()
  private readonly calls = new Map<NodeDefinition, GeneratorCall[]>()
  private stackCount = 0
  /** The user's frames that are on every stack, because they have asked for the explanation. */
  private readonly callerCount: number

  constructor(locator: SourceLocator | undefined) {
    this.locator = locator
    this.callerCount = listUserLocations().length
  }

  /** Locates a handler or a rule of a definition. */
  locateHandler(handler: unknown, definition: NodeDefinition): string | null {
    const { locator } = this
    if (handler === null || locator === undefined) return null
    return getOrCreate(this.handlers, handler, () => {
      // The handlers that one wrapper has returned have the same code.
      const wrapped = listHandlers(definition).filter((other) => `${other}` === `${handler}`)
      for (let depth = 1; wrapped.length > 1 && depth <= wrappersMax; depth++)
        if (new Set(wrapped.map((other) => locator(other, depth))).size > 1)
          return locator(handler, depth) ?? locator(handler)
      return locator(handler)
    })
  }

  /** Records where the running generator is. */
  captureCall(definition: NodeDefinition): GeneratorCall | undefined {
    if (this.locator === undefined || this.stackCount++ >= stacksMax) return undefined
    const call = { definition, locations: listUserLocations().slice(this.callerCount) }
    appendTo(this.calls, definition, call)
    return call
  }

  /**
   * Returns the outermost location of a call that not all calls of its generator pass through: that
   * of the statement which uses a helper, and not of a `run` that only delegates. Call it when the run
   * is over. A generator of lightcone's own has no location.
   */
  locateCall({ definition, locations }: GeneratorCall): string | null {
    const all = this.calls.get(definition)!
    const differs = (_: string, depth: number) =>
      groupBy(all, (other) => other.locations[depth]).size > 1
    return locations.find(differs) ?? locations[0] ?? null
  }
}

function listHandlers({ on, timeout, disk }: NodeDefinition): unknown[] {
  return [...new Set([...on.values(), ...timeout.values(), ...disk.values()].map(unwrapHandler))]
}

/** Lists the user's frames on the whole stack, outermost first. */
function listUserLocations(): string[] {
  const errors = Error as { stackTraceLimit?: number | undefined }
  const limit = errors.stackTraceLimit
  errors.stackTraceLimit = Infinity
  const { stack } = new Error('located')
  errors.stackTraceLimit = limit
  return findUserFrames(stack)
    .map(({ location }) => location)
    .reverse()
}
