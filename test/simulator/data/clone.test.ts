import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { cloneGraph } from '../../../src/simulator/data/clone.ts'
import { Random } from '../../../src/simulator/kernel/random.ts'

class Node {
  readonly name: string
  readonly words = new Int32Array([1, 2])
  next: Node | null = null
  readonly seen = new Map<Node, number[]>()

  constructor(name: string) {
    this.name = name
  }
}

describe('cloneGraph', () => {
  it('returns an equal value and leaves the original unchanged', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (value) => {
        const root = { value }
        const { copy } = cloneGraph(root)
        expect(copy).toStrictEqual(root)
        expect(JSON.stringify(copy)).toBe(JSON.stringify(root))
        if (typeof value === 'object' && value !== null) expect(copy.value).not.toBe(value)
      }),
    )
  })

  it('preserves classes, cycles and shared references', () => {
    const first = new Node('first')
    const second = new Node('second')
    first.next = second
    second.next = first
    first.seen.set(second, [1])
    const { copy, objects } = cloneGraph(first)
    expect(copy).toBeInstanceOf(Node)
    expect(copy).not.toBe(first)
    expect(copy.next!.next).toBe(copy)
    expect([...copy.seen.keys()]).toEqual([copy.next])
    expect(objects).toBe(7)
    copy.words[0] = 7
    copy.seen.get(copy.next!)!.push(2)
    expect([...first.words]).toEqual([1, 2])
    expect(first.seen.get(second)).toEqual([1])
  })

  it('copies a random stream so that it yields the same draws', () => {
    const random = new Random('seed')
    random.word()
    const { copy } = cloneGraph(random)
    const next = [random.word(), random.word(), random.word()]
    expect([copy.word(), copy.word(), copy.word()]).toEqual(next)
  })

  it('shares functions and frozen objects, and applies replacements', () => {
    const shared = { a: 1 }
    const frozen = Object.freeze({ b: 2 })
    const gone = { c: 3 }
    const run = () => 1
    const { copy } = cloneGraph(
      { shared, frozen, gone: gone as object | null, run },
      new Map<object, unknown>([
        [shared, shared],
        [gone, null],
      ]),
    )
    expect(copy).toEqual({ shared, frozen, gone: null, run })
    expect(copy.shared).toBe(shared)
    expect(copy.frozen).toBe(frozen)
  })

  it('shares unchanged data with an earlier copy', () => {
    const root = {
      log: [{ term: 1 }, { term: 2 }],
      votes: { a: true, b: false },
      random: new Random('x'),
    }
    const { copy: before } = cloneGraph(root)
    root.log.push({ term: 3 })
    const { copy: after } = cloneGraph(root, undefined, before)
    expect(after).toStrictEqual(root)
    expect(after.votes).toBe(before.votes)
    expect(after.log[1]).toBe(before.log[1])
    expect(after.log).not.toBe(before.log)
    expect(after.random).not.toBe(before.random)
    expect(before.log).toHaveLength(2)
  })

  it('does not share a record whose key order has changed', () => {
    const root: { votes: Record<string, boolean> } = { votes: { a: true, b: true } }
    const { copy: before } = cloneGraph(root)
    root.votes = { b: true, a: true }
    const { copy: after } = cloneGraph(root, undefined, before)
    expect(Object.keys(after.votes)).toEqual(['b', 'a'])
  })

  it('equals the original after any change since an earlier copy', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.jsonValue(), (earlier, later) => {
        const root = { value: earlier as unknown }
        const { copy: before } = cloneGraph(root)
        root.value = later
        const { copy: after } = cloneGraph(root, undefined, before)
        expect(JSON.stringify(after)).toBe(JSON.stringify(root))
        expect(before.value).toStrictEqual(earlier)
      }),
    )
  })
})
