import { runInNewContext } from 'node:vm'
import { describe, expect, it } from 'vitest'
import { equal } from '../../../src/simulator/data/equal.ts'

class Yes {}
class No {}
class Secret {
  readonly #value: number
  constructor(value: number) {
    this.#value = value
  }
  get value() {
    return this.#value
  }
}

/** The same, as TypeScript compiles it for a target before ES2022. */
const CompiledSecret = runInNewContext(
  `const values = new WeakMap(), __classPrivateFieldSet = (self, map, value) => map.set(self, value);
  (class { constructor(value) { __classPrivateFieldSet(this, values, value) } })`,
)

function ring(...labels: string[]) {
  const nodes = labels.map((label): Record<string, unknown> => ({ label }))
  for (const [index, node] of nodes.entries()) {
    node.next = nodes[(index + 1) % nodes.length]
    node.previous = nodes.at(index - 1)
    node.all = new Set(nodes)
  }
  return nodes[0]
}

describe('equal', () => {
  it.each<[string, unknown, unknown]>([
    ['records in another key order', { x: 1, y: 2 }, { y: 2, x: 1 }],
    ['an undefined field and an absent one', { x: undefined }, {}],
    ['NaN and NaN', [Number.NaN], [Number.NaN]],
    ['0 and -0', [0], [-0]],
    ['sets in another order', new Set([1, { a: 1 }, { a: 2 }]), new Set([{ a: 2 }, { a: 1 }, 1])],
    [
      'maps in another order',
      new Map().set('a', [1]).set([2], 2n),
      new Map().set([2], 2n).set('a', [1]),
    ],
    ['a Buffer and its bytes', Buffer.from([1, 2]), Uint8Array.of(1, 2)],
    ['dates of one time', new Date(5), new Date(5)],
    ['errors with one message', new Error('a'), new Error('a')],
    ['values of two realms', runInNewContext('({ a: [new Set([1])] })'), { a: [new Set([1])] }],
    ['cycles with the same contents', ring('a', 'b', 'c'), ring('a', 'b', 'c')],
  ])('holds for %s', (_, a, b) => {
    expect([equal(a, b), equal(b, a)]).toEqual([true, true])
  })

  it.each<[string, unknown, unknown]>([
    ['the infinities', { bound: Infinity }, { bound: -Infinity }],
    ['NaN and null', [Number.NaN], [null]],
    ['undefined and null', [undefined], [null]],
    ['a bigint and a number', [1n], [1]],
    ['sets', new Set([1]), new Set([2])],
    ['sets with repeated contents', new Set([[1], [1], [2]]), new Set([[1], [2], [2]])],
    ['maps', new Map([['a', undefined]]), new Map([['b', undefined]])],
    ['a map and a record', new Map(), {}],
    ['typed arrays of two types', Uint8Array.of(1), Int8Array.of(1)],
    ['dates', new Date(5), new Date(6)],
    ['instances of two classes', new Yes(), new No()],
    ['instances with private fields', new Secret(1), new Secret(2)],
    ['instances with compiled private fields', new CompiledSecret(1), new CompiledSecret(2)],
    ['an own __proto__ and the inherited one', JSON.parse('{"__proto__":{}}'), { other: {} }],
    ['cycles', ring('a', 'b', 'c'), ring('a', 'b', 'd')],
  ])('distinguishes %s', (_, a, b) => {
    expect([equal(a, b), equal(b, a)]).toEqual([false, false])
  })
})
