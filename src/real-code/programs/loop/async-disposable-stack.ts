import { type Coroutine, spawn } from './coroutines.ts'
import type { EmulatedPromise } from './promise.ts'

type Disposer = () => unknown

/** `AsyncDisposableStack` on the emulated promises. The native one awaits on V8's own queue. */
export class AsyncDisposableStack {
  /** In the order of their registration; `null` once disposed or moved. */
  #disposers: Disposer[] | null = []

  static {
    const { prototype } = AsyncDisposableStack
    Object.defineProperties(prototype, {
      [Symbol.asyncDispose]: Object.getOwnPropertyDescriptor(prototype, 'disposeAsync')!,
      [Symbol.toStringTag]: { value: 'AsyncDisposableStack', configurable: true },
    })
  }

  get disposed(): boolean {
    return this.#disposers === null
  }

  use(resource: Partial<AsyncDisposable & Disposable> | null | undefined): unknown {
    this.#requirePending()
    if (resource === null || resource === undefined) return resource
    const disposeAsync = resource[Symbol.asyncDispose]
    const dispose = requireDisposer(disposeAsync ?? resource[Symbol.dispose])
    this.defer(() => {
      const result = dispose.call(resource)
      // The result of a synchronous disposer is not awaited.
      return disposeAsync ? result : undefined
    })
    return resource
  }

  adopt(value: unknown, dispose: unknown): unknown {
    this.#requirePending().push(requireDisposer(dispose).bind(undefined, value))
    return value
  }

  defer(dispose: unknown): void {
    this.#requirePending().push(requireDisposer(dispose))
  }

  move(): AsyncDisposableStack {
    const stack = new AsyncDisposableStack()
    stack.#disposers = this.#requirePending()
    this.#disposers = null
    return stack
  }

  disposeAsync(): EmulatedPromise {
    const disposers = this.#disposers ?? []
    this.#disposers = null
    return spawn(function* (): Coroutine<void> {
      const errors: unknown[] = []
      for (const dispose of disposers.reverse())
        try {
          yield dispose()
        } catch (error) {
          errors.push(error)
        }
      if (errors.length === 0) return
      throw errors.reduce(
        (earlier, error) =>
          new SuppressedError(error, earlier, 'An error was suppressed during disposal'),
      )
    })
  }

  #requirePending(): Disposer[] {
    if (this.#disposers === null) throw new ReferenceError('The stack is already disposed')
    return this.#disposers
  }
}

function requireDisposer(dispose: unknown): (value?: unknown) => unknown {
  if (typeof dispose !== 'function') throw new TypeError('The disposer is not a function')
  return dispose as Disposer
}
