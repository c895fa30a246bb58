// `AsyncLocalStorage` and `AsyncResource`. The emulated event loop keeps their current values in
// `jobs.context`, and restores them for each callback.

import type { AsyncContext } from '../../shared/sockets/socket-host.ts'
import { jobs } from '../loop/jobs.ts'
import type { AnyFunction } from './callbacks.ts'

function runInContext(
  context: AsyncContext,
  body: AnyFunction,
  receiver: unknown,
  args: unknown[],
): unknown {
  const outer = jobs.context
  jobs.context = context
  try {
    return Reflect.apply(body, receiver, args)
  } finally {
    jobs.context = outer
  }
}

export class AsyncResource {
  readonly #context = jobs.context

  static bind(body: AnyFunction): AnyFunction {
    return new AsyncResource().bind(body)
  }

  runInAsyncScope(body: AnyFunction, receiver?: unknown, ...args: unknown[]): unknown {
    return runInContext(this.#context, body, receiver, args)
  }

  bind(body: AnyFunction, receiver?: unknown): AnyFunction {
    const context = this.#context
    return function bound(this: unknown, ...args: unknown[]) {
      return runInContext(context, body, receiver ?? this, args)
    }
  }

  emitDestroy(): this {
    return this
  }
}

export class AsyncLocalStorage {
  static bind = AsyncResource.bind
  readonly #defaultValue: unknown
  readonly #name: string

  constructor({ defaultValue, name = '' }: { defaultValue?: unknown; name?: string } = {}) {
    this.#defaultValue = defaultValue
    this.#name = String(name)
  }

  get name(): string {
    return this.#name
  }

  static snapshot(): AnyFunction {
    return AsyncResource.bind((body: AnyFunction, ...args: never[]) => body(...args))
  }

  getStore(): unknown {
    return jobs.context?.has(this) ? jobs.context.get(this) : this.#defaultValue
  }

  run(store: unknown, body: AnyFunction, ...args: unknown[]): unknown {
    return runInContext(new Map(jobs.context).set(this, store), body, undefined, args)
  }

  exit(body: AnyFunction, ...args: unknown[]): unknown {
    return this.run(undefined, body, ...args)
  }

  enterWith(store: unknown): void {
    jobs.context = new Map(jobs.context).set(this, store)
  }

  withScope(store: unknown): object {
    const previous = this.getStore()
    let isActive = true
    const dispose = () => {
      if (isActive) this.enterWith(previous)
      isActive = false
    }
    this.enterWith(store)
    return { dispose, [Symbol.dispose]: dispose }
  }

  disable(): void {
    const context = new Map(jobs.context)
    context.delete(this)
    jobs.context = context
  }
}
