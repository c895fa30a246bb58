// The kinds of value that pass between a service and a fake. Each holds a count that starts at 0.

export interface ValueKind<Value = never> {
  readonly name: string
  /** An `entity` is shared until a run has shown that the service passes and changes it. */
  readonly passing: 'copied' | 'entity' | 'shared'
  create(): unknown
  increment(value: Value): unknown
  read(value: Value): number
}

function defineKind<Value>(
  name: string,
  passing: ValueKind['passing'],
  create: () => Value,
  increment: (value: Value) => unknown,
  read: (value: Value) => number,
): ValueKind {
  return { name, passing, create, increment, read }
}

export class Counter {
  count = 0
  increment(): void {
    this.count++
  }
}

export class AsyncCounter extends Counter {
  async render(): Promise<string> {
    return `${this.count}`
  }
}

export class ArrowCounter {
  count = 0
  increment = () => this.count++
}

export class PrivateCounter {
  #count = 0
  get count(): number {
    return this.#count
  }
  increment(): void {
    this.#count++
  }
}

class PrivateList {
  readonly #state = { items: new Set<number>() }
  get count(): number {
    return this.#state.items.size
  }
  increment(): void {
    this.#state.items.add(this.count)
  }
}

const counts = new WeakMap<object, number>()
const __privateGet = (instance: object, field: typeof counts) => field.get(instance) ?? 0

/** Has a private field as esbuild compiles it. */
class CompiledCounter {
  get count(): number {
    return __privateGet(this, counts)
  }
  increment(): void {
    counts.set(this, this.count + 1)
  }
}

class List {
  readonly items: number[] = []
  get count(): number {
    return this.items.length
  }
  increment(): void {
    this.items.push(1)
  }
}

const defineClass = (
  name: string,
  passing: ValueKind['passing'],
  create: () => Readonly<Counter>,
) =>
  defineKind(
    name,
    passing,
    create,
    (value) => value.increment(),
    (value) => value.count,
  )

export const valueKinds: readonly ValueKind[] = [
  defineKind(
    'a record',
    'copied',
    () => ({ a: { count: 0 } }),
    ({ a }) => a.count++,
    ({ a }) => a.count,
  ),
  defineKind(
    'an array',
    'copied',
    (): number[] => [],
    (list) => list.push(1),
    (list) => list.length,
  ),
  defineKind(
    'a Map',
    'copied',
    () => new Map([['a', 1]]),
    (map) => map.delete('a'),
    (map) => 1 - map.size,
  ),
  defineKind(
    'a Set',
    'copied',
    () => new Set(),
    (set) => set.add({}),
    (set) => set.size,
  ),
  defineKind(
    'a Date',
    'copied',
    () => new Date(0),
    (date) => date.setTime(1),
    (date) => date.getTime(),
  ),
  defineKind(
    'a Buffer',
    'copied',
    () => Buffer.alloc(1),
    (bytes) => bytes.fill(1),
    (bytes) => bytes[0]!,
  ),
  defineClass('an instance', 'copied', () => new Counter()),
  defineClass('an instance with an async method', 'entity', () => new AsyncCounter()),
  defineClass('an instance with an arrow function', 'shared', () => new ArrowCounter()),
  defineClass('an instance with a private field', 'shared', () => new PrivateCounter()),
  defineClass('an instance with nested private data', 'shared', () => new PrivateList()),
  defineClass('an instance with a compiled private field', 'shared', () => new CompiledCounter()),
  defineClass('a frozen instance with a list', 'shared', () => Object.freeze(new List())),
]
