import { describe, expect, it } from 'vitest'
import {
  at,
  cluster,
  crashes,
  defineNode,
  defineProgram,
  diskFault,
  ms,
  type NodeSpec,
  Simulation,
  scenario,
  us,
} from '../../../../src/engine.ts'
import { Random } from '../../../../src/simulator/kernel/random.ts'
import { findSourceLocation } from '../../../../src/simulator/kernel/stack-frames.ts'
import {
  restoreSnapshot,
  type Snapshot,
  snapshotFields,
} from '../../../../src/simulator/storage/snapshot.ts'
import { needsWrite } from '../../../../src/simulator/storage/snapshot-comparison.ts'
import { EntryRegistry } from '../../../../src/simulator/storage/tracking/entry-registry.ts'
import { holdsLongCollection } from '../../../../src/simulator/storage/tracking/state-search.ts'
import { StateTracker } from '../../../../src/simulator/storage/tracking/state-tracker.ts'
import { TrackedCollection } from '../../../../src/simulator/storage/tracking/tracked-collection.ts'
import { cases } from '../../../cases.ts'
import { mapWrites } from './random-map-writes.ts'
import {
  arrayWrites,
  createState,
  persistent,
  renderGraph,
  type WriteModel,
} from './random-writes.ts'

const writeModels = [
  ['arrays and records', arrayWrites],
  ['Maps and Sets', mapWrites],
] as const

class TrackedState {
  readonly state
  readonly registry: EntryRegistry
  tracker: StateTracker

  constructor(state: object, registry = new EntryRegistry()) {
    this.state = state
    this.registry = registry
    this.restart()
  }

  restart(): void {
    this.tracker = new StateTracker(this.state, this.registry, { persistent, logs: [] })
  }

  handle(handler: (state) => unknown, message: object | null = null): void {
    if (this.tracker.isStopped) handler(this.state)
    else this.tracker.run(() => handler(this.state), message)
  }

  snapshot(earlier: Snapshot | null = null): Snapshot {
    const current = this.tracker.bindings.filter(({ collection }) => collection.isCurrent)
    const versions = new Map(
      current.map(({ collection }) => [collection.target, collection.version]),
    )
    return snapshotFields(this.state, persistent, [], earlier, [], versions)
  }
}

/** Returns the share of the handlers that ran under a tracker. */
function compareWithPlainSnapshots({ createState, drawHandler }: WriteModel, seed: number): number {
  const [size, handlerCount] = [40, 40]
  const random = new Random(`${seed}`)
  const node = new TrackedState(createState(size))
  const plain = createState(size)
  const taken = [{ tracked: node.snapshot(), plain: snapshotFields(plain, persistent, []) }]
  let trackedCount = 0
  for (let event = 0; event < handlerCount; event++) {
    if (!node.tracker.isStopped) trackedCount++
    const handler = drawHandler(random, size)
    node.handle(handler)
    handler(plain)
    // With a slow or lying disk, the durable snapshot is older than the latest.
    const earlier = taken.at(-random.int(1, 3)) ?? taken[0]
    const latest = {
      tracked: node.snapshot(earlier.tracked),
      plain: snapshotFields(plain, persistent, [], earlier.plain),
    }
    expect(needsWrite(latest.tracked, earlier.tracked), `seed ${seed}, event ${event}`).toBe(
      needsWrite(latest.plain, earlier.plain),
    )
    taken.push(latest)
    if (node.tracker.isStopped && random.chance(1, 2)) node.restart()
  }
  for (const snapshots of taken)
    expect(renderGraph(restoreSnapshot(snapshots.tracked)), `seed ${seed}`).toBe(
      renderGraph(restoreSnapshot(snapshots.plain)),
    )
  return trackedCount / handlerCount
}

describe('a state tracker', () => {
  it.for(writeModels)(
    'gives the same writes and restored states as plain snapshots: %s',
    {
      tags: 'slow',
      // All cases with Maps and Sets take minutes on a busy machine.
      timeout: 600_000,
    },
    ([, model]) => {
      const shares = Array.from({ length: cases(600, 60) }, (_, seed) =>
        compareWithPlainSnapshots(model, seed),
      )
      expect(shares.reduce((sum, share) => sum + share) / shares.length).toBeGreaterThan(0.7)
    },
  )

  it('reads no entry that a handler cannot have reached, and freezes none', () => {
    const state = createState(200)
    let reads = 0
    Object.defineProperty(state.list[0], 'value', { get: () => reads++ && 0 })
    const node = new TrackedState(state)
    let snapshot = node.snapshot()
    reads = 0
    for (let value = 1; value <= 50; value++) {
      node.handle(({ list }) => list[value].tags.push(value))
      const earlier = snapshot
      snapshot = node.snapshot(earlier)
      expect(needsWrite(snapshot, earlier)).toBe(true)
    }
    expect(reads).toBe(0)
  })

  it('reads only the entries of a Map that a handler got, and leaves it a plain Map', () => {
    const state = mapWrites.createState(200)
    let reads = 0
    Object.defineProperty(state.list.get(0), 'value', { get: () => reads++ && 0 })
    const node = new TrackedState(state)
    let snapshot = node.snapshot()
    reads = 0
    for (let key = 1; key <= 20; key++) {
      node.handle(({ list }) => list.get(key).tags.push(key))
      const earlier = snapshot
      snapshot = node.snapshot(earlier)
      expect(needsWrite(snapshot, earlier)).toBe(true)
    }
    expect(reads).toBe(0)
    expect(Reflect.ownKeys(state.list)).toEqual([])
  })

  it('sees an entry change through a message, and through the state of another node', () => {
    const registry = new EntryRegistry()
    const [a, b] = [0, 1].map(() => new TrackedState(createState(200), registry))
    const entry = { value: 0 }
    for (const node of [a, b]) node.handle(({ list }) => list.push(entry), { entry })
    for (const change of [
      () => a.handle(() => entry.value++, { entry }),
      () => b.handle(({ list }) => list[200].value++),
    ]) {
      const earlier = a.snapshot()
      change()
      a.handle(() => {})
      expect(needsWrite(a.snapshot(earlier), earlier)).toBe(true)
    }
    expect(a.tracker.isStopped).toBe(false)
  })

  it('stops if handlers read so much that comparing everything is cheaper', () => {
    const node = new TrackedState(createState(200))
    for (let event = 0; event < 60; event++)
      node.handle(({ list, held }) => [...list, ...Object.values(held.record)])
    expect(node.tracker.isStopped).toBe(true)
  })
})

describe('a record of growing lists', () => {
  const createVersions = () =>
    Object.fromEntries(
      Array.from({ length: 40 }, (_, key) => [`k${key}`, Array.from({ length: 50 }, () => key)]),
    )

  it('counts as long by the size of its entries', () => {
    expect(holdsLongCollection(createVersions())).toBe(true)
    expect(holdsLongCollection(createState(40).list)).toBe(false)
  })

  it('stays tracked while each handler touches one list', () => {
    const node = new TrackedState({ held: createVersions() })
    for (let key = 0; key < 40; key++) node.handle(({ held }) => held[`k${key}`].push(key))
    expect(node.tracker.isStopped).toBe(false)
  })
})

describe('a generator with persistent collections', () => {
  function listViolations(node: NodeSpec, storage?: { persist: number }): string[] {
    const sink = defineNode('sink', { initial: () => ({}), on: { list() {} } })
    const nodes = { n1: node, n2: sink() }
    const world = scenario({ title: 'Generator', nodes, ...(storage && { storage }), until: ms(9) })
    const { violations } = new Simulation(world, { seed: 1, freeze: true }).run()
    return violations.map(({ message, stack }) => `${message} at ${findSourceLocation(stack)}`)
  }

  it('recognizes a constant and an option in its state', () => {
    const idle = { type: 'idle' }
    let matches: boolean[] = []
    const node = defineProgram('waiter', {
      initial: (options) => ({ mode: idle, peers: options.peers }),
      persistent: ['mode', 'peers'],
      *run({ mode, peers }, ctx) {
        yield* ctx.sleep(ms(1))
        matches = [mode === idle, peers === ctx.options.peers]
      },
    })
    expect(listViolations(node({ peers: ['n2'] }), { persist: 1 })).toEqual([])
    expect(matches).toEqual([true, true])
  })

  it.each([
    ['pushes to', (list: number[]) => list.push(1)],
    ['pops from', (list: number[]) => list.pop()],
    ['overwrites', (list: number[]) => list.fill(1)],
  ])('is told the same with and without storage if it %s a list that it sent', (_, change) => {
    const node = defineProgram('sender', {
      initial: () => ({ list: [0] }),
      persistent: ['list'],
      *run({ list }, ctx) {
        ctx.send('n2', { type: 'list', list })
        yield* ctx.sleep(ms(1))
        change(list)
      },
    })
    const expected = listViolations(node())
    expect(expected).toEqual([expect.stringContaining('TypeError')])
    expect(listViolations(node(), { persist: 1 })).toEqual(expected)
  })
})

describe('a run with long persistent collections', () => {
  /** A function in a state may hide references, so nothing in that state is tracked. */
  const untracked = { hidden: () => {} }

  /** A subclass is never tracked, not even in `logs`. */
  class Untrackable extends Map {}

  function start(node: NodeSpec, seed: number) {
    const world = scenario({
      title: 'Long collections change',
      nodes: cluster(2, node),
      storage: { persist: us(700) },
      faults: [
        crashes({ every: ms(150), downFor: [ms(1), ms(5)] }),
        at(ms(100), diskFault('n1', 'fsync-lies', { lasts: ms(80) })),
        at(ms(300), diskFault('n2', 'full', { lasts: ms(3) })),
      ],
      healAt: ms(350),
      until: ms(400),
    })
    return new Simulation(world, { seed, record: true })
  }

  function finish(simulation: Simulation) {
    const { hash, violations } = simulation.run()
    expect(violations).toEqual([])
    const states = simulation.hosts.map(({ state }) =>
      renderGraph(persistent.map((field) => state[field])),
    )
    return { hash, states }
  }

  const createWriter = ({ createState, drawHandler }: WriteModel, extra: object) =>
    defineNode('writer', {
      initial: () => ({ ...createState(150), saved: null, ...extra }),
      persistent,
      boot: (_state, ctx) => ctx.after(ms(1), 'write'),
      timeout: {
        write(state, ctx) {
          drawHandler(ctx.random, 150)(state)
          // Checkpoints and restarts cannot copy a closure.
          delete state.closure
          ctx.after([us(1), ms(1)], 'write')
        },
      },
    })()

  it.for(writeModels)(
    'is the same with and without tracking, also when copied: %s',
    { tags: 'slow' },
    ([, model]) => {
      let trackedCount = 0
      for (let seed = 1; seed <= 3; seed++) {
        const simulation = start(createWriter(model, {}), seed)
        simulation.steps(160)
        trackedCount += simulation.hosts.filter(({ tracking }) => tracking.tracksState).length
        const { copy } = simulation.copy()
        const expected = finish(start(createWriter(model, untracked), seed))
        expect(finish(simulation)).toEqual(expected)
        expect(finish(copy)).toEqual(expected)
      }
      expect(trackedCount).toBeGreaterThan(0)
    },
  )

  it.each([
    ['primitives', [], (value: number) => value],
    ['entries that it changes later', [], (value: number) => ({ value })],
    ['declared entries', ['list'], (value: number) => ({ value })],
  ])('is the same for a generator that holds %s in variables', (_, logs, createEntry) => {
    const createLogger = (extra: object) =>
      defineProgram('logger', {
        initial: () => ({ list: [], held: { record: {} }, saved: null, ...extra }),
        persistent,
        logs,
        *run(state, ctx) {
          const { list, held } = state
          for (let last = null; ;) {
            yield* ctx.sleep([us(1), ms(4)])
            const choice = ctx.random.int(0, 9)
            if (choice < 3) {
              last = createEntry(choice + Number(list === state.list))
              list.push(last)
            } else if (choice === 3) list.pop()
            else if (choice === 4) held.record[`k${list.length}`] = ctx.random.int(0, 1)
            else if (choice === 5 && logs.length === 0 && last?.value) last.value++
            else if (choice === 6 && list.length > 9) state.saved = list
          }
        },
      })()
    expect(finish(start(createLogger({}), 1))).toEqual(finish(start(createLogger(untracked), 1)))
  })

  describe.each([
    ['undeclared', []],
    ['declared', ['list', 'held.ids']],
  ])('with an %s Map and Set', (_, logs) => {
    const getFields = (extra: object) => ({
      initial: () => ({
        list: new (extra === untracked ? Untrackable : Map)(
          Array.from({ length: 130 }, (_, key) => [key, key]),
        ),
        held: { ids: new Set() },
        ...extra,
      }),
      persistent,
      logs,
    })
    const write = ({ list, held }, { random }) => {
      const key = random.int(127, 132)
      if (random.chance(1, 2)) list.delete(key)
      if (random.chance(3, 4)) list.set(key, random.pick([key, Object.freeze({ key })]))
      if (random.chance(1, 4)) held.ids.add(random.int(0, 40))
    }
    const createHandlers = (extra: object) =>
      defineNode('writer', {
        ...getFields(extra),
        boot: (_state, ctx) => ctx.after(ms(1), 'write'),
        timeout: {
          write(state, ctx) {
            write(state, ctx)
            ctx.after([us(1), ms(2)], 'write')
          },
        },
      })()
    const createGenerator = (extra: object) =>
      defineProgram('writer', {
        ...getFields(extra),
        *run({ list, held }, ctx) {
          for (;;) {
            yield* ctx.sleep([us(1), ms(2)])
            write({ list, held }, ctx)
          }
        },
      })()

    it.for([createHandlers, createGenerator])(
      'is the same as untracked: %o',
      { tags: 'slow' },
      (create) => {
        const simulation = start(create({}), 1)
        simulation.steps(160)
        expect(TrackedCollection.find(simulation.hosts[1].state.list)).toBeDefined()
        const { copy } = simulation.copy()
        const expected = finish(start(create(untracked), 1))
        expect(finish(simulation)).toEqual(expected)
        // A generator cannot be copied.
        if (create === createHandlers) expect(finish(copy)).toEqual(expected)
      },
    )
  })

  it('persists what another node wrote to a Map that a generator had handed over', () => {
    const owner = defineProgram('owner', {
      initial: () => ({ held: { counts: new Map([['x', 0]]) } }),
      persistent: ['held'],
      *run(state, ctx) {
        const { held } = state
        state.held = null
        ctx.send('borrower', { type: 'token', held })
        state.held = (yield* ctx.receive()).message.held
      },
    })
    const borrower = defineNode('borrower', {
      initial: () => ({}),
      on: {
        token(_state, { held }, ctx) {
          held.counts.set('x', 1)
          ctx.send('owner', { type: 'token', held })
        },
      },
    })
    const world = scenario({
      title: 'A token holds a Map',
      nodes: { owner: owner(), borrower: borrower() },
      storage: { persist: us(700) },
      until: ms(400),
    })
    const simulation = new Simulation(world, { seed: 1, messages: 'trusted' })
    simulation.run()
    const { held } = restoreSnapshot(simulation.hosts[0].durableSnapshot)
    expect(held).toEqual({ counts: new Map([['x', 1]]) })
  })

  it('lets a handler recognize a long collection from its options', () => {
    const members = Array.from({ length: 200 }, (_, index) => index)
    const node = defineNode('member', {
      initial: (options) => ({ list: options.members }),
      persistent: ['list'],
      boot: (_state, ctx) => ctx.after(ms(1), 'check'),
      timeout: {
        check({ list }, ctx) {
          expect(list === ctx.options.members).toBe(true)
          ctx.after(ms(1), 'check')
        },
      },
    })
    const world = scenario({
      title: 'Options',
      nodes: { n1: node({ members }) },
      storage: { persist: 1 },
      until: ms(50),
    })
    expect(new Simulation(world, { seed: 1 }).run().violations).toEqual([])
  })
})
