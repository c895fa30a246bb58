// Implements `SimNode`: an async node's messages, calls, saved values and recorded operations. An
// `Incarnation` is a simulated node from one start until its next crash. Its `describer` exists
// only in a replay for a failure report, and `refuse` fails the test with a usage error.

import { clone } from '../../../simulator/data/clone.ts'
import { faultTraits } from '../../../simulator/faults/traits.ts'
import { emitDiagnostic } from '../../../simulator/kernel/diagnostics.ts'
import { UsageError } from '../../../simulator/kernel/errors.ts'
import { formatTime, type Micros, seconds } from '../../../simulator/kernel/time.ts'
import type { AnyMessage, Caller } from '../../../simulator/node/context.ts'
import { getContents } from '../../../simulator/node/envelope.ts'
import { isThenable } from '../../../simulator/node/step.ts'
import * as is from '../../../simulator/options/checks.ts'
import { refuseExtraArgument } from '../../../simulator/options/extra-arguments.ts'
import { formatContents } from '../report/node-describer.ts'
import { runAsOperation } from '../run/async-sources.ts'
import { copyData, toMessage } from '../run/messages.ts'
import type { RunState } from '../run/run-state.ts'
import type { SimNode } from '../sim-interface.ts'
import { type CapturedStack, captureStack, createRejection } from '../stack-frames.ts'
import { findCurrentNode, type Incarnation } from './incarnation.ts'

// `is.limit` also accepts `Infinity`.
const checkTimeout = is.limit(is.time({ default: seconds(1) }))

/** Where each node set its message handler; captured only for explanations. */
const handlerOrigins = new WeakMap<Incarnation, CapturedStack>()

/**
 * Wraps a function of the API so that a usage error fails the test, even if the calling code
 * catches it and retries.
 * @param name Given for a function that must not drop a check or a fault in an extra argument.
 */
export function reportMisuse<Args extends unknown[], Result>(
  node: Incarnation,
  action: (...args: Args) => Result,
  name?: string,
): (...args: Args) => Result {
  return (...args) => {
    try {
      // A listener may also receive any other object.
      if (name)
        refuseExtraArgument(
          name,
          action.length,
          args,
          (extra) => typeof extra === 'function' || Object(extra).type in faultTraits,
        )
      return action(...args)
    } catch (error) {
      throw error instanceof UsageError ? node.run.refuse(error) : error
    }
  }
}

export function createUnfinishedError(
  call: string,
  origin: CapturedStack | null,
  advice = '',
): Error {
  const text = `${call} was still pending when the test body returned. Await it. ${advice}`
  return createRejection('UnfinishedError', text.trimEnd(), origin)
}

/** Returns the node that is using the `sim` of this run, or one of its handles. */
export function getCaller(run: RunState): Incarnation {
  const caller = findCurrentNode()
  if (caller?.run === run && !run.isOver) return caller
  const error = new UsageError('A sim or node handle was used after its run had ended.')
  throw caller?.run.refuse(error) ?? error
}

/** @param isConnected False while the test's nodes are being discovered; messages are dropped. */
export function createSimNode(node: Incarnation, isConnected = true): SimNode {
  const { instance, name, run } = node
  const { environment, ctx } = instance

  function restrictToOwner<Args extends unknown[], Result>(
    method: string,
    action: (...args: Args) => Result,
  ): (...args: Args) => Result {
    return reportMisuse(node, (...args) => {
      const caller = findCurrentNode()
      if (caller?.run.isOver) throw new UsageError(`node.${method} was called after its run.`)
      if (caller === node) return action(...args)
      if (caller === null)
        throw new UsageError(`node.${method} of '${name}' was called outside simulated().`)
      if (caller.name === name)
        throw caller.refuse(
          `called node.${method} of an earlier run or incarnation`,
          "An object has outlived its node. Create it inside the node's function.",
        )
      throw caller.refuse(
        `called node.${method} of '${name}'`,
        'Only code that runs on a node may use it. Write handle.run((value) => …), not handle.value.….',
      )
    })
  }

  function send(to: string, value: unknown, callId: number): void {
    const message = toMessage(value, 'message', run.getMessageNamer(to))
    if (!isConnected) return
    const address = environment.resolveAddress(instance, to)
    environment.send(instance, address, message.type, message, callId)
    node.describer?.addSend(callId > 0 ? 'calls' : 'sends to', to, message)
  }

  function call<Reply>(to: string, value: unknown, timeout?: Micros): Promise<Reply> {
    const limit = checkTimeout(timeout, 'the timeout of node.call')
    const callId = run.allocateCallId(name)
    const origin = run.isDiagnostic ? captureStack() : null
    send(to, value, callId)
    const pending = new Promise<Reply>((resolve, reject) => {
      const expire = () => {
        node.calls.delete(callId)
        node.describer?.markAsAnomaly()
        node.describer?.setEventCause(
          `${name}: call to ${to} times out after ${formatTime(limit)}`,
          null,
        )
        const text = `${to} did not reply to ${name} within ${formatTime(limit)}`
        reject(createRejection('TimeoutError', text, origin))
      }
      const cancel = Number.isFinite(limit) ? node.setTimer('call timeout', limit, expire) : null
      node.calls.set(callId, (reply) => {
        node.describer?.setEventCause(null, origin)
        cancel?.()
        resolve(reply as Reply)
      })
    })
    node.unawaited?.add(pending)
    return pending
  }

  const getSaved = () => instance.state.saved as Record<string, unknown>

  return {
    name,
    send: restrictToOwner('send', (to, value, callback?: unknown) => {
      // Not refused: a library may pass its transport a callback for errors alone.
      if (typeof callback === 'function')
        emitDiagnostic({
          code: 'ignored-input',
          subject: 'send-callback',
          message: 'node.send never calls a callback. For a reply, use node.call.',
        })
      node.unansweredCount++
      node.lastSend = { to, at: instance.environment.now }
      send(to, value, 0)
    }),
    call: restrictToOwner('call', call) as SimNode['call'],
    onMessage: restrictToOwner('onMessage', (handler) => {
      is.callback()(handler, 'the handler of node.onMessage')
      node.firstHandlerEvent ??= node.eventCount
      node.messageHandler = handler as Incarnation['messageHandler']
      node.describer?.state.variables.watch('handler', handler)
      if (node.describer !== undefined) handlerOrigins.set(node, captureStack())
    }),
    save: restrictToOwner('save', (key, value) => {
      is.name()(key, 'the key of node.save')
      instance.state.saved = { ...getSaved(), [key]: copyData(value, 'a saved value') }
      node.describer?.addEffect(`saves ${key}`)
    }),
    load: <Value>(key: string) =>
      Object.hasOwn(getSaved(), key) ? (clone(getSaved()[key]) as Value) : undefined,
    record: restrictToOwner('record', async (input, operation) => {
      // Callers catch the errors of operations, so a misuse must not be a mere rejection.
      const copy = reportMisuse(node, copyData)
      reportMisuse(node, is.callback())(operation, 'the operation of node.record')
      const id = ctx.invoke(copy(input, 'the input of node.record'))
      const output = await runAsOperation(id, operation)
      ctx.complete(id, copy(output, 'the output of node.record'))
      return output
    }),
  }
}

/** Passes a message to the call that awaits it, or else to the node's message handler. */
export function receiveMessage(node: Incarnation, message: AnyMessage): void {
  const { ctx } = node.instance
  // `caller.call` is a request's id, its negation for the reply, or 0 for a one-way message.
  const { caller, from } = ctx
  const value = clone(getContents(message))
  const handler = node.messageHandler
  node.describer?.setEventCause(
    `${node.name} gets ${caller.call < 0 ? 'the reply ' : ''}${formatContents(message)} from ${from}`,
    caller.call < 0 ? null : (handlerOrigins.get(node) ?? null),
  )
  if (caller.call < 0) {
    node.calls.get(-caller.call)?.(value)
    node.calls.delete(-caller.call)
  } else if (handler === null) node.describer?.addEffect('drops it: no onMessage handler is set')
  else {
    if (node.unansweredCount > 0) node.unansweredCount--
    const result = handler(value, from)
    if (caller.call === 0) return
    if (isThenable(result))
      Promise.resolve(result)
        .then((answer) => reply(node, caller, answer))
        .catch((error) => node.onUncaught(error, result as object))
    else reply(node, caller, result)
  }
}

function reply(node: Incarnation, caller: Caller, value: unknown): void {
  const message = reportMisuse(node, toMessage)(
    value,
    'reply',
    node.run.getMessageNamer(caller.node),
  )
  node.instance.ctx.replyTo(caller, message)
  node.describer?.addSend('replies to', caller.node, message)
}
