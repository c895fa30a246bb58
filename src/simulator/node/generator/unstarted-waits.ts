import { UsageError } from '../../kernel/errors.ts'
import { findSourceLocation } from '../../kernel/stack-frames.ts'

const contextOperations = ['sleep', 'call', 'gather', 'receive', 'fsync', 'work'] as const
/** The last two are the methods of a `logSession`. */
const operationNames = [...contextOperations, 'command', 'query'] as const
type BlockingOperation = (typeof operationNames)[number]

/** The low bits of a wait id hold the index into {@link operationNames}. */
const operationBits = 3
const operationMask = 7
export const operationIndexes = Object.fromEntries(
  operationNames.map((operation, index) => [operation, index]),
) as Record<BlockingOperation, number>

/**
 * A wait (a blocking `ctx` operation) may start later than it was created, but within this many
 * suspensions of the generator.
 */
const suspensionsBeforeStartMax = 8
/**
 * A generator that creates this many waits without starting them is assumed to be in an infinite
 * loop.
 */
const unstartedMax = 10_000

/**
 * Detects a forgotten `yield*` by tracking waits that were created but never started, and so
 * silently do nothing.
 */
export class UnstartedWaits {
  private readonly kind: string
  private createdCount = 0
  private readonly unstarted: number[] = []
  /** The stack trace of each wait's creation, if enabled. */
  private readonly creationStacks: Map<number, Error> | null
  /**
   * The id of the oldest unstarted wait. `oldestAge` counts the suspensions since it became the
   * oldest.
   */
  private oldest = -1
  private oldestAge = 0

  constructor(kind: string, capturesStacks: boolean) {
    this.kind = kind
    this.creationStacks = capturesStacks ? new Map() : null
  }

  /** Registers a new wait, and returns the id to pass to `start`. */
  create(operation: number): number {
    const waitId = (this.createdCount++ << operationBits) | operation
    this.creationStacks?.set(waitId, new Error('wait created'))
    if (this.unstarted.push(waitId) > unstartedMax) this.fail()
    return waitId
  }

  start(waitId: number): void {
    const { unstarted, creationStacks } = this
    creationStacks?.delete(waitId)
    if (unstarted[unstarted.length - 1] === waitId) unstarted.pop()
    else unstarted.splice(unstarted.indexOf(waitId), 1)
  }

  /**
   * Called when the generator suspends or ends.
   * @throws UsageError if a `yield*` was forgotten.
   */
  check(hasEnded: boolean): void {
    if (this.unstarted.length > 0) this.checkOldest(hasEnded)
  }

  private checkOldest(hasEnded: boolean): void {
    if (this.unstarted[0] !== this.oldest) {
      this.oldest = this.unstarted[0]!
      this.oldestAge = 0
    } else this.oldestAge++
    if (hasEnded || this.oldestAge >= suspensionsBeforeStartMax) this.fail()
  }

  private fail(): never {
    const [waitId] = this.unstarted
    const index = waitId! & operationMask
    const call = `${index < contextOperations.length ? 'ctx' : 'session'}.${operationNames[index]}(…)`
    // Skip the message line, `create` and two context frames to reach the user's code.
    const location = findSourceLocation(
      this.creationStacks?.get(waitId!)?.stack?.split('\n').slice(4).join('\n'),
    )
    throw new UsageError(
      `Expected the program '${this.kind}' to wait with yield*, but a ${call}${location === null ? '' : ` at ${location}`} was called without it, which does nothing; write yield* ${call}.`,
    )
  }
}
