import { currentProcess } from '../emulated-process.ts'

/**
 * Keeps a process alive while a handle is active and has not been `unref()`ed, like a libuv
 * handle's reference.
 */
export class HandleRef {
  hasRef = true
  private isActive = false
  private readonly owner = currentProcess()

  setActive(isActive: boolean): void {
    if (this.hasRef) this.owner.refCount += Number(isActive) - Number(this.isActive)
    this.isActive = isActive
  }

  setRef(hasRef: boolean): void {
    if (this.isActive) this.owner.refCount += Number(hasRef) - Number(this.hasRef)
    this.hasRef = hasRef
  }
}

/** The key of a handle's reference. A symbol cannot clash with a member of a program's subclass. */
export const handleRef = Symbol('handleRef')

export interface Handle {
  readonly [handleRef]: HandleRef
  ref(): this
  unref(): this
}

type Constructor<Instance> = new (options?: object) => Instance

/** Extends a class with the `ref` and `unref` of Node.js's timers, sockets and watchers. */
export function withHandleRef<Instance extends object>(
  base: Constructor<Instance>,
): Constructor<Instance & Handle> {
  return class extends (base as Constructor<object>) {
    // Private, because programs log and clone objects that contain handles.
    readonly #handleRef = new HandleRef()

    get [handleRef](): HandleRef {
      return this.#handleRef
    }

    ref(): this {
      this.#handleRef.setRef(true)
      return this
    }

    unref(): this {
      this.#handleRef.setRef(false)
      return this
    }
  } as unknown as Constructor<Instance & Handle>
}
