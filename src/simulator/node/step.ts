/**
 * One step of a node: dispatching an input to its handler, and creating its initial and recovered
 * states. The simulator, the model checker and nested protocols all use these functions, and differ
 * only in the context that carries out the handler's effects. The contexts validate their arguments
 * with `argument-checks.ts`.
 *
 * The event loop inlines the delivery of ordinary messages. test/simulator/node/step.test.ts checks that it
 * matches `step`.
 */

import { formatValue } from '../data/format.ts'
import { classify, isObject } from '../data/kind.ts'
import { findUnsupported } from '../data/validate.ts'
import { emitDiagnostic } from '../kernel/diagnostics.ts'
import { ProcessFailure, UsageError } from '../kernel/errors.ts'
import type { AnyMessage, Context, NodeId, ProgramContext, Synced } from './context.ts'
import type { NodeDefinition, NodeSpec } from './definition.ts'
import { ignore } from './ignore.ts'
import { recordHandlerRun } from './own-handlers.ts'

type State = Record<string, unknown>

/** An event that a node handles. `corrupted` is a damaged message, `synced` a completed fsync. */
export type NodeInput = Readonly<
  | { type: 'boot' }
  | { type: 'message'; name: string; message: AnyMessage }
  | { type: 'corrupted' }
  | { type: 'timeout'; name: string; key: string }
  | { type: 'synced'; completion: string; synced: Synced }
>

/**
 * Runs the handler for an input, which mutates `state`. An input without a handler is ignored,
 * unless it is a timer or fsync that the node requested. An exception crashes the node and violates
 * the built-in property `no-crash`.
 *
 * @throws UsageError if a timer or an fsync has no handler; see also {@link checkResult}.
 */
export function step(
  definition: NodeDefinition,
  state: object,
  input: NodeInput,
  context: Context,
): void {
  // Only generator nodes use the `ProgramContext` methods, and they have no handlers.
  const ctx = context as Context & ProgramContext
  let result: unknown
  switch (input.type) {
    case 'message':
      // The event loop's fast path omits this, but never takes a node's first message of a type.
      recordHandlerRun(definition.ownHandlers?.on, input.name)
      result = definition.on.get(input.name)?.(state, input.message, ctx)
      break
    case 'timeout':
      recordHandlerRun(definition.ownHandlers?.timeout, input.name)
      result = (
        definition.timeout.get(input.name) ?? throwMissingTimeoutHandler(definition, input.name)
      )(state, ctx, input.key)
      break
    case 'boot':
      result = definition.boot?.(state, ctx)
      break
    case 'corrupted':
      result = definition.corrupted?.(state, ctx)
      break
    case 'synced': {
      recordHandlerRun(definition.ownHandlers?.disk, input.completion)
      const handler =
        definition.disk.get(input.completion) ??
        throwMissingFsyncHandler(definition, input.completion)
      result = handler(state, input.synced, ctx)
      break
    }
    default:
      input satisfies never
  }
  if (result !== undefined) checkResult(definition, state, result)
}

/**
 * Checks what a handler returned. The value is ignored, which is harmless for an arrow function
 * such as `(state) => state.queue.shift()`.
 *
 * @throws UsageError for a promise, a generator or a new state, where ignoring
 *   it would lose the handler's work.
 */
export function checkResult(definition: NodeDefinition, state: object, result: unknown): void {
  const { kind } = definition
  if (typeof result === 'function' && !isStored(state, result))
    emitDiagnostic({
      code: 'ignored-input',
      subject: `${kind}/result`,
      message: `a handler of the node '${kind}' returned a function, which never runs. If the handler is curried, drop the second arrow.`,
    })
  if (isGenerator(result) && !isStored(state, result))
    throw new UsageError(
      `Expected the handlers of the node '${kind}' to be ordinary functions, but one returned a generator, which never runs; drop the *, or use defineProgram.`,
    )
  if (!isObject(result) || result === state) return
  if (isThenable(result)) {
    // The error below reports the mistake; a rejection would end the process before it is printed.
    ;(result as { catch?(handler: () => void): unknown }).catch?.(ignore)
    throw new UsageError(
      `Expected the handlers of the node '${kind}' to be synchronous, but one returned a promise; drop async and await, and use ctx.after, or defineProgram, whose run waits with yield*.`,
    )
  }
  checkReturnedFields(kind, state as State, result as State)
}

/** A returned record with only fields of the state, which may be an update or a removed item. */
interface PartialResult {
  readonly kind: string
  readonly result: object
  /** The same for results of one kind of node that have the same fields. */
  readonly path: string
}

let onPartialResult: ((partial: PartialResult) => void) | null = null

/** Reports the results during `run` that `checkResult` cannot decide; see `result-guard.ts`. */
export function watchPartialResults<T>(
  listener: (partial: PartialResult) => void,
  run: () => T,
): T {
  const outer = onPartialResult
  onPartialResult = listener
  try {
    return run()
  } finally {
    onPartialResult = outer
  }
}

export function createNewStateError(kind: string, result: object): UsageError {
  return new UsageError(
    `Expected the handlers of the node '${kind}' to mutate their state, but one returned a new state, which is ignored: ${formatValue(result)}; assign to its fields instead, as in state.count += 1.`,
  )
}

function isGenerator(value: unknown): boolean {
  return isObject(value) && typeof (value as Generator).throw === 'function'
}

/** An arrow function that assigns to the state returns the assigned value. */
function isStored(state: object, value: unknown): boolean {
  return Boolean(findUnsupported(state, (part) => (part === value ? '' : null)))
}

export function isThenable(value: unknown): boolean {
  return isObject(value) && typeof (value as { readonly then?: unknown }).then === 'function'
}

/** @throws UsageError if a handler's result is an updated copy of the state, or of some fields. */
function checkReturnedFields(kind: string, state: State, result: State): void {
  if (classify(result) !== 'record') return
  // Probably a message that the handler sent or received; these often share fields with the state.
  if (typeof result.type === 'string' && !('type' in state)) return
  const fields = Object.keys(state)
  const returned = Object.keys(result)
  const isWhole = fields.length > 0 && fields.every((field) => field in result)
  if (!isWhole && !returned.every((field) => field in state)) return
  if (returned.every((field) => Object.is(result[field], state[field]))) return
  const mayHaveHeldIt = fields.some(
    (field) => state[field] === undefined || typeof state[field] === 'object',
  )
  if (!isWhole && mayHaveHeldIt)
    onPartialResult?.({ kind, result, path: `result ${kind} ${returned.join()}` })
  else if (!isStored(state, result)) throw createNewStateError(kind, result)
}

/**
 * Creates the state of a node that has never run.
 * @throws UsageError if `initial` throws or does not return an object.
 */
export function createState({ definition, options, kind }: NodeSpec, self: NodeId): State {
  let state: unknown
  try {
    state = definition.initial(options, self)
  } catch (error) {
    if (error instanceof UsageError) throw error
    throw new UsageError(
      `Expected initial of the node '${kind}' to return the state of ${self}, but it threw ${String(error)}; are its options right (${formatValue(options)})?`,
      { cause: error },
    )
  }
  if (!isObject(state))
    throw new UsageError(
      `Expected initial of the node '${kind}' to return its state, an object such as { … }, got ${String(state)}.`,
    )
  return state as State
}

/** The state after a crash: the initial state, with the persistent fields that survived. */
export function recoverState(spec: NodeSpec, self: NodeId, persisted: State): State {
  const { definition, options } = spec
  const state = createState(spec, self)
  for (const field of definition.persistent(options))
    if (field in persisted && !Reflect.set(state, field, persisted[field]))
      throw new UsageError(
        `Expected the persistent field '${field}' of ${self} to be writable, but it is a getter or frozen; for a getter, list the fields that it reads instead.`,
      )
  // `holding.revive` resets the volatile fields of nested protocols to their initial values.
  definition.holding?.revive(state, options, self)
  return state
}

/** Builds the `no-crash` violation for a handler that threw. */
export function describeCrash(
  self: NodeId,
  kind: string,
  error: unknown,
): { message: string; stack?: string; quotedOutput?: string } {
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
  const stack = error instanceof Error ? error.stack : undefined
  return {
    message: `a handler of ${self} (${kind}) threw ${text}`,
    ...(stack !== undefined && { stack }),
    ...(error instanceof ProcessFailure && { quotedOutput: error.quotedOutput }),
  }
}

// Separate functions, to keep `step` small enough for V8 to inline.
function throwMissingTimeoutHandler({ kind, timeout }: NodeDefinition, name: string): never {
  throw new UsageError(
    `Expected the node '${kind}' to have a handler timeout.${name}, as ctx.after('${name}') was called; it has ${[...timeout.keys()].join(', ') || 'none'}.`,
  )
}

function throwMissingFsyncHandler({ kind }: NodeDefinition, completion: string): never {
  throw new UsageError(
    `Expected the node '${kind}' to have a handler disk.${completion}, as ctx.disk.fsync(…, '${completion}') was called.`,
  )
}
