import { UsageError } from '../../kernel/errors.ts'
import type { Context } from '../context.ts'

/** Deferred tasks of the event that a node is handling. */
type TaskQueue = (() => void)[]

/** A running handler. Handlers are synchronous, so those of nested protocols form a stack. */
interface Frame {
  readonly ctx: Context
  readonly queue: TaskQueue
  readonly outer: Frame | null
  /** The nested protocol directly inside `ctx` that is handling an event. */
  part: { readonly path: string } | null
}

let innermost: Frame | null = null

/**
 * Runs a handler of a node with nested protocols, then drains the calls between the node and those
 * protocols in FIFO order, all within the same event.
 */
export function runWithTaskQueue(ctx: Context, handler: () => unknown): unknown {
  const queue: TaskQueue = []
  const outer = innermost
  innermost = { ctx, queue, outer, part: null }
  try {
    const returned = handler()
    for (const task of queue) task()
    return returned
  } finally {
    innermost = outer
  }
}

/** Forgets the handlers that were running when a loop in one of them was interrupted. */
export function discardTaskQueues(): void {
  innermost = null
}

/** Records which nested protocol the innermost running handler has passed control to. */
export function setRunningPart(part: Frame['part']): void {
  innermost!.part = part
}

/** Returns the path of the nested protocol that is running, such as `ranges/a-m`, or else `''`. */
export function getRunningPart(): string {
  let path = ''
  for (let frame = innermost; frame !== null; frame = frame.outer)
    if (frame.part !== null) path = path === '' ? frame.part.path : `${frame.part.path}/${path}`
  return path
}

/**
 * Returns the task queue of the current event. `part` names the nested protocol in the error.
 * @throws UsageError if the node is not handling one.
 */
export function getTaskQueue(ctx: Context, part: string): TaskQueue {
  for (let frame = innermost; frame !== null; frame = frame.outer)
    if (frame.ctx === ctx) return frame.queue
  throw new UsageError(
    `Expected the part '${part}' to be called in a handler of the node that holds it, with the ctx of that handler, got another.`,
  )
}
