import {
  allEqual,
  always,
  alwaysStep,
  alwaysWithMemory,
  casRegisterModel,
  cluster,
  crash,
  defineNode,
  defineProgram,
  each,
  eventuallyAlways,
  faultTrigger,
  multiRegisterModel,
  scenario,
  scriptedScenario,
  shrink,
  simulate,
  sometimes,
  summed,
  traceProperty,
  verify,
} from 'lightcone'
import { listKeys } from '../../simulator/kernel/emitted-diagnostics.ts'
import 'lightcone/vitest'
import { expect, it } from 'vitest'
import { evaluateBatch } from '../../../src/search/campaign/batch-verdict.ts'
import { runCampaign } from '../../../src/search/campaign/campaign.ts'

function create(tick, createProperty = (kind) => always('true', kind, () => true), parts = {}) {
  const kind = defineNode('node', {
    initial: () => ({ log: [], cache: {} }),
    boot: (_state, ctx) => ctx.after(5, 'tick'),
    on: { add() {} },
    timeout: { tick },
  })
  const holds = [createProperty(kind)]
  return scenario({
    title: 'Mistake',
    nodes: cluster(2, kind()),
    until: 100_000,
    holds,
    verify: { timeouts: 1 },
    ...parts,
  })
}

const append = ({ log }) => log.push(2, 1)
const isSorted = ({ log }) => log.sort().length < 3

it.for([
  ['always', (kind) => always('p', kind, each(isSorted))],
  ['eventuallyAlways', (kind) => eventuallyAlways('p', kind, each(isSorted))],
  ['alwaysStep', (kind) => alwaysStep('p', kind, isSorted, () => true)],
  [
    'alwaysWithMemory',
    (kind) =>
      alwaysWithMemory(
        'p',
        kind,
        () => ({}),
        (_, state) => isSorted(state),
      ),
  ],
  [
    'an assignment',
    (kind) =>
      always(
        'p',
        kind,
        each((state) => Boolean((state.log = []))),
      ),
  ],
])('a property may not mutate a state: %s', ([, property]) => {
  expect(() => simulate(create(append, property), { seed: 1 })).toThrow(/mutated n\d/)
  expect(() => verify(create(append, property))).toThrow(/mutated n\d/)
})

it("a fault's condition may not mutate a state", () => {
  const faults = [{ when: ({ n1 }) => !isSorted(n1), fault: crash('n1') }]
  expect(() => simulate(create(append, undefined, { faults }), { seed: 1 })).toThrow(
    'mutated n1.log',
  )
})

it('a property may fill a cache, and sort its list of states', () => {
  const property = (kind) =>
    always('p', kind, (states) => states.reverse().every(({ cache }) => (cache.isValid ??= true)))
  expect(simulate(create(append, property), { seed: 1 }).verdict).toBe('passed')
})

it.for([
  ['synchronous', append, (kind) => always('p', kind, (states) => states.every(async () => false))],
  [
    'a record',
    append,
    (kind) =>
      always(
        'p',
        kind,
        summed(
          ({ log }) => log.length,
          () => true,
        ),
      ),
  ],
  [
    "an empty Array with the property 'n1'",
    ({ log }, { self }) => (log[self] = true),
    (kind) =>
      always(
        'p',
        kind,
        allEqual(({ log }) => log),
      ),
  ],
])('a property that would be true of any state is refused: %s', ([message, tick, property]) => {
  expect(() => simulate(create(tick, property), { seed: 1 })).toThrow(message)
  expect(() => verify(create(tick, property))).toThrow(message)
})

it('a handler may return a stored callback, but may not be a generator or curried', () => {
  const run = (tick) => simulate(create(tick), { seed: 1 }).violations[0]?.message
  expect(run(function* () {})).toMatch('never runs')
  const warn = (tick) => listKeys(simulate(create(tick), { seed: 1 }).diagnostics)
  expect(warn(() => append)).toEqual(['ignored-input:node/result'])
  expect(warn((state) => (state.callback = append))).toEqual([])
  expect(run((state) => (state.callback = () => 1))).toBeUndefined()
  function* ids() {}
  expect(run(() => ids())).toMatch('never runs')
  expect(run((state) => (state.ids = ids()))).toBeUndefined()
})

it('toReplayIdentically compares states', () => {
  let id = 0
  const model = create(({ log }) => log.push(++id))
  expect(() => expect({ scenario: model, seed: 1 }).toReplayIdentically()).toThrow('states differ')
})

it('a property may call a method that updates its own record', () => {
  const tick = (state) => {
    state.cache = {
      calls: 0,
      count() {
        return ++this.calls
      },
    }
  }
  const property = (kind) =>
    always(
      'p',
      kind,
      each(({ cache }) => cache.count?.() !== 0),
    )
  expect(simulate(create(tick, property), { seed: 1 }).verdict).toBe('passed')
})

it('a primitive memory is reported by runs and searches', () => {
  const model = create(append, () =>
    traceProperty('p', { memory: () => 0, onOutput: (count) => ++count < 2 }),
  )
  for (const { diagnostics } of [simulate(model, { seed: 1 }), verify(model)])
    expect(listKeys(diagnostics)).toContain('suspicious-code:p/memory')
})

it('a primitive memory may be read', () => {
  const property = (kind) =>
    alwaysWithMemory(
      'p',
      kind,
      () => 2,
      (max, { log }) => max === log.length || max >= log.length,
    )
  expect(simulate(create(append, property), { seed: 1 }).verdict).toBe('passed')
})

it('a function that was not called reaches no goal', () => {
  const kind = defineNode('node', { initial: () => ({}) })
  const node = { id: 'n1', index: 0, kind: 'node', state: {} }
  const monitor = sometimes('goal', kind, () => each(() => false)).monitor([node])
  monitor.changed(node)
  expect(monitor.exercised()).toBe(0)
})

it("a script's pattern may not be async", () => {
  const node = defineNode('node', {
    initial: () => ({}),
    boot: (_, ctx) => ctx.send('n2', { type: 'a' }),
  })()
  function* script(ctx) {
    yield* ctx.expect(async () => false)
  }
  const model = scriptedScenario({ title: 'Mistake', node, peers: ['n2'], script })
  expect(() => simulate(model, { seed: 1 })).toThrow('synchronous')
})

it.for(['sleep', 'call', 'gather', 'receive', 'fsync'])('a handler may not call ctx.%s', (name) => {
  const { violations } = simulate(
    create((_, ctx) => {
      ctx[name](5)
    }),
    { seed: 1 },
  )
  expect(violations[0].message).toMatch(/not to wait/)
})

it('a saved ctx is named as a cause of a failure that does not recur', () => {
  let saved = null
  const tick = (state, ctx) => {
    saved ??= ctx
    if (saved === ctx) append(state)
  }
  const model = create(tick, (kind) =>
    always(
      'p',
      kind,
      each(({ log }) => log.length === 0),
    ),
  )
  const { plan } = simulate(model, { seed: 1 })
  expect(() => shrink(model, plan, 'p')).toThrow(/saved ctx/)
})

it.for([
  ['a condition', { when: () => undefined, fault: crash('n1') }, 'fault crash'],
  ['a trigger', faultTrigger('t', { onTimer() {}, every: 50_000 }), "fault trigger 't'"],
])('%s that never fires is reported', ([, source, name]) => {
  const model = create(append, undefined, { faults: [source] })
  expect(
    evaluateBatch(model, runCampaign(model, { seeds: ['1'], firstGuidedRun: null }).batch)
      .notExercised,
  ).toContain(name)
})

it('a write of several registers under another name is not taken for a read', () => {
  const check = (f) => {
    const input = {
      f: 'txn',
      value: [
        ['r', 'x', null],
        [f, 'x', f === 'read' ? null : 1],
      ],
    }
    const history = [
      { process: 'c', input, output: input.value, outcome: 'ok', invoked: 0, returned: 1 },
    ]
    return () => expect(history).toBeLinearizable(multiRegisterModel())
  }
  expect(check('write')).toThrow(/one of r, w/)
  expect(check('w')).not.toThrow()
  expect(check('read')).not.toThrow()
})

it.for([
  ['an inherited field', (log) => Object.create({ log })],
  ['a field of an error', (log) => Object.assign(new Error('conflict'), { log })],
])('%s may be shared only while it is unchanged', ([, wrap]) => {
  const run = (tick) => {
    const log = []
    const kind = defineNode('node', {
      initial: () => ({ held: wrap(log) }),
      boot: (_state, ctx) => ctx.after(5, 'tick'),
      timeout: { tick },
    })
    return simulate(scenario({ title: 'Mistake', nodes: cluster(2, kind()), until: 10 }), {
      seed: 1,
    })
  }
  expect(run(() => {}).verdict).toBe('passed')
  expect(() => run(({ held }) => append(held))).toThrow(/state.held of n1 was mutated/)
})

const logIsEmpty = (kind) =>
  always(
    'empty',
    kind,
    each(({ log }) => log.length === 0),
  )

it.for([
  [1, undefined, 'violated'],
  ['1', undefined, 'verified'],
  [1, '1', 'verified'],
])('verify keeps the type of the timer key %j (cancelled as %j)', ([key, cancelled, verdict]) => {
  const tick = (state, ctx, given) => {
    if (typeof given === 'number') append(state)
    if (given !== '') return
    ctx.after(5, 'tick', key)
    if (cancelled) ctx.cancel('tick', cancelled)
  }
  expect(verify(create(tick, logIsEmpty, { verify: { timeouts: 2 } })).verdict).toBe(verdict)
})

it.for(['n2', 'n3'])('verify tells a hole from the undefined that %s writes', (writer) => {
  const kind = defineNode('node', {
    initial: () => ({ log: [], slots: [], count: 0 }),
    boot: (_state, ctx) => ctx.self !== 'n1' && ctx.send('n1', { type: 'clear' }),
    on: {
      clear(state, _message, ctx) {
        state.slots = ctx.from === writer ? [undefined] : new Array(1)
        if (++state.count === 2) ctx.after(5, 'tick')
      },
    },
    timeout: { tick: (state) => state.slots.some(() => append(state)) },
  })
  const model = create(append, undefined, { nodes: cluster(3, kind()), holds: [logIsEmpty(kind)] })
  expect(verify(model).verdict).toBe('violated')
})

it('a guard of receives may not be async', () => {
  const model = create((_, ctx) => ctx.broadcast({ type: 'add' }))
  expect(() => verify(model, { bounds: { receives: { n1: async () => false } } })).toThrow(
    /synchronous/,
  )
})

it.for(['text', new ArrayBuffer(1), { term: 1 }, [new Uint8Array(2)], ['line']])(
  'a file does not take %o for bytes',
  (bytes) => {
    const model = create((_, ctx) => ctx.disk.append('log', bytes))
    expect(simulate(model, { seed: 1 }).violations[0].message).toMatch(/Uint8Array/)
    expect(verify(model).verdict).toBe('violated')
  },
)

it.for([
  ['a missing offset', (_, ctx) => ctx.disk.write('log', undefined, [1]), /offset of/],
  ['a reversed range of delays', (_, ctx) => ctx.after([2, 1], 'tick'), /a range \[min, max\]/],
])('both modes refuse %s', ([, tick, message]) => {
  expect(simulate(create(tick), { seed: 1 }).violations[0].message).toMatch(message)
  expect(verify(create(tick)).verdict).toBe('violated')
})

it.for([
  ['cas', casRegisterModel, { f: 'cas', value: 'v2' }, false, /value of a cas/],
  ['txn', multiRegisterModel, { f: 'txn', value: [['r', 'x', null]] }, [7], /output of a txn/],
])('a model refuses a single value in place of a list: %s', ([, model, input, output, message]) => {
  const history = [{ process: 'c', input, output, outcome: 'ok', invoked: 0, returned: 1 }]
  expect(() => expect(history).toBeLinearizable(model())).toThrow(message)
})

function simulateProgram(run, faults = []) {
  const kind = defineProgram('node', { initial: () => ({}), run })
  return simulate(scenario({ title: 'Mistake', nodes: { n1: kind() }, faults, until: 100_000 }), {
    seed: 1,
  })
}

it('a timer of ctx.after does not end the sleep of a generator', () => {
  const { violations } = simulateProgram(function* (_state, ctx) {
    ctx.after(5, 'check')
    yield* ctx.sleep(50)
  })
  expect(violations[0].message).toMatch(/timeout.check/)
})

it('a timer of ctx.after that cuts no wait short is no violation', () => {
  const { violations, states } = simulateProgram(function* (state, ctx) {
    ctx.after(5, 'first')
    state.received = yield* ctx.receive()
    ctx.after(5, 'second')
  })
  expect(violations).toEqual([])
  expect(states.n1.received).toBe(null)
})

it('a write keeps its bytes when its Buffer is reused', () => {
  const { states } = simulateProgram(
    function* (state, ctx) {
      state.found = [...ctx.disk.read('log')]
      const buffer = Buffer.from([1])
      ctx.disk.append('log', buffer)
      buffer[0] = 2
      yield* ctx.fsync('log')
    },
    [{ at: 50_000, fault: crash('n1', { lasts: 5 }) }],
  )
  expect(states.n1.found).toEqual([1])
})
