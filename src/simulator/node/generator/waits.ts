/**
 * The blocking operations of a generator node's `ctx`, shared by the simulator and the model
 * checker. Each yields a `Suspension`, which `GeneratorRun` carries out. `waitId` identifies the
 * operation to `UnstartedWaits`, which detects a forgotten `yield*`. The suspensions `answer` and
 * `answers` wait for one reply and for several.
 */
import { UsageError } from '../../kernel/errors.ts'
import type { Micros } from '../../kernel/time.ts'
import * as is from '../../options/checks.ts'
import { isDelay, isTime, throwInvalidDelay } from '../argument-checks.ts'
import { type Arrivals, isArrivals } from '../arrivals.ts'
import type { AnyMessage, Caller, Delay, NodeId, Wait } from '../context.ts'
import { operationIndexes } from './unstarted-waits.ts'

/**
 * The blocking operations, and what they need from a context. A wait created without `yield*` never
 * starts, so its creation and its start are both tracked.
 */
export abstract class WaitContext {
  /** Records that the generator has created a wait, and returns its id. */
  abstract trackWait(operationIndex: number): number
  /** Records that the generator has started a wait with `yield*`. */
  abstract startWait(waitId: number): void
  /** Sends a request and returns its call id, which the reply carries negated. */
  abstract sendRequest(to: NodeId, message: AnyMessage): number

  sleep(delay: Delay | Arrivals): Wait<void> {
    return sleep(this, this.trackWait(operationIndexes.sleep), delay)
  }

  /** The overloads of `ProgramContext.call` give the type of the result. */
  call(to: NodeId, message: AnyMessage, options?: Micros | CallOptions): Wait<never> {
    // An explicit `undefined` is refused as a timeout: it is usually a missing option of the node.
    const given = arguments.length < 3 ? {} : options
    return call(this, this.trackWait(operationIndexes.call), to, message, given) as Wait<never>
  }

  gather(
    to: readonly NodeId[],
    message: AnyMessage,
    enough: number,
    timeout: Micros,
  ): Wait<Replies> {
    return gather(this, this.trackWait(operationIndexes.gather), to, message, enough, timeout)
  }

  receive(timeout?: Micros): Wait<Received | null> {
    return receive(this, this.trackWait(operationIndexes.receive), timeout)
  }

  fsync(file: string): Wait<boolean> {
    return fsync(this, this.trackWait(operationIndexes.fsync), file)
  }
}

export interface CallOptions {
  readonly reply?: string
  readonly timeout?: Micros | undefined
}

const checkCallOptions = is.options<CallOptions>({ reply: is.string(), timeout: is.anything })

export type Replies = { from: NodeId; message: AnyMessage }[]

export interface Received {
  from: NodeId
  caller: Caller
  message: AnyMessage
}

function* sleep(ctx: WaitContext, waitId: number, delay: Delay | Arrivals): Wait<void> {
  ctx.startWait(waitId)
  if (!isDelay(delay) && !isArrivals(delay)) throwInvalidDelay('ctx.sleep(delay)', delay)
  yield { type: 'sleep', delay }
}

function* call(
  ctx: WaitContext,
  waitId: number,
  to: NodeId,
  message: AnyMessage,
  options: Micros | CallOptions | undefined,
): Wait<AnyMessage | null> {
  ctx.startWait(waitId)
  const hasOptions = typeof options === 'object' && options !== null
  if (hasOptions) checkCallOptions(options, 'ctx.call()')
  const timeout = hasOptions ? options.timeout : options
  if (!hasOptions || timeout !== undefined)
    validateWait(timeout!, 'the timeout of ctx.call and ctx.gather')
  const id = ctx.sendRequest(to, message)
  const reply = (yield timeout === undefined
    ? { type: 'answer', call: id, timeout: null, request: { to, type: message.type } }
    : { type: 'answer', call: id, timeout }) as AnyMessage | null
  if (hasOptions && reply !== null && reply.type !== (options.reply ?? reply.type))
    throw new Error(
      `Expected the reply '${options.reply}' to '${message.type}' from ${to}, got '${reply.type}'.`,
    )
  return reply
}

function* gather(
  ctx: WaitContext,
  waitId: number,
  to: readonly NodeId[],
  message: AnyMessage,
  enough: number,
  timeout: Micros,
): Wait<Replies> {
  ctx.startWait(waitId)
  validateWait(timeout, 'the timeout of ctx.call and ctx.gather')
  if (!Number.isInteger(enough))
    throw new UsageError(
      `Expected the argument 'enough' of ctx.gather to be a number of replies, got ${enough}.`,
    )
  const calls = new Set<number>()
  for (const node of to) calls.add(ctx.sendRequest(node, message))
  // Never wait for more replies than there are requests.
  enough = Math.min(enough, calls.size)
  if (enough <= 0) return []
  return (yield { type: 'answers', calls, enough, timeout }) as Replies
}

function* receive(ctx: WaitContext, waitId: number, timeout?: Micros): Wait<Received | null> {
  ctx.startWait(waitId)
  if (timeout !== undefined) validateWait(timeout, 'ctx.receive(timeout)')
  return (yield { type: 'receive', timeout: timeout ?? null }) as Received | null
}

function* fsync(ctx: WaitContext, waitId: number, file: string): Wait<boolean> {
  ctx.startWait(waitId)
  return (yield { type: 'fsync', file }) as boolean
}

function validateWait(time: Micros, where: string): void {
  if (!isTime(time))
    throw new UsageError(`Expected ${where} in whole µs, 0 or more (write ms(150)), got ${time}.`)
}
