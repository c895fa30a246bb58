import { describe, expect, it } from 'vitest'
import { readHistory } from '../../../src/checkers/formats/history-reader.ts'
import { type HistoryQuestion, judgeFor } from '../../../src/runner/history/history-models.ts'

/** What `check-history` says of a history in EDN, an operation per line: invocation and return one after the other. */
function judged(model: string, lines: readonly string[], question: Partial<HistoryQuestion> = {}) {
  const judge = judgeFor({ model, failures: 'ignored', ...question })
  return judge(readHistory(lines.join('\n')), { stop: () => false, onCertain: () => undefined })
}

const operation = (f: string, given: string, returned = given, key = '') => [
  `{:process 0, :type :invoke, :f :${f}, ${key} :value ${given}}`,
  `{:process 0, :type :ok, :f :${f}, ${key} :value ${returned}}`,
]

describe('a read that was invoked with its answer, as completed histories have it,', () => {
  it.each([
    ['register', [...operation('write', '4'), ...operation('read', '4')]],
    ['cas-register', [...operation('write', '4'), ...operation('read', '4')]],
    ['key-value', [...operation('append', '4'), ...operation('read', '[4]')]],
    ['counter', [...operation('add', '4'), ...operation('read', '4')]],
    ['set', [...operation('add', '4'), ...operation('read', '[4]')]],
    ['queue', [...operation('enqueue', '4'), ...operation('dequeue', '4')]],
  ])('says what %s was read', (model, lines) => {
    expect(judged(model, lines).verdict).toBe('valid')
    expect(judged(model, lines.slice(2)).verdict).toBe('invalid')
  })

  it('needs to be told whether pairs are values or keys with their values', () => {
    const lines = [
      ...operation('write', '[1 1]'),
      ...operation('write', '[2 5]'),
      ...operation('read', '[1 1]'),
    ]
    expect(() => judged('register', lines)).toThrow(
      'line 5: expected to see what [1,1] is, a value or a key with its value',
    )
  })
})

it('operations may be called as Porcupine, course labs and Knossos call them', () => {
  const key = ':key "a",'
  expect(
    judged('key-value', [...operation('put', '"x"', '"x"', key), ...operation('get', 'nil', '"x"', key)])
      .verdict,
  ).toBe('valid')
  expect(
    judged('key-value', [...operation('Put', '"x"', '"x"', key), ...operation('Get', 'nil', '"y"', key)])
      .verdict,
  ).toBe('invalid')
  const written = operation('txn', '[[:write :x 1]]')
  expect(
    judged('multi-register', [...written, ...operation('txn', '[[:read :x nil]]', '[[:read :x 1]]')]).verdict,
  ).toBe('valid')
  expect(
    judged('multi-register', [...written, ...operation('txn', '[[:r :x nil]]', '[[:r :x 2]]')]).verdict,
  ).toBe('invalid')
  expect(() => judged('multi-register', operation('txn', '[[:append :x 1]]'))).toThrow(
    '(r, w), got append by process 0',
  )
})

describe('what systems promise', () => {
  const sent = operation('txn', '[[:send 0 "a"]]', '[[:send 0 [5 "a"]]]')
  const polled = (records: string) => operation('txn', '[[:poll]]', `[[:poll {0 [${records}]}]]`)

  it('is judged for Kafka, but for what it may do', () => {
    expect(judged('kafka', [...sent, ...polled('[5 "a"]')]).verdict).toBe('valid')
    const twice = [...sent, ...polled('[5 "a"] [6 "a"]')]
    expect(judged('kafka', twice).explanation).toMatch(
      /^duplicate: .* \(1 time\)\.\n"a" stands in 0 at 5, 6\.$/,
    )
    expect(judged('kafka', twice, { assume: 'duplicate' }).verdict).toBe('valid')
    expect(judged('kafka', [...sent, ...polled('')], { assume: 'drained' }).verdict).toBe('invalid')
    expect(() => judged('kafka', [], { assume: 'duplicates' })).toThrow("Did you mean 'duplicate'?")
  })

  it('is judged for ZooKeeper, from a known beginning', () => {
    const read = (value: string) => operation('get', 'nil', `{:zxid 3 :value ${value}}`, ':key "/a",')
    expect(judged('zookeeper', read('7'), { initial: '7' }).verdict).toBe('valid')
    expect(judged('zookeeper', read('7')).verdict).toBe('invalid')
  })

  it('is judged for replicas, which need to be told nothing', () => {
    const read = (state: number) => operation('read', 'nil', `{:updates [1 2] :state ${state}}`)
    expect(judged('convergence', [...read(3), ...read(3)]).verdict).toBe('valid')
    expect(judged('convergence', [...read(3), ...read(4)]).verdict).toBe('invalid')
    expect(() => judged('convergence', [], { initial: '0' })).toThrow(
      'Expected no --initial with --model convergence',
    )
  })
})

it('a drain takes the elements of a queue in their order', () => {
  const enqueued = [...operation('enqueue', '1'), ...operation('enqueue', '2')]
  expect(judged('queue', [...enqueued, ...operation('drain', 'nil', '[1 2]')]).verdict).toBe('valid')
  expect(judged('queue', [...enqueued, ...operation('drain', 'nil', '[2 1]')]).verdict).toBe('invalid')
})

it('a history in which nothing returned shows nothing', () => {
  expect(judged('register', ['{:process 0, :type :invoke, :f :write, :value 4}']).verdict).toBe('unknown')
})

it('assumptions are for registers alone, and named as they are', () => {
  expect(() => judged('list-append', [], { assume: 'sequential-keys' })).toThrow(
    'with --model rw-register or bank only',
  )
  expect(() => judged('rw-register', [], { assume: 'sequential-key' })).toThrow(
    "Did you mean 'sequential-keys'?",
  )
})

describe("the workloads of Jepsen's own tests", () => {
  it('long-fork: two reads may not see two writes in either order', () => {
    const writes = [...operation('txn', '[[:w 0 1]]'), ...operation('txn', '[[:w 1 1]]')]
    const first = operation('txn', '[[:r 0 nil] [:r 1 nil]]', '[[:r 0 1] [:r 1 nil]]')
    const second = (reads: string) => operation('txn', '[[:r 1 nil] [:r 0 nil]]', reads)
    expect(judged('long-fork', [...writes, ...first, ...second('[[:r 1 1] [:r 0 1]]')]).verdict).toBe('valid')
    const forked = judged('long-fork', [...writes, ...first, ...second('[[:r 1 1] [:r 0 nil]]')])
    expect(forked).toMatchObject({ verdict: 'invalid', details: { counts: { 'G-nonadjacent': 1 } } })
  })

  it('bank: with the total at first, and whether accounts may be overdrawn', () => {
    const read = operation('read', 'nil', '{0 -3, 1 103}')
    const assume = 'negative-balances'
    expect(judged('bank', read, { initial: '100' }).verdict).toBe('invalid')
    expect(judged('bank', read, { initial: '100', assume }).verdict).toBe('valid')
    expect(judged('bank', read, { initial: '90', assume }).verdict).toBe('invalid')
  })

  it('set-full: what is missing for a while is wrong if the set has to be linearizable', () => {
    const events = [
      ...operation('add', '7'),
      ...operation('read', 'nil', '[]'),
      ...operation('read', 'nil', '[7]'),
    ]
    expect(judged('set-full', events).verdict).toBe('valid')
    expect(judged('set-full', events, { consistency: 'linearizable' }).verdict).toBe('invalid')
  })
})

it("Jepsen's long-fork test calls its transactions reads and writes", () => {
  const read = (first: string, second: string) =>
    operation('read', '[[:r 4 nil] [:r 5 nil]]', `[[:r 4 ${first}] [:r 5 ${second}]]`)
  const before = [
    ...operation('write', '[[:w 4 1]]'),
    ...operation('write', '[[:w 5 1]]'),
    ...read('1', 'nil'),
  ]
  expect(judged('long-fork', [...before, ...read('1', '1')]).verdict).toBe('valid')
  expect(judged('long-fork', [...before, ...read('nil', '1')]).verdict).toBe('invalid')
})

it.each([
  ['cas-register', 'cas', '5', 'the value of cas to be [from, to], got 5'],
  ['counter', 'add', '"1"', 'the value of add to be a number, got "1"'],
])('%s refuses %s with the value %s', (model, f, value, message) => {
  expect(() => judged(model, operation(f, value))).toThrow(message)
})
