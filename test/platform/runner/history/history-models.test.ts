import { describe, expect, it } from 'vitest'
import {
  createHistoryChecker,
  type HistoryCheckOptions,
} from '../../../../src/platform/runner/history/history-models.ts'
import { readHistory } from '../../../../src/simulator/checkers/formats/history-reader.ts'

/** Runs `check-history` on an EDN history with one event per line. */
function checkHistory(
  model: string,
  lines: readonly string[],
  options: Partial<HistoryCheckOptions> = {},
) {
  const judge = createHistoryChecker({ model, failures: 'ignored', ...options })
  return judge(readHistory(lines.join('\n')), {
    stop: () => false,
    onEarlyVerdict: () => undefined,
  })
}

const operation = (f: string, invoked: string, returned = invoked, key = '') => [
  `{:process 0, :type :invoke, :f :${f}, ${key} :value ${invoked}}`,
  `{:process 0, :type :ok, :f :${f}, ${key} :value ${returned}}`,
]

describe('a read whose invocation already contains its result', () => {
  it.each([
    ['register', [...operation('write', '4'), ...operation('read', '4')]],
    ['cas-register', [...operation('write', '4'), ...operation('read', '4')]],
    ['key-value', [...operation('append', '4'), ...operation('read', '[4]')]],
    ['counter', [...operation('add', '4'), ...operation('read', '4')]],
    ['set', [...operation('add', '4'), ...operation('read', '[4]')]],
    ['queue', [...operation('enqueue', '4'), ...operation('dequeue', '4')]],
  ])('is checked against the %s model', (model, lines) => {
    expect(checkHistory(model, lines).verdict).toBe('valid')
    expect(checkHistory(model, lines.slice(2)).verdict).toBe('invalid')
  })

  it('is rejected if a pair could be either a value or a key and value', () => {
    const lines = [
      ...operation('write', '[1 1]'),
      ...operation('write', '[2 5]'),
      ...operation('read', '[1 1]'),
    ]
    expect(() => checkHistory('register', lines)).toThrow(
      'line 5: cannot tell whether [1,1] is a value or [key, value]',
    )
  })
})

it('accepts the operation names of Porcupine, course labs and Knossos', () => {
  const key = ':key "a",'
  expect(
    checkHistory('key-value', [
      ...operation('put', '"x"', '"x"', key),
      ...operation('get', 'nil', '"x"', key),
    ]).verdict,
  ).toBe('valid')
  expect(
    checkHistory('key-value', [
      ...operation('Put', '"x"', '"x"', key),
      ...operation('Get', 'nil', '"y"', key),
    ]).verdict,
  ).toBe('invalid')
  const written = operation('txn', '[[:write :x 1]]')
  expect(
    checkHistory('multi-register', [
      ...written,
      ...operation('txn', '[[:read :x nil]]', '[[:read :x 1]]'),
    ]).verdict,
  ).toBe('valid')
  expect(
    checkHistory('multi-register', [
      ...written,
      ...operation('txn', '[[:r :x nil]]', '[[:r :x 2]]'),
    ]).verdict,
  ).toBe('invalid')
  expect(() => checkHistory('multi-register', operation('txn', '[[:append :x 1]]'))).toThrow(
    '(r, w), got append by process 0',
  )
})

describe('system contracts', () => {
  const sent = operation('txn', '[[:send 0 "a"]]', '[[:send 0 [5 "a"]]]')
  const polled = (records: string) => operation('txn', '[[:poll]]', `[[:poll {0 [${records}]}]]`)

  it('checks Kafka histories, except for allowed anomalies', () => {
    expect(checkHistory('kafka', [...sent, ...polled('[5 "a"]')]).verdict).toBe('valid')
    const twice = [...sent, ...polled('[5 "a"] [6 "a"]')]
    expect(checkHistory('kafka', twice).explanation).toMatch(
      /^duplicate: .* \(1 time\)\.\n"a" appears in 0 at 5, 6\.$/,
    )
    expect(checkHistory('kafka', twice, { assume: 'duplicate' }).verdict).toBe('valid')
    expect(checkHistory('kafka', [...sent, ...polled('')], { assume: 'drained' }).verdict).toBe(
      'invalid',
    )
    expect(() => checkHistory('kafka', [], { assume: 'duplicates' })).toThrow(
      "Did you mean 'duplicate'?",
    )
  })

  it('checks ZooKeeper histories from a given initial value', () => {
    const read = (value: string) =>
      operation('get', 'nil', `{:zxid 3 :value ${value}}`, ':key "/a",')
    expect(checkHistory('zookeeper', read('7'), { initial: '7' }).verdict).toBe('valid')
    expect(checkHistory('zookeeper', read('7')).verdict).toBe('invalid')
  })

  it('checks convergence, which takes no options', () => {
    const read = (state: number) => operation('read', 'nil', `{:updates [1 2] :state ${state}}`)
    expect(checkHistory('convergence', [...read(3), ...read(3)]).verdict).toBe('valid')
    expect(checkHistory('convergence', [...read(3), ...read(4)]).verdict).toBe('invalid')
    expect(() => checkHistory('convergence', [], { initial: '0' })).toThrow(
      'Expected no --initial with --model convergence',
    )
  })
})

it('a drain takes the elements of a queue in their order', () => {
  const enqueued = [...operation('enqueue', '1'), ...operation('enqueue', '2')]
  expect(checkHistory('queue', [...enqueued, ...operation('drain', 'nil', '[1 2]')]).verdict).toBe(
    'valid',
  )
  expect(checkHistory('queue', [...enqueued, ...operation('drain', 'nil', '[2 1]')]).verdict).toBe(
    'invalid',
  )
})

it.each(['[1]', '[]'])('a drain that returns %s has lost the last element', (drained) => {
  const enqueued = [...operation('enqueue', '1'), ...operation('enqueue', '2')]
  expect(checkHistory('queue', [...enqueued, ...operation('drain', 'nil', drained)]).verdict).toBe(
    'invalid',
  )
})

it('the result of contains may equal its argument', () => {
  const found = operation('contains', 'true')
  expect(checkHistory('set', found).verdict).toBe('invalid')
  expect(checkHistory('set', [...operation('add', 'true'), ...found]).verdict).toBe('valid')
})

it('a history without completed operations is unknown', () => {
  expect(
    checkHistory('register', ['{:process 0, :type :invoke, :f :write, :value 4}']).verdict,
  ).toBe('unknown')
})

it('--assume is rejected for other models and for unknown names', () => {
  expect(() => checkHistory('list-append', [], { assume: 'sequential-keys' })).toThrow(
    'with --model rw-register or bank only',
  )
  expect(() => checkHistory('rw-register', [], { assume: 'sequential-key' })).toThrow(
    "Did you mean 'sequential-keys'?",
  )
})

describe("the workloads of Jepsen's own tests", () => {
  it('long-fork: two reads may not see two writes in either order', () => {
    const writes = [...operation('txn', '[[:w 0 1]]'), ...operation('txn', '[[:w 1 1]]')]
    const first = operation('txn', '[[:r 0 nil] [:r 1 nil]]', '[[:r 0 1] [:r 1 nil]]')
    const second = (reads: string) => operation('txn', '[[:r 1 nil] [:r 0 nil]]', reads)
    expect(
      checkHistory('long-fork', [...writes, ...first, ...second('[[:r 1 1] [:r 0 1]]')]).verdict,
    ).toBe('valid')
    const forked = checkHistory('long-fork', [
      ...writes,
      ...first,
      ...second('[[:r 1 1] [:r 0 nil]]'),
    ])
    expect(forked).toMatchObject({
      verdict: 'invalid',
      details: { counts: { 'G-nonadjacent': 1 } },
    })
  })

  it('bank: uses the initial total and the negative-balances assumption', () => {
    const read = operation('read', 'nil', '{0 -3, 1 103}')
    const assume = 'negative-balances'
    expect(checkHistory('bank', read, { initial: '100' }).verdict).toBe('invalid')
    expect(checkHistory('bank', read, { initial: '100', assume }).verdict).toBe('valid')
    expect(checkHistory('bank', read, { initial: '90', assume }).verdict).toBe('invalid')
  })

  it('set-full: a temporarily missing element is invalid only under linearizability', () => {
    const events = [
      ...operation('add', '7'),
      ...operation('read', 'nil', '[]'),
      ...operation('read', 'nil', '[7]'),
    ]
    expect(checkHistory('set-full', events).verdict).toBe('valid')
    expect(checkHistory('set-full', events, { consistency: 'linearizable' }).verdict).toBe(
      'invalid',
    )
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
  expect(checkHistory('long-fork', [...before, ...read('1', '1')]).verdict).toBe('valid')
  expect(checkHistory('long-fork', [...before, ...read('nil', '1')]).verdict).toBe('invalid')
})

it.each([
  ['cas-register', 'cas', '5', 'the value of cas to be [from, to], got 5'],
  ['counter', 'add', '"1"', 'the value of add to be a number, got "1"'],
])('%s refuses %s with the value %s', (model, f, value, message) => {
  expect(() => checkHistory(model, operation(f, value))).toThrow(message)
})

describe('a value that nobody wrote', () => {
  const transactions = (...lists) => lists.flatMap((list) => operation('txn', list))
  const registers = transactions('[[:w :x 1]]', '[[:r :x 1]]', '[[:r :x 99]]')
  const lists = transactions('[[:append :y 6]]', '[[:r :y [5 6]]]')
  const elements = [...operation('add', '6'), ...operation('read', 'nil', '[5 6]')]

  it.each([
    ['rw-register', registers, '99', '99', 'nil'],
    ['rw-register', registers, '99', '{"x": 99}', '{"y": 99}'],
    ['list-append', lists, '[5]', '{"y": [5]}', '[]'],
    ['list-append', lists, '[5]', '[5]', '[4]'],
    ['set-full', elements, '[5]', '[5]', '[]'],
  ])(
    'makes the verdict of %s unknown, until --initial decides',
    (model, lines, value, right, wrong) => {
      const level = model === 'set-full' ? {} : { consistency: 'serializable' }
      const check = (initial) => checkHistory(model, lines, { ...level, initial })
      expect(check(undefined).verdict).toBe('unknown')
      expect(check(undefined).explanation).toContain('--initial')
      expect(check(undefined).explanation).toContain(value)
      expect(check(right).verdict).toBe('valid')
      expect(check(wrong).verdict).toBe('invalid')
    },
  )

  it('is not null if --initial states another', () => {
    const lines = transactions('[[:r :x nil]]', '[[:w :x 1]]')
    expect(checkHistory('rw-register', lines, { initial: '0' }).verdict).toBe('invalid')
  })

  it('is garbage if only some reads of a list start with it', () => {
    const lines = transactions('[[:r :y [4]]]', '[[:append :y 6]]', '[[:r :y [4 5 6]]]')
    expect(checkHistory('list-append', lines).explanation).toContain('garbage-read')
  })

  it('makes a register history invalid, with a hint at --initial', () => {
    expect(checkHistory('register', operation('read', 'nil', '0')).explanation).toContain(
      '--initial',
    )
  })

  it.each(['queue', 'set', 'mutex'])('cannot be given to a %s, which starts empty', (model) => {
    expect(() => checkHistory(model, [], { initial: '[1]' })).toThrow('starts empty')
  })
})
