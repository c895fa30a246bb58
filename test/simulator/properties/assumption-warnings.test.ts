import {
  alwaysWithMemory,
  defineNode,
  intactLogs,
  linearizable,
  orderedSequential,
  scenario,
  serializable,
  simulate,
  traceProperty,
} from 'lightcone'
import { describe, expect, test } from 'vitest'
import { warnOfAssumption } from '../../../src/simulator/properties/assumption-warnings.ts'
import { listEmitted, listKeys } from '../kernel/emitted-diagnostics.ts'

function listWarnings(property, f, value, output, outcome = 'ok') {
  const history = [{ process: 'c1', input: { f, value }, output, outcome, invoked: 0, returned: 1 }]
  return listEmitted(() =>
    expect(property.monitor([]).ended({ at: 0, history, notes: new Map() })).toBeNull(),
  )
}

const warning = [expect.stringMatching(/^checker-assumption:.*\/writes$/)]

test.for([
  ['its bare offset', 0, warning],
  ['another value', [['send', 'log', [0, 'b']]], warning],
  ['no step', [], warning],
  ['its record', [['send', 'log', [0, 'a']]], []],
  ['nothing', undefined, []],
])('intactLogs and a send that returns %s', ([, output, expected]) => {
  expect(listWarnings(intactLogs(), 'send', [['send', 'log', 'a']], output)).toEqual(expected)
})

test('a failed send and an assignment cause no warning', () => {
  expect(listWarnings(intactLogs(), 'send', [['send', 'log', 'a']], 'full', 'failed')).toEqual([])
  expect(listWarnings(intactLogs(), 'assign', [1, 'orders'], true)).toEqual([])
})

test.for([
  ['rw-register', 'w'],
  ['list-append', 'append'],
])('serializable(%s) warns of an altered or omitted write', ([kind, f]) => {
  const check = (output) => listWarnings(serializable(kind), 'txn', [[f, 'x', 1.5]], output)
  expect(check([[f, 'x', 1]])).toEqual(warning)
  expect(check([])).toEqual(warning)
  expect(check([[f, 'x', 1.5]])).toEqual([])
})

test('reordered steps and a filled placeholder cause no warning', () => {
  const check = (input, output) => listWarnings(serializable('rw-register'), 'txn', input, output)
  const [x, y] = ['x', 'y'].map((key) => ['w', key, 1])
  expect(check([x, y], [y, x])).toEqual([])
  expect(check([['w', 'x', null]], [x])).toEqual([])
  expect(check([x, y], [x, x])).toEqual(expect.arrayContaining(warning))
})

/** Checks operations that do not overlap, each `[process, input, output]`; `null` is a timeout. */
function checkInOrder(property, operations) {
  const history = operations.map(([process, input, output], index) => ({
    process,
    input,
    invoked: 2 * index,
    ...(output === null
      ? { outcome: 'indeterminate', returned: null }
      : { outcome: 'ok', output, returned: 2 * index + 1 }),
  }))
  return listEmitted(() =>
    expect(property.monitor([]).ended({ at: 0, history, notes: new Map() })).toBeNull(),
  )
}

const txn = (...value) => ({ f: 'txn', value })

describe('a client whose read times out', () => {
  const read = { f: 'read', key: 'x' }
  const poll = { f: 'poll', value: [['poll']] }
  const polled = (offset) => [['poll', { log: [[offset, offset]] }]]
  const send = (value) => [
    'w',
    { f: 'send', value: [['send', 'log', value]] },
    [['send', 'log', [value, value]]],
  ]
  const readList = txn(['r', 'x', null])
  const histories = {
    orderedSequential: (isCorrect) => [
      ['w', { f: 'write', key: 'x', value: 1 }, { zxid: 1 }],
      ['c', read, { zxid: 1, value: 1 }],
      ['c', read, null],
      ['c#1', read, isCorrect ? { zxid: 1, value: 1 } : { zxid: 0, value: null }],
    ],
    intactLogs: (isCorrect) => [
      ...[0, 1, 2].map(send),
      ['other', poll, [['poll', { log: [0, 1, 2].map((offset) => [offset, offset]) }]]],
      ['c', poll, polled(0)],
      ['c', poll, null],
      ['c#1', poll, polled(isCorrect ? 1 : 2)],
    ],
    serializable: (isCorrect) => [
      ['w', txn(['append', 'x', 1]), [['append', 'x', 1]]],
      ['c', readList, [['r', 'x', [1]]]],
      ['c', readList, null],
      ['c#1', readList, [['r', 'x', isCorrect ? [1] : []]]],
    ],
  }

  test.for([
    ['orderedSequential', () => orderedSequential()],
    ['intactLogs', () => intactLogs()],
    ['serializable', () => serializable('list-append', { level: 'strong-session-serializable' })],
  ])('gets a warning from %s if it then loses its position', ([name, create]) => {
    expect(checkInOrder(create(), histories[name](true))).toEqual([])
    expect(checkInOrder(create(), histories[name](false))).toEqual([
      expect.stringMatching(/^checker-assumption:.*\/sessions$/),
    ])
  })

  test('may go back at a level without sessions', () => {
    expect(checkInOrder(serializable('list-append'), histories.serializable(false))).toEqual([])
  })
})

test('a lost update that writes one value twice gets a warning, also from a renamed copy', () => {
  const increment = (process, from) => [
    process,
    txn(['r', 'x', null], ['w', 'x', from + 1]),
    [
      ['r', 'x', from],
      ['w', 'x', from + 1],
    ],
  ]
  const check = (second) =>
    checkInOrder({ ...serializable('rw-register', { initial: 0 }), name: 'isolation' }, [
      increment('a', 0),
      increment('b', second),
    ])
  expect(check(1)).toEqual([])
  expect(check(0)).toEqual(['checker-assumption:serializable/unique-writes'])
})

test('a step may have further elements', () => {
  const step = ['send', 'log', 'a', { acks: 'all' }]
  expect(listWarnings(intactLogs(), 'send', [step], [['send', 'log', [0, 'a']]])).toEqual([])
})

test('a model that mutates its state gets a warning, also beside a property of the same name', () => {
  const create = (step) => linearizable({ name: 'list', initial: () => ({ items: [] }), step })
  const check = (step) => {
    const nodes = { n1: defineNode('node', { initial: () => ({}) })() }
    const holds = [create((state) => state), create(step)]
    const [combined] = scenario({ title: 'two models', nodes, until: 1000, holds }).holds
    return checkInOrder(combined, [['c', 'x', 1]])
  }
  expect(check(({ items }, input) => ({ items: [...items, input] }))).toEqual([])
  expect(check(({ items }, input) => items.push(input) && { items })).toEqual([
    'checker-assumption:linearizability/immutable-states',
  ])
})

describe.for([
  ['traceProperty', (memory, add) => traceProperty('p', { memory, onOutput: add })],
  ['alwaysWithMemory', (memory, add) => alwaysWithMemory('p', { kind: 'n' }, memory, add)],
])('the memory of %s', ([, createProperty]) => {
  test.for([
    [0, ['suspicious-code:p/memory']],
    [false, ['suspicious-code:p/memory']],
    [null, []],
  ])('is %s', ([memory, keys]) => {
    expect(
      listEmitted(() =>
        createProperty(
          () => memory,
          () => true,
        ).monitor([]),
      ),
    ).toEqual(keys)
  })

  test.for([
    ['is the shared object', (seen) => seen, 1],
    ['holds the shared object', (seen) => ({ seen }), 1],
    ['is a copy', (seen) => new Set(seen), 0],
    ['is emptied first', (seen) => seen.clear() ?? seen, 0],
  ])('%s', ([, createMemory, count]) => {
    const seen = new Set()
    const add = (memory) => (memory.seen ?? memory).add(1).size > 0
    const property = createProperty(() => createMemory(seen), add)
    const run = () => {
      const monitor = property.monitor([])
      expect((monitor.onOutput ?? monitor.changed).call(monitor, { value: {} })).toBeNull()
    }
    run()
    expect(listEmitted(run)).toEqual(Array(count).fill('suspicious-code:p/memory'))
  })
})

test('a property warns although only other parameters than the defaults ran', () => {
  const subject = scenario({ size: 1 }, () => {
    const property = traceProperty('p', {
      memory: () => ({}),
      atEnd: () => warnOfAssumption(property, 'writes', 'may miss a write.') ?? true,
    })
    const nodes = { a: defineNode('idle', { initial: () => ({}) })() }
    return { title: 'Swarm', nodes, until: 1, swarm: { size: [2, 3] }, holds: [property] }
  })
  expect(listKeys(simulate(subject, { seed: 1 }).diagnostics)).toEqual([
    'checker-assumption:p/writes',
  ])
})
