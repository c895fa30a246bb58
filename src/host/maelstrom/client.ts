import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import type { ProgramContext, Wait } from '../../node/context.ts'
import { defineProgram } from '../../node/define-node.ts'
import { shortJson } from '../../trace/short-json.ts'
import type { Input } from './properties.ts'
import { type Body, isDefinite } from './protocol.ts'
import { type MaelstromWorkload, type Session, workloads } from './workloads.ts'

interface ClientOptions {
  readonly workload: MaelstromWorkload
  readonly server: string
  /** The how many-th it is, from 0, of how many. */
  readonly index: number
  readonly clients: number
  readonly operations: number
  readonly duration: Micros
  readonly recovery: Micros
  readonly timeout: Micros
}

/** How often the last question is asked, as the network may lose it. */
export const lastTries = 8

/** Ends an operation that has not succeeded. */
class Unsuccessful {
  /** `null` when no answer came in time. */
  readonly error: Body | null

  constructor(error: Body | null) {
    this.error = error
  }
}

type Ctx = ProgramContext<Body, ClientOptions>

/** Asks one node for one thing at a time, and once more when all has settled. */
export const client = defineProgram<Record<never, never>, Body, ClientOptions>('maelstrom-client', {
  client: true,
  initial: () => ({}),
  operations({ workload, index, clients, operations, duration }, random) {
    let drawn = 0
    const fresh = () => 1 + index + clients * drawn++
    // Each has its time, so that it stays where it is when shrinking takes others away.
    const times = Array.from({ length: operations }, () => random.int(0, duration)).sort((a, b) => a - b)
    return times.map((at) => ({ at, ...workloads[workload].next(random, fresh) }))
  },
  *run(_, ctx) {
    const { server, duration, recovery, timeout } = ctx.options
    if (!ctx.nodes.includes(server)) return
    const session = sessionOf(ctx)
    for (const { at, ...input } of ctx.operations as (Input & { at: Micros })[]) {
      if (ctx.now > duration) break
      if (at > ctx.now) yield* ctx.sleep(at - ctx.now)
      yield* operate(input, session, ctx)
    }
    for (let tries = 0; tries < lastTries; tries++) {
      yield* ctx.sleep(Math.max(0, duration + recovery + tries * timeout - ctx.now))
      if (yield* finish(session, ctx)) return
    }
  },
})

/**
 * Runs the workload's final operation, and repeats it until the client has read its own messages or
 * stops advancing: a poll may return part of one log only. Returns whether nothing is left to do.
 */
function* finish(session: Session, ctx: Ctx): Wait<boolean> {
  const { last, countUnread } = workloads[ctx.options.workload]
  for (;;) {
    const before = sumOffsets(session)
    if (!(yield* operate({ ...last, atLast: ctx.options.server }, session, ctx))) return false
    const unread = countUnread?.(session) ?? 0
    if (unread === 0 || sumOffsets(session) <= before) return unread === 0
  }
}

function sumOffsets({ offsets }: Session): number {
  return Object.values(offsets).reduce((sum, offset) => sum + offset, 0)
}

/** Whether it has succeeded. */
function* operate(input: Input, session: Session, ctx: Ctx): Wait<boolean> {
  const { perform, outputOf } = workloads[ctx.options.workload]
  const operation = ctx.invoke(input)
  try {
    ctx.complete(operation, yield* perform(input, session))
    return true
  } catch (ending) {
    if (!(ending instanceof Unsuccessful)) throw ending
    const { error } = ending
    const output = outputOf?.(input, error?.code)
    if (output !== undefined) ctx.complete(operation, output)
    else if (error !== null && isDefinite(error)) ctx.fail(operation)
    return output !== undefined
  }
}

function sessionOf(ctx: Ctx): Session {
  const { server, timeout } = ctx.options
  let sent = 0
  return {
    offsets: {},
    acknowledged: {},
    *ask(request, expected) {
      const deadline = ctx.now + timeout
      ctx.send(server, { ...request, msg_id: ++sent })
      let answer: Body | undefined
      do answer = (yield* ctx.receive(Math.max(0, deadline - ctx.now)))?.message
      while (answer?.in_reply_to !== undefined && answer.in_reply_to !== sent)
      if (answer === undefined || (answer.type === 'error' && answer.in_reply_to === sent))
        throw new Unsuccessful(answer ?? null)
      const [field = '', words, fits = () => true] = expected ?? []
      if (answer.type === `${request.type}_ok` && answer.in_reply_to === sent && fits(answer[field]))
        return answer[field]
      throw new UsageError(
        `Expected ${server} to answer ${request.type} by ${request.type}_ok with in_reply_to${expected ? `, and ${words} in '${field}'` : ''}, got ${shortJson(answer)}.`,
      )
    },
  }
}
