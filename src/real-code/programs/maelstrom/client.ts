import { sum } from '../../../simulator/data/collections.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import type { Micros } from '../../../simulator/kernel/time.ts'
import type { ProgramContext, Wait } from '../../../simulator/node/context.ts'
import { defineProgram } from '../../../simulator/node/define-node.ts'
import { shortJson } from '../../../simulator/trace/short-json.ts'
import type { Input } from './properties.ts'
import { type Body, isDefinite } from './protocol.ts'
import { type MaelstromWorkload, type Session, workloads } from './workloads.ts'

interface ClientOptions {
  readonly workload: MaelstromWorkload
  readonly server: string
  /** This client's zero-based index among `clients`. */
  readonly index: number
  readonly clients: number
  readonly operations: number
  readonly duration: Micros
  readonly recovery: Micros
  readonly timeout: Micros
}

/** The final operation is retried because the network may drop it. */
export const FINAL_ATTEMPTS = 8

/** Thrown to end an operation that did not succeed. */
class OperationFailure {
  /** The error response, or `null` after a timeout. */
  readonly error: Body | null

  constructor(error: Body | null) {
    this.error = error
  }
}

type Ctx = ProgramContext<Body, ClientOptions>

/** Sends operations to one node, one at a time, and a final one after the recovery period. */
export const client = defineProgram<Record<never, never>, Body, ClientOptions>('maelstrom-client', {
  client: true,
  initial: () => ({}),
  operations({ workload, index, clients, operations, duration }, random) {
    let valueCount = 0
    const nextUniqueValue = () => 1 + index + clients * valueCount++
    // Each operation has an absolute time, so that it does not move when the shrinker removes
    // others.
    const times = Array.from({ length: operations }, () => random.int(0, duration)).sort(
      (a, b) => a - b,
    )
    return times.map((at) => ({ at, ...workloads[workload].next(random, nextUniqueValue) }))
  },
  *run(_, ctx) {
    const { server, duration, recovery, timeout } = ctx.options
    if (!ctx.nodes.includes(server)) return
    const session = createSession(ctx)
    for (const { at, ...input } of ctx.operations as (Input & { at: Micros })[]) {
      if (ctx.now > duration) break
      if (at > ctx.now) yield* ctx.sleep(at - ctx.now)
      yield* runOperation(input, session, ctx)
    }
    for (let tries = 0; tries < FINAL_ATTEMPTS; tries++) {
      yield* ctx.sleep(Math.max(0, duration + recovery + tries * timeout - ctx.now))
      if (yield* runFinalOperation(session, ctx)) return
    }
  },
})

/**
 * Repeats the workload's final operation until the client has read its own messages or stops
 * advancing, because a poll may return only part of a log. Returns true if nothing is left to read.
 */
function* runFinalOperation(session: Session, ctx: Ctx): Wait<boolean> {
  const { last: finalOperation, countUnread } = workloads[ctx.options.workload]
  for (;;) {
    const before = sumOffsets(session)
    if (!(yield* runOperation({ ...finalOperation, atLast: ctx.options.server }, session, ctx)))
      return false
    const unread = countUnread?.(session) ?? 0
    if (unread === 0 || sumOffsets(session) <= before) return unread === 0
  }
}

function sumOffsets({ offsets }: Session): number {
  return sum(Object.values(offsets))
}

/** Runs an operation and records it in the history. Returns true if it succeeded. */
function* runOperation(input: Input, session: Session, ctx: Ctx): Wait<boolean> {
  const { perform, mapError } = workloads[ctx.options.workload]
  const operation = ctx.invoke(input)
  try {
    ctx.complete(operation, yield* perform(input, session))
    return true
  } catch (failure) {
    if (!(failure instanceof OperationFailure)) throw failure
    const { error } = failure
    const output = mapError?.(input, error?.code)
    if (output !== undefined) ctx.complete(operation, output)
    else if (error !== null && isDefinite(error)) ctx.fail(operation)
    return output !== undefined
  }
}

function createSession(ctx: Ctx): Session {
  const { server, timeout } = ctx.options
  let lastMessageId = 0
  return {
    offsets: {},
    acknowledged: {},
    *request(request, expected) {
      const deadline = ctx.now + timeout
      ctx.send(server, { ...request, msg_id: ++lastMessageId })
      let response: Body | undefined
      do response = (yield* ctx.receive(Math.max(0, deadline - ctx.now)))?.message
      while (response?.in_reply_to !== undefined && response.in_reply_to !== lastMessageId)
      if (
        response === undefined ||
        (response.type === 'error' && response.in_reply_to === lastMessageId)
      )
        throw new OperationFailure(response ?? null)
      const [field = '', description, isValid = () => true] = expected ?? []
      if (
        response.type === `${request.type}_ok` &&
        response.in_reply_to === lastMessageId &&
        isValid(response[field])
      )
        return response[field]
      throw new UsageError(
        `Expected ${server} to answer ${request.type} by ${request.type}_ok with in_reply_to${expected ? `, and ${description} in '${field}'` : ''}, got ${shortJson(response)}.`,
      )
    },
  }
}
