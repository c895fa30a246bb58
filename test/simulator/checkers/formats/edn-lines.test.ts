import { parseEDNString } from 'edn-data'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { parseEdn } from '../../../../src/simulator/checkers/formats/edn.ts'
import { ednLinesOf } from '../../../../src/simulator/checkers/formats/edn-lines.ts'
import { readHistory } from '../../../../src/simulator/checkers/formats/history-reader.ts'
import { jsonLinesOf } from '../../../../src/simulator/checkers/formats/json-lines.ts'
import type { History, Operation } from '../../../../src/simulator/checkers/history.ts'
import { checkLinearizability } from '../../../../src/simulator/checkers/linearizability/check.ts'
import type { Model } from '../../../../src/simulator/checkers/linearizability/model.ts'
import { casRegister } from '../../../../src/simulator/checkers/models/cas-register.ts'
import { counter } from '../../../../src/simulator/checkers/models/counter.ts'
import { mutex } from '../../../../src/simulator/checkers/models/mutex.ts'
import { set } from '../../../../src/simulator/checkers/models/set.ts'

const base = { process: 'alice', input: { f: 'write', key: 'x', value: 1 } }
const history: Operation[] = [
  { ...base, outcome: 'indeterminate', invoked: 0, returned: null, invokedAt: 3 },
  { ...base, outcome: 'failed', invoked: 1, returned: 3 },
  {
    process: 'bob',
    input: { f: 'read', key: 'y' },
    outcome: 'ok',
    output: 'a "b"\n',
    invoked: 2,
    returned: 4,
  },
]

it("a history is exported in Jepsen's EDN format", () => {
  expect([...ednLinesOf(history)]).toEqual([
    '{:type :invoke, :f :write, :process 0, :client "alice", :value ["x" 1], :time 3000}',
    '{:type :invoke, :f :write, :process 1, :client "alice", :value ["x" 1]}',
    '{:type :invoke, :f :read, :process 2, :client "bob", :value ["y" nil]}',
    '{:type :fail, :f :write, :process 1, :client "alice", :value ["x" 1]}',
    String.raw`{:type :ok, :f :read, :process 2, :client "bob", :value ["y" "a \"b\"\n"]}`,
    '{:type :info, :f :write, :process 0, :client "alice", :value ["x" 1]}',
  ])
})

it('a transaction has the keywords that Elle expects, and round-trips', () => {
  const value = [
    ['append', 'x', 1],
    ['r', 'x', null],
  ]
  const output = [value[0], ['r', 'x', [1]]]
  const operation: Operation = {
    process: 'a',
    input: { f: 'txn', value },
    outcome: 'ok',
    output,
    invoked: 0,
    returned: 1,
  }
  const lines = [...ednLinesOf([operation])]
  expect(lines[1]).toContain(':value [[:append "x" 1] [:r "x" [1]]]')
  const asBefore = lines.map((line) =>
    line.replaceAll(':append', '"append"').replaceAll(':r ', '"r" '),
  )
  for (const text of [lines, asBefore])
    expect(readHistory(text.join('\n'))).toEqual([{ ...operation, process: '0' }])
})

it('a history in EDN is read back as the same history as one in JSON', () => {
  const options = { keys: 'independent' } as const
  const read = readHistory([...ednLinesOf(history)].join('\n'), options)
  expect(read).toEqual(readHistory([...jsonLinesOf(history)].join('\n'), options))
  expect(read.map(({ outcome }) => outcome)).toEqual(['indeterminate', 'failed', 'ok'])
  expect(read[2]!.output).toBe('a "b"\n')
})

it('every JSON value round-trips through EDN', { tags: 'slow' }, async () => {
  await fc.assert(
    fc.property(fc.jsonValue({ noUnicodeString: false }), fc.string(), (value, f) => {
      const operation = { process: 'a', input: { f, value }, outcome: 'indeterminate' } as const
      const [line] = ednLinesOf([{ ...operation, invoked: 0, returned: null }])
      const given = JSON.parse(JSON.stringify(value))
      expect(parseEdn(line!)).toMatchObject({ f, value: given })
    }),
  )
})

it('an independent EDN parser reads the same values', { tags: 'slow' }, async () => {
  const plain = { mapAs: 'object', listAs: 'array', setAs: 'array', keywordAs: 'string' } as const
  await fc.assert(
    fc.property(fc.jsonValue({ noUnicodeString: false }), (value) => {
      const operation = {
        process: 'a',
        input: { f: 'write', value },
        outcome: 'indeterminate',
      } as const
      const [line] = ednLinesOf([{ ...operation, invoked: 0, returned: null, invokedAt: 7 }])
      const given = JSON.parse(JSON.stringify(value))
      expect(parseEDNString(line!, plain)).toEqual({
        type: 'invoke',
        f: 'write',
        process: 0,
        client: 'a',
        value: given,
        time: 7_000,
      })
    }),
  )
})

/** One client's operations, one after the other. */
const inSequence = (...operations: (readonly [input: unknown, output?: unknown])[]): Operation[] =>
  operations.map(([input, output], at) => ({
    process: 'a',
    input,
    output,
    outcome: 'ok',
    invoked: 2 * at,
    returned: 2 * at + 1,
  }))

it.each([
  [{ f: 'write', key: 'k', value: 3 }, true, /:type :ok.* :value \["k" 3\]/],
  [{ f: 'cas', key: 'k', value: [1, 2] }, true, /:type :ok.* :value \["k" \[1 2\]\]/],
  [{ f: 'cas', key: 'k', value: [1, 2] }, false, /:type :fail.* :value \["k" \[1 2\]\]/],
  [{ f: 'acquire' }, false, /:type :fail.* :value nil/],
  [
    { f: 'transfer', from: 'x', to: 'y', amount: 6 },
    true,
    /:type :ok.* :value {:from "x", :to "y", :amount 6}/,
  ],
  [{ f: 'transfer', from: 'x', to: 'y', amount: 6 }, false, /:type :fail/],
  [
    { f: 'send', value: [['send', 'l', 1]] },
    [['send', 'l', [0, 1]]],
    /:value \[\[:send "l" \[0 1\]\]\]/,
  ],
  [{ f: 'poll', value: [['poll']] }, [['poll', { l: [] }]], /:value \[\[:poll {"l" \[\]}\]\]/],
  [{ f: 'read' }, undefined, /:type :ok.*:value nil/],
])("%j that returned %j completes by Jepsen's conventions", (input, output, completion) => {
  expect([...ednLinesOf(inSequence([input, output]))][1]).toMatch(completion)
})

it.each<[string, Model<unknown, never, never>, Operation[], string]>([
  [
    'the owner of a lock',
    mutex(),
    inSequence([{ f: 'acquire', owner: 'a' }, true], [{ f: 'release', owner: 'b' }]),
    'not-linearizable',
  ],
  [
    'a wrong refusal',
    casRegister(),
    inSequence([{ f: 'cas', value: [null, 1] }, false]),
    'not-linearizable',
  ],
  [
    'keys without a read',
    casRegister(),
    inSequence([{ f: 'cas', key: 'k', value: [null, 1] }, true]),
    'linearizable',
  ],
  [
    'keys on some operations',
    counter(),
    inSequence([{ f: 'add', value: 1 }], [{ f: 'read', key: 'k' }, 0]),
    'linearizable',
  ],
  [
    'a result that equals the argument',
    counter(),
    inSequence([{ f: 'add', value: 1 }], [{ f: 'add', value: 1 }, 1]),
    'not-linearizable',
  ],
  [
    'the result of contains',
    set(),
    inSequence([{ f: 'contains', value: true }, true]),
    'not-linearizable',
  ],
  [
    'a read without a result',
    casRegister(),
    inSequence([{ f: 'write', value: 1 }], [{ f: 'read' }]),
    'not-linearizable',
  ],
] as never)('an export keeps %s', (_what, model, original, verdict) => {
  const exports = [ednLinesOf, jsonLinesOf].map((format) =>
    readHistory([...format(original)].join('\n')),
  )
  for (const one of [original, ...exports])
    expect(checkLinearizability(one as History<never, never>, model).verdict).toBe(verdict)
})

it.each([
  [{ type: 'create', path: '/log' }, null, /Expected { f, key, value }/],
  [null, null, /is null/],
  [{ f: 'read', key: ['a', 1] }, 1, /has the key/],
  [{ f: 'read', time: 5 }, 1, /the field 'time'/],
  [{ f: 'read' }, new Set([1]), /JSON cannot express/],
  [{ f: 'write', value: [Number.NaN] }, null, /JSON cannot express/],
])('the export of %j is refused before its first line', (input, output, message) => {
  const lines = ednLinesOf(inSequence([{ f: 'read' }, 1], [input, output]))
  expect(() => lines.next()).toThrow(message)
})
