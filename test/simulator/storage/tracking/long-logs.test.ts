import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  at,
  crash,
  defineNode,
  diskFault,
  ms,
  Simulation,
  scenario,
} from '../../../../src/engine.ts'
import {
  restoreSnapshot,
  type Snapshot,
  snapshotFields,
} from '../../../../src/simulator/storage/snapshot.ts'
import { needsWrite } from '../../../../src/simulator/storage/snapshot-comparison.ts'
import { LongLogs } from '../../../../src/simulator/storage/tracking/long-logs.ts'
import { withProxies } from '../../../../src/simulator/storage/tracking/tracked-collection.ts'

type Entry = { readonly term: number } | undefined
type Held = { list: Entry[]; record: Record<string, Entry> }
type State = { held: Held; alias: Entry[] }

const paths = [['held', '*']]

class Node {
  readonly logs = new LongLogs()
  readonly state: State

  constructor() {
    const list = Array.from({ length: 70 }, () => ({ term: 0 }))
    const record = Object.fromEntries(list.map((entry, place) => [`k${place}`, entry]))
    this.state = { held: { list, record }, alias: [] }
  }

  handle(handler: (state: State) => unknown): void {
    this.logs.releaseMoved(this.state)
    withProxies(this.logs.bindings, () => handler(this.state))
  }

  snapshot(earlier: Snapshot | null): Snapshot {
    this.logs.releaseMoved(this.state)
    const collections = this.logs.bindings.map(({ collection }) => collection)
    for (const collection of collections) collection.flush()
    const versions = new Map(collections.map(({ target, version }) => [target, version]))
    return snapshotFields(this.state, ['held'], [], earlier, paths, versions)
  }

  search(): Snapshot {
    this.logs.search(this.state, paths)
    return this.snapshot(null)
  }
}

const writes: Record<string, (state: State, place: number, entry: Entry) => unknown> = {
  push: ({ held }, _, entry) => held.list.push(entry),
  pop: ({ held }) => held.list.pop(),
  shift: ({ held }) => held.list.shift(),
  reverse: ({ held }) => held.list.reverse(),
  set: ({ held }, place, entry) => Object.assign(held.list, { [place]: entry }),
  cut: ({ held }, length) => Object.assign(held.list, { length }),
  hole: ({ held }, place) => delete held.list[place],
  put: ({ held }, place, entry) => Object.assign(held.record, { [`k${place}`]: entry }),
  putByNumber: ({ held }, place, entry) => Object.assign(held.record, { [place]: entry }),
  remove: ({ held }, place) => delete held.record[`k${place}`],
  moveToEnd({ held: { record } }, place) {
    const entry = record[`k${place}`]
    delete record[`k${place}`]
    record[`k${place}`] = entry
  },
  replace: ({ held }) => Object.assign(held, { list: held.list.slice() }),
  replaceHolder: (state) => Object.assign(state, { held: { ...state.held } }),
  alias: (state) => Object.assign(state, { alias: state.held.list }),
  pushToAlias: ({ alias }, _, entry) => alias.push(entry),
}

const event = fc.record({
  handler: fc.array(
    fc.tuple(fc.constantFrom(...Object.keys(writes)), fc.integer({ min: 68, max: 71 }), fc.nat(2)),
    { maxLength: 3 },
  ),
  /** With a slow or lying disk, the durable snapshot is older than the latest. */
  behind: fc.nat(2),
  afterwards: fc.constantFrom('nothing', 'nothing', 'nothing', 'search'),
})

describe('a long log', () => {
  it('counts as written exactly if its JSON has changed, and each snapshot keeps the JSON of its moment', async () => {
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 20, size: 'max' }), (events) => {
        const node = new Node()
        const plain = new Node().state
        const taken = [{ kept: node.search(), text: JSON.stringify({ held: plain.held }) }]
        expect(node.logs.bindings).toHaveLength(2)
        for (const { handler, behind, afterwards } of events) {
          const handle = (state: State) => {
            for (const [name, place, term] of handler)
              writes[name]!(state, place, term < 2 ? { term } : undefined)
          }
          node.handle(handle)
          handle(plain)
          const earlier = taken.at(-1 - behind) ?? taken[0]!
          const now = {
            kept: node.snapshot(earlier.kept),
            text: JSON.stringify({ held: plain.held }),
          }
          expect(needsWrite(now.kept, earlier.kept)).toBe(now.text !== earlier.text)
          taken.push(now)
          if (afterwards === 'search') node.search()
        }
        for (const { kept, text } of taken) expect(JSON.stringify(restoreSnapshot(kept))).toBe(text)
      }),
    )
  })

  it('is never traversed, whether or not it is written', () => {
    const node = new Node()
    const [first] = node.state.held.list
    let reads = 0
    Object.defineProperty(node.state.held.list, 0, { get: () => ++reads && first })
    let kept = node.search()
    reads = 0
    for (let term = 0; term < 100; term++) {
      node.handle(({ held }) => held.list.push({ term }))
      kept = node.snapshot(node.snapshot(kept))
    }
    expect(reads).toBe(0)
    expect(restoreSnapshot(kept)).toEqual({ held: node.state.held })
  })
})

describe('a node with logs', () => {
  function run(declared: { logs?: readonly 'log'[] }, misbehave?: (log: { at: number }[]) => void) {
    const writer = defineNode<{ log: { at: number }[] }, never, object, 'write'>('writer', {
      initial: () => ({ log: [] }),
      persistent: ['log'],
      ...declared,
      boot: (_, ctx) => ctx.after(ms(1), 'write'),
      timeout: {
        write({ log }, ctx) {
          if (ctx.random.int(0, 3) > 0) log.push({ at: ctx.now })
          if (log.length > 150) misbehave?.(log)
          ctx.after(ms(1), 'write')
        },
      },
    })
    const world = scenario({
      title: 'A log grows',
      nodes: { n1: writer() },
      storage: { persist: ms(1) },
      faults: [
        at(ms(300), diskFault('n1', 'fsync-lies', { lasts: ms(50) })),
        at(ms(340), crash('n1', { lasts: ms(5) })),
        at(ms(500), diskFault('n1', 'full', { lasts: ms(5) })),
      ],
      healAt: ms(550),
      until: ms(700),
    })
    const simulation = new Simulation(world, { seed: 1 })
    const { hash, violations } = simulation.run()
    return { hash, violations, state: structuredClone(simulation.states.n1) }
  }

  it('may copy one with structuredClone, which still refuses functions', { tags: 'slow' }, () => {
    const copying = run({ logs: ['log'] }, (log) =>
      expect(structuredClone({ log })).toEqual({ log: [...log] }),
    )
    expect(copying).toEqual(run({}))
    const [violation] = run({ logs: ['log'] }, (log) => structuredClone([log, run])).violations
    expect(violation.message).toContain('could not be cloned')
  })

  it('has the same run as without them, and its state stays plain data', () => {
    const watched = run({ logs: ['log'] })
    expect(watched.violations).toEqual([])
    expect(watched).toEqual(run({}))
  })

  it('fails if it mutates an entry', () => {
    expect(run({ logs: ['log'] }, (log) => log[145]!.at++).violations[0]?.message).toContain(
      'read only',
    )
  })

  it('is rejected if a log is not persistent', () => {
    expect(() => run({ logs: ['lgo.*' as never] })).toThrow("got 'lgo.*'; persistent are log")
  })
})
