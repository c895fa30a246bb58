type Method = (...args: unknown[]) => unknown

const originals = new WeakMap<object, object>()

/** Returns the built-in behind a replacement, and any other function unchanged. */
export function getUnpatched(current: object): object {
  return originals.get(current) ?? current
}

/** Replacements of built-ins. Code may keep a reference to one, so `restore` also deactivates them. */
export class Patches {
  private readonly restorers: (() => void)[] = []
  private isActive = true

  /** Calls `replacement` instead of a method or getter. It gets a function that calls the original. */
  replace<Self>(
    owner: object,
    name: string,
    replacement: (self: Self, args: unknown[], callOriginal: Method) => unknown,
  ): void {
    this.wrap(owner, name, {
      apply: (original, self, args) =>
        this.isActive
          ? replacement(self, args, (...given) => Reflect.apply(original, self, given))
          : Reflect.apply(original, self, args),
    })
  }

  /** Changes the arguments of a method or a class. */
  replaceArguments(owner: object, name: string, change: (args: unknown[]) => unknown[]): void {
    this.wrap(owner, name, {
      apply: (original, self, args) =>
        Reflect.apply(original, self, this.isActive ? change(args) : args),
      construct: (original, args, target) =>
        Reflect.construct(original, this.isActive ? change(args) : args, target),
    })
  }

  onRestore(restore: () => void): void {
    this.restorers.push(restore)
  }

  restore(): void {
    this.isActive = false
    for (const restore of this.restorers.splice(0).reverse()) restore()
  }

  private wrap(owner: object, name: string, handler: ProxyHandler<Method>): void {
    const descriptor = Object.getOwnPropertyDescriptor(owner, name)
    const original: unknown = descriptor?.get ?? descriptor?.value
    if (typeof original !== 'function') return
    const wrapper = new Proxy(original as Method, handler)
    originals.set(wrapper, getUnpatched(original))
    this.define(owner, name, descriptor!.get ? 'get' : 'value', wrapper)
    // Cloning libraries compare the constructor of a value with the global class.
    if (original.prototype?.constructor === original)
      this.define(original.prototype, 'constructor', 'value', wrapper)
  }

  private define(owner: object, name: string, field: 'get' | 'value', value: unknown): void {
    const before = Object.getOwnPropertyDescriptor(owner, name)!
    // The global object of a `vm` context resets the attributes that a descriptor leaves out.
    Object.defineProperty(owner, name, { ...before, [field]: value })
    // A test may have frozen its owner meanwhile.
    this.onRestore(() => Reflect.defineProperty(owner, name, before))
  }
}
