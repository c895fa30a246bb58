import * as fc from 'fast-check'
import {
  always,
  alwaysStep,
  cluster,
  defineNode,
  defineProgram,
  eventually,
  ms,
  part,
  Stepper,
  scenario,
  seconds,
  sometimes,
  verify,
} from 'lightcone'
import { describe, expect, it } from 'vitest'
import { cases } from '../../../../cases.ts'
import { findShortestLassoByDefinition } from '../../liveness/lassos-by-definition.ts'
import {
  createScenario,
  randomProtocol,
  symmetricProtocol,
  tableNode,
  withChoices,
} from '../../random-protocol.ts'
import { referenceSearch } from '../../reference-search.ts'
import { Shards, verifyWithShards } from '../../shards/in-process.ts'

/** A node that stores the result of `draw` when its one timer fires. */
function createDrawer(draw, fields = {}, bounds = {}) {
  const node = defineNode('drawer', {
    initial: () => ({ result: '' }),
    boot: (_state, ctx) => ctx.after([ms(1), ms(9)], 'draw'),
    timeout: {
      draw(state, ctx) {
        state.result = String(draw(ctx, state))
      },
    },
  })
  const declared = typeof fields === 'function' ? fields(node) : fields
  const nodes = { n1: node() }
  return scenario({ title: 'A draw', nodes, until: seconds(1), verify: bounds, ...declared })
}

function listNodeStates(model, options = {}) {
  const seen = new Set<string>()
  const result = verify(model, {
    ...options,
    visit: ({ nodes }) => seen.add(JSON.stringify(nodes)),
  })
  return { result, seen }
}

describe('a draw', () => {
  it.each([
    ['pick', ({ random }) => random.pick(['a', 'b', 'c']), 'a b c'],
    ['int', ({ random }) => random.int(-1, 1), '-1 0 1'],
    ['chance', ({ random }) => random.chance(1), 'false true'],
    [
      'a certain chance',
      ({ random }) => [random.chance(0), random.chance(2, 2), random.int(0, 1)],
      'false,true,0 false,true,1',
    ],
    ['shuffle', ({ random }) => random.shuffle([1, 2, 3]).join(''), '123 132 213 231 312 321'],
    [
      'sample',
      ({ random }) => [random.sample([...'abcdefgh'], 1), random.int(0, 0)].join(''),
      'a0 b0 c0 d0 e0 f0 g0 h0',
    ],
    ['buggify', (ctx) => [ctx.buggify('x'), ctx.buggify('y')].map(Number).join(''), '00 01 10 11'],
    ['one that depends on another', ({ random }) => random.int(0, random.int(1, 2)) + 1, '1 2 3'],
  ])('has every result, and each replays: %s', (_name, draw, text) => {
    const results = text.split(' ')
    const model = createDrawer(draw, (node) => ({
      reaches: results.map((each) => sometimes(each, node, ([{ result }]) => result === each)),
    }))
    const { verdict, states, witnesses } = verify(model)
    expect([verdict, states]).toEqual(['verified', results.length + 1])
    expect(witnesses.map(({ replays }) => replays)).toEqual(results.map(() => true))
  })

  it('is named in a trace and by the stepper', () => {
    const draw = (ctx) => [ctx.random.pick(['a', 'b']), ctx.buggify('rare')]
    const model = createDrawer(draw, (node) => ({
      holds: [always('not b', node, ([{ result }]) => result !== 'b,true')],
    }))
    const drawn = ['pick: "b"', "buggify 'rare': true"]
    expect(verify(model).violations[0]!.steps.map((step) => step.drawn)).toEqual([undefined, drawn])
    expect(new Stepper(model).choices).toMatchObject([
      { violations: [] },
      { violations: [] },
      { violations: [] },
      { drawn, changes: ['result: "" → "b,true"'], violations: [{ property: 'not b' }] },
    ])
  })

  it.each([
    [({ random }) => random.int(0, 1_000), /int\(0, 1000\) .* at most 1,000. For a random delay/],
    [({ random }) => random.bits(), /ctx.random.bits .* for an id use a counter/],
    [({ random }) => random.shuffle([...'abcdefg']), /shuffle of 7 items/],
    [({ random }) => [random.int(0, 40), random.int(0, 40)], /at most 1,000 combinations/],
    [
      ({ random }) => {
        while (!random.chance(1, 2));
      },
      /more than 64 draws .* Filter the candidates first/,
    ],
  ])('is refused if it cannot be enumerated, even if the error is caught: %#', (draw, message) => {
    const hiding = (ctx) => {
      try {
        draw(ctx)
      } catch {}
    }
    expect(() => verify(createDrawer(hiding))).toThrow(message)
  })

  it('is refused if a module variable changes its range between outcomes', () => {
    let runs = 0
    const draw = ({ random }) => random.int(0, runs++ === 1 ? 1 : 2)
    expect(() => verify(createDrawer(draw))).toThrow('did something else the second time')
  })

  it('reaches a label only in the outcome that notes it', () => {
    const draw = (ctx) => (ctx.random.int(0, 2) === 2 ? ctx.note('two') : 'other')
    for (const order of ['breadth', 'depth'] as const)
      expect(
        verify(createDrawer(draw, { reaches: [sometimes('two')] }), { order }).witnesses,
      ).toMatchObject([{ replays: true }])
  })

  it('is no deadlock if only a later outcome changes the state', () => {
    const retry = (ctx, { result }) => {
      if (ctx.random.chance(1, 2)) return 'done'
      ctx.after(ms(1), 'draw')
      return result
    }
    const mayEnd = ({ n1 }) => n1.result === 'done'
    expect(verify(createDrawer(retry, {}, { mayEnd })).verdict).toBe('verified')
  })

  it('is not fair, and a cycle takes the outcome that fails', () => {
    const retry = (ctx) => (ctx.random.chance(1, 2) ? (ctx.after(ms(1), 'draw') ?? '') : 'done')
    const model = createDrawer(retry, (node) => ({
      holds: [eventually('done', node, ([{ result }]) => result === 'done')],
    }))
    const [{ steps, cycle, replays }] = verify(model).violations
    expect([steps.slice(cycle).map(({ drawn }) => drawn), replays]).toEqual([
      [['chance(1, 2): true']],
      true,
    ])
  })

  it('of a part is explored', () => {
    const die = defineNode('die', {
      initial: () => ({ face: 0 }),
      boot(state, ctx) {
        state.face = ctx.random.int(1, 3)
      },
    })
    const inner = part('die', die)
    const host = defineNode('host', { initial: () => ({}), parts: [inner] })
    const holds = [always('no three', die, (dice) => dice.every(({ face }) => face < 3))]
    const model = scenario({
      title: 'A part',
      nodes: { n1: host() },
      until: ms(9),
      holds,
      verify: {},
    })
    expect(verify(model).violations).toMatchObject([{ property: 'no three', replays: true }])
  })

  it('among keys is searched again if their order varies', () => {
    const voter = defineNode('voter', {
      initial: () => ({}),
      boot: (_state, ctx) => ctx.send('chair', { type: 'vote' }),
    })
    const chair = defineNode('chair', {
      initial: () => ({ votes: {}, winner: '' }),
      boot: (_state, ctx) => ctx.after(ms(5), 'close'),
      on: {
        vote: (state, _message, ctx) => {
          state.votes[ctx.from] = true
        },
      },
      timeout: {
        close(state, ctx) {
          // Only a range that depends on the order offers the second result.
          const [first, second] = Object.keys(state.votes)
          if (second && ctx.random.int(0, Number(first === ctx.options.first)) === 1)
            state.winner = 'x'
        },
      },
    })
    for (const first of ['n1', 'n2']) {
      const nodes = { chair: chair({ first }), ...cluster(2, voter()) }
      const holds = [always('none', chair, ([{ winner }]) => winner === '')]
      const model = scenario({ title: 'Votes', nodes, until: seconds(1), holds, verify: {} })
      expect(verify(model).verdict).toBe('violated')
    }
  })
})

describe('draws at boot', () => {
  const die = defineNode('die', {
    initial: () => ({ face: 0 }),
    boot(state, ctx) {
      state.face = ctx.random.int(1, ctx.options.faces)
      if (ctx.options.mayNote && ctx.random.chance(1, 2)) ctx.note('noted')
    },
  })
  const createDice = (count, options, fields = {}) =>
    scenario({
      title: 'Dice',
      nodes: cluster(count, die(options)),
      until: ms(9),
      verify: {},
      ...fields,
    })

  it('multiply the initial states, within a limit', () => {
    expect(verify(createDice(3, { faces: 3 })).states).toBe(27)
    expect(() => verify(createDice(3, { faces: 101 }))).toThrow('got 101 × 101 × 101')
  })

  it('are the first step of a stepper', () => {
    const stepper = new Stepper(createDice(2, { faces: 2 }))
    expect(stepper.choices).toHaveLength(4)
    expect(stepper.choices[1]).toMatchObject({
      type: 'begin',
      drawn: ['n1 int(1, 2): 1', 'n2 int(1, 2): 2'],
    })
    stepper.take(1)
    expect([stepper.states.n2!.state, stepper.choices]).toEqual([{ face: 2 }, []])
    stepper.back()
    expect([stepper.states.n2!.state, stepper.choices.length]).toEqual([{ face: 0 }, 4])
  })

  it('are traced to the outcome that reaches a label, although another has the same state', () => {
    const model = createDice(1, { faces: 1, mayNote: true }, { reaches: [sometimes('noted')] })
    expect(verify(model).witnesses).toMatchObject([{ replays: true }])
  })
})

describe('a shared table that outcomes fill', () => {
  const die = defineNode('die', {
    initial: () => ({ face: 0 }),
    boot: (_state, ctx) => ctx.after(ms(1), 'throw'),
    timeout: {
      throw: (state, ctx) => {
        state.face = ctx.random.int(1, 150)
      },
    },
  })

  it.each([{}, { within: () => true }])(
    'grows, and no count changes: %j',
    { tags: 'slow' },
    (bounds) => {
      const model = scenario({
        title: 'Dice',
        nodes: cluster(2, die()),
        until: ms(9),
        verify: bounds,
      })
      const { states, generated, ends } = verifyWithShards(2, model)
      expect([states, generated, ends]).toEqual([151 ** 2, 1 + 2 * 150 * 151, 150 ** 2])
    },
  )
})

describe('random protocols with choices', { tags: 'slow' }, () => {
  const plain = { unheard: false, idle: false }

  it('have the states of the reference search, in every order and with every reduction', async () => {
    await fc.assert(
      fc.property(withChoices(randomProtocol), (protocol) => {
        const reference = referenceSearch(protocol, 300)
        fc.pre(reference !== null)
        const { states, depth, snapshots } = reference!
        const model = createScenario(protocol)
        expect(verify(model, { reductions: plain })).toMatchObject({ states, depth })
        expect(verify(model, { reductions: plain, order: 'depth' }).states).toBe(states)
        expect(verifyWithShards(3, model, {}, { ...plain, sleep: true })).toMatchObject({
          states,
          depth,
        })
        const expected = new Set(snapshots.map((each) => JSON.stringify(JSON.parse(each).nodes)))
        const seen = new Set<string>()
        verify(model, { visit: ({ nodes }) => seen.add(JSON.stringify(Object.values(nodes))) })
        expect(seen).toEqual(expected)
      }),
      { numRuns: cases(300, 15) },
    )
  })

  it('resume from a checkpoint', async () => {
    await fc.assert(
      fc.property(withChoices(randomProtocol), (protocol) => {
        const model = createScenario(protocol, { diagnostics: {} })
        const whole = verify(model, { bounds: { states: 500 } })
        fc.pre(whole.exhausted === null && whole.depth > 2)
        const first = new Shards(2, model, { depth: 2 }, {}, [])
        first.run(first.levels.rounds())
        const parts = [structuredClone(first.run(first.levels.snapshot()))]
        const second = new Shards(1, model, {}, {}, parts, structuredClone(first.levels.save()))
        second.run(second.levels.rounds())
        const { verdict, states, generated } = whole
        expect(second.conclude()).toMatchObject({ verdict, violations: [], states, generated })
      }),
      { numRuns: cases(100, 5) },
    )
  })

  it('lose no state to symmetry', async () => {
    await fc.assert(
      fc.property(withChoices(symmetricProtocol), (protocol) => {
        const reference = referenceSearch(protocol, 300)
        fc.pre(reference !== null)
        const symmetry = [protocol.tables.map((_, index) => `n${index + 1}`)]
        const toKey = (nodes) =>
          nodes
            .map((node) => JSON.stringify(node))
            .sort()
            .join()
        const seen = new Set<string>()
        const { reductions, repeated } = verify(createScenario(protocol), {
          bounds: { symmetry },
          visit: ({ nodes }) => seen.add(toKey(Object.values(nodes))),
        })
        expect([reductions[0], repeated]).toEqual(['symmetry', undefined])
        expect(seen).toEqual(
          new Set(reference!.snapshots.map((each) => toKey(JSON.parse(each).nodes))),
        )
      }),
      { numRuns: cases(200, 8) },
    )
  })

  it('have counterexamples that replay', async () => {
    const holds = [
      alwaysStep(
        'keeps',
        tableNode,
        ({ mode, kept }) => mode + kept,
        (before, after) => after >= before,
      ),
    ]
    await fc.assert(
      fc.property(withChoices(randomProtocol), (protocol) => {
        const { violations, repeated } = verify(createScenario(protocol, { holds }), {
          bounds: { states: 500 },
        })
        fc.pre(violations.length > 0)
        expect([violations[0]!.replays, repeated]).toEqual([true, undefined])
      }),
      { numRuns: cases(300, 20) },
    )
  })

  it('have lassos as short as those found by brute force', async () => {
    await fc.assert(
      fc.property(withChoices(randomProtocol), fc.nat(3), (protocol, sum) => {
        const isGoal = (states) => states.reduce((total, { mode }) => total + mode, 0) === sum
        // The brute force knows nothing of timers that a bound blocks.
        const { timeouts: _, ...bounds } = protocol.bounds
        const goal = eventually('goal', tableNode, isGoal)
        const model = createScenario(protocol, { holds: [goal], verify: bounds })
        const { violations, exhausted } = verify(model, { bounds: { states: 300 } })
        const depth = violations[0]?.depth
        fc.pre(exhausted === null && (depth ?? 0) <= 4)
        const holds = (nodes) => isGoal(Object.values(nodes).map(({ state }) => state))
        expect(findShortestLassoByDefinition(model, holds, depth ?? 3, 'reach')?.steps).toBe(depth)
      }),
      { numRuns: cases(400, 15) },
    )
  })
})

describe('choices with clocks, disks, connections and generators', { tags: 'slow' }, () => {
  const drawsPerNode = 2
  /** What a node can do. Each action adds what it observes to the node's `log`. */
  const common = {
    nothing() {},
    send: (_state, ctx, peer) => ctx.send(peer, { type: 'poke' }),
    mark: (state) => {
      state.log += 'm'
    },
  }
  const features = {
    clock: {
      bounds: { clock: { tick: ms(1), until: ms(2) } },
      actions: [
        (state, ctx) => {
          state.log += Math.round(ctx.now / ms(1))
        },
      ],
    },
    disk: {
      bounds: { crashes: 1 },
      actions: [
        (_state, ctx) => ctx.disk.append('f', Uint8Array.of(1)),
        (state, ctx) => {
          state.log += ctx.disk.read('f').length
        },
      ],
    },
    connections: {
      bounds: { breaks: cases(1, 0) },
      actions: [(_state, ctx, peer) => ctx.send(ctx.connect(peer), { type: 'poke' })],
    },
  }

  /** With the option `script`, a node takes its results from that number's bits instead of drawing. */
  function act(state, ctx) {
    if (state.draws === drawsPerNode) return
    const { script, pairs } = ctx.options
    const result = script === undefined ? ctx.random.int(0, 1) : (script >> state.draws) & 1
    state.log += result
    pairs[state.draws++][result](state, ctx, ctx.peers[0])
  }
  const base = { initial: () => ({ draws: 0, log: '' }), persistent: ['draws', 'log'] }
  const delay = [ms(1), ms(2)] as const
  const kinds = {
    handlers: defineNode('node', {
      ...base,
      boot(state, ctx) {
        ctx.after(delay, 'act')
        act(state, ctx)
      },
      on: {
        poke: (state, _, ctx) => act(state, ctx),
        disconnected: (state, _, ctx) => act(state, ctx),
      },
      timeout: { act },
    }),
    loop: defineProgram('node', {
      ...base,
      *loop(state, ctx) {
        act(state, ctx)
        yield* ctx.receive(ms(1))
        if (state.draws === drawsPerNode) return false
      },
    }),
  }

  it.each(Object.keys(features).flatMap((name) => Object.keys(kinds).map((kind) => [name, kind])))(
    'reach what all scripts together reach, by traces that replay: %s, %s',
    // The exhaustive mode makes 720 searches for each, which with broken connections take minutes.
    { timeout: 1_200_000 },
    async (name, kind) => {
      const { bounds, actions } = features[name]
      const node = kinds[kind]
      const action = fc.oneof(
        fc.constantFrom(...actions),
        fc.constantFrom(...Object.values(common)),
      )
      const pairs = fc.array(fc.tuple(action, action), {
        minLength: drawsPerNode,
        maxLength: drawsPerNode,
      })
      await fc.assert(
        fc.property(pairs, pairs, fc.nat(), (first, second, pick) => {
          const create = (scripts, fields = {}) => {
            const n1 = node({ pairs: first, script: scripts[0] })
            const n2 = node({ pairs: second, script: scripts[1] })
            return scenario({
              title: 'Draws',
              nodes: { n1, n2 },
              until: seconds(1),
              verify: bounds,
              ...fields,
            })
          }
          const scripted = Array.from({ length: 16 }, (_, both) => [
            ...listNodeStates(create([both & 3, both >> 2])).seen,
          ])
          const { seen } = listNodeStates(create([]))
          expect(seen).toEqual(new Set(scripted.flat()))
          const wanted = Object.values(JSON.parse([...seen][pick % seen.size]!)).map(
            ({ state }) => state.log,
          )
          const isWanted = (states) => states.every(({ log }, index) => log === wanted[index])
          const { witnesses } = verify(create([], { reaches: [sometimes('it', node, isWanted)] }))
          expect(witnesses).toMatchObject([{ replays: true }])
        }),
        { numRuns: cases(40, 1) },
      )
    },
  )
})
