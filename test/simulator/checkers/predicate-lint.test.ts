import {
  always,
  alwaysStep,
  alwaysWithMemory,
  cluster,
  defineNode,
  each,
  part,
  scenario,
  simulate,
  summed,
  traceProperty,
} from 'lightcone'
import { expect, it } from 'vitest'
import { takeAssumptionWarnings } from '../../../src/simulator/checkers/assumption-warnings.ts'
import { checkMistakes, lintPredicate } from '../../../src/simulator/checkers/predicate-lint.ts'

it.for([
  ["(all) => all.every((s) => s.n >= 0 || 'negative')", 'every'],
  ['(all) => all.every(({ n }) => isValid(n) || `bad (` + n)', 'every'],
  ["(all) =>\n  all.every(\n    (s) => (s.ok || 'no'),\n  )", 'every'],
  ["(all) => all.every((s) => (s.n < 0 ? 'negative' : true))", 'every'],
  ["(all) => all.every((s) => s.n >= 0 ? true : 'negative')", 'every'],
  ["(all) => all.every((s) => { if (s.n < 0) return 'negative'; return true })", 'every'],
  ["(all) => all.every((s) => {\n  if (s.n < 0) return 'negative'\n  return true\n})", 'every'],
  ["(all) => { all.forEach((s) => { if (s.n < 0) return 'negative' }); return true }", 'forEach'],
  ['(all) => { all.forEach((s) => { if (s.n < 0) return false }); return true }', 'forEach'],
  ['() => { [a, b].every((node) => node.value.n >= 0) }', 'last statement'],
  ['(run) => {\n  const all = list(run)\n  all.filter(isLeader).length <= 1\n}', 'last statement'],
  ["function check(run) { run.verdict === 'passed'; }", 'last statement'],
  ["(all) => all.filter((s) => { s.role === 'leader' }).length <= 1", 'last statement'],
  ['() => !all.some((n) => {\n  n.value?.stock < 0;\n})', 'last statement'],
  ["() => { new Set(seen).size === seen.length || 'twice' }", 'last statement'],
  ["(all) => { all.forEach((s) => s.n >= 0 || 'negative'); return true }", 'forEach'],
  ["() => { if (count(all) > 1) new Error('two leaders') }", 'without throwing'],
  ["() => {\n  if (n < 0) {\n    new RangeError('negative')\n  }\n}", 'without throwing'],
  ['() => all.forEach((n) => n.value.stock >= 0)', 'forEach'],
  ['async () => { expect(all.every(async (n) => await read(n))).toBe(true) }', 'async function'],
  [
    'async () => { ids.forEach(async (id) => { lost.push(await get(id)) }); expect(lost).toEqual([]) }',
    'for loop',
  ],
  ['() => { all.some((s) => { const n = count(s); return n < 0 }) }', 'last statement'],
  ['() => { all.some((s) => { if (s.isDown) return false; return s.n < 0 }) }', 'last statement'],
  ['() => { send(Readable.from(a)); return list(a).filter(async (n) => n) }', 'async function'],
  ['() => stream.filter(async (n) => n).toArray()', 'Ignore this for a stream'],
  ['({ balance }) => { balance }', 'returns nothing'],
  ['(all) => all.map((s) => { total: s.balance }).length > 0', 'returns nothing'],
  ['() => { expect(a.run((s) => s.get())).toBeDefined() }', 'Add await'],
  ['() => { expect(nodes[0].run(() => 1)).not.toBe(null) }', 'Add await'],
  ['(run) => expect(count(run) === 2)', 'matcher'],
  [
    '() => { (0,__vi_import_0__.expect)(a === 2); (0,__vi_import_0__.expect)(b).toBe(1) }',
    'matcher',
  ],
  ["(sim) => { expect(sim.call('a', 1)).toBeDefined() }", 'Add await'],
  ['(run) => { return expect(run.events === 2) }', 'matcher'],
  ['() => { expect(a.ok).not.toBeFalsy; expect(b).toBe(1) }', 'Add ()'],
])('finds the lost verdict in %s', ([source, advice]) => {
  expect(lintPredicate(source)).toContain(advice)
})

it.for([
  "(all) => all.every((s) => s.n >= 0) || 'negative'",
  "(all) => all.every((s) => s.role === (s.wanted || 'follower'))",
  "(all) => all.every((s) => s.isDown || 'n1' === s.leader)",
  "(all) => all.every((s) => s.role === (s.n > 0 ? 'a' : 'b'))",
  "(all) => all.every((s) => isValid(s.name || 'none'))",
  "(all) => all.every((s) => { const name = s.name || 'none'; return known.has(name) })",
  "(all) => all.every((s) => { return 'id' in s })",
  "(all) => all.every((s) => equal(s.last, { type: 'ack' }))",
  "(all) => !all.some((s) => s.n < 0 && 'negative')",
  "(all) => all.map((s) => s.n >= 0 || 'negative').find((it) => it !== true) ?? true",
  '(all) => { all.forEach((s) => { if (!s.log) return; n++ }); return n < 2 }',
  '(all) => { return all.every(isValid) }',
  '(all) => {\n  return (\n    a > 1 &&\n    b > 2\n  )\n}',
  '(all) => {\n  return a > 1 &&\n    b > 2\n}',
  '(all) => {\n  return all\n    .filter(isUp)\n    .every(isValid)\n}',
  '() => { nodes.every((node) => expect(node.n).toBe(1)) }',
  '() => { wasLeader = node.role === leader }',
  "() => { log('{ a > b }') } // a.every((s) => s || 'no')",
  '(run) => expect(count(run)).not.toBe(2)',
  '(run) => { expect(count(run)).to.equal(2) }',
  '(run) => reader.expect(run.hash)',
  '(all) => {\n  return all\n    .filter(isLeader)\n    .length <= 1\n}',
  "async (sim) => { await expect(sim.call('a', 1)).resolves.toBe(1) }",
  '() => { const subject = expect(a); subject.toBe(1) }',
  '() => { __vi_import_0__.expect.soft(a).toBe(1) }',
  '() => {\n  expect(a, `text`)\n    .toBe(1)\n}',
  '() => { const that = (v) => expect(v); that(1).toBe(1) }',
  '() => { (isNot ? expect(a).not : expect(a)).toBe(1) }',
  '() => { expect(a).to.be.true; expect(b).toBeTruthy() }',
  'e=>{return[e.a,e.b].every(f)}',
  'e=>{if(e.a)return}',
  '() => { all.some((s) => { visit(s); return s.isLast }) }',
  '() => { all.some((s) => { if (s.isLeader) { leader = s; return true } }) }',
  '() => Readable.from(ids).filter(async (id) => await exists(id)).toArray()',
  '() => Readable.from(ids)\n  .map(parse)\n  .filter(async (id) => await exists(id))',
  '(sim) => { ids.forEach(async (id) => { await put(id) }); sim.always(() => expect(n).toBe(1)) }',
  '() => all.forEach((n) => n.stock < 0 && fail(n))',
  '() => all.forEach((n) => (n.stock < 0 ? fail(n) : null))',
  '() => all.forEach((n) => (isLow[n.id] = n.stock < 2))',
  'async () => { ids.forEach(async (id) => { got.push(await get(id)) }); await sim.sleep(9); expect(got).toEqual([1]) }',
  "() => { if (n < 0) throw new Error('negative'); return n < 9 || new Error('large') }",
  '(all) => equal(all.map((s) => ({ count: s.n })), expected)',
  '(all) => isValid(all.map((s) => ({ s })))',
  "(all) => { all.forEach((s) => (names[s.id] = s.name || 'none')); return true }",
  '(all) => { all.forEach((s) => { count(s) }); all.forEach(() => { return }); return true }',
  '(all) => { for (let i = 0; i < n; i++) { a[i] = i > 1 } return true }',
  '() => ({\n  isLarge: a > 1,\n  isSmall:\n    a < 1\n})',
  '() => { expect(machine.run(1)).toBe(2) }',
  '() => { expect(statement.run(id)).toBeDefined() }',
  '() => { expect(() => { revoked.field }).toThrow() }',
  '(all) => all.forEach((s) => { s.ok.should.be.true })',
  // biome-ignore lint/suspicious/noTemplateCurlyInString: source text
  '() => { log(`a ${isKnown ? `${a === b}` : 0}`) }',
])('accepts %s', (source) => {
  expect(lintPredicate(source)).toBeUndefined()
})

it('a test body may use any matcher, but needs one', () => {
  expect(lintPredicate('() => { expect(2).beEven() }', checkMistakes)).toBeUndefined()
  expect(lintPredicate('() => all.forEach((n) => expect(n > 0))', checkMistakes)).toContain(
    'matcher',
  )
})

const node = defineNode('account', { initial: () => ({ items: [] }) })
const lossy = ({ items }) => items.every((item) => item > 0 || 'not positive')

it.for([
  always('p', node, lossy),
  always('p', node, each(lossy)),
  always(
    'p',
    node,
    summed(() => ({}), lossy),
  ),
  alwaysStep('p', node, (state) => state, lossy),
  alwaysWithMemory('p', node, () => ({}), lossy),
  traceProperty('p', { memory: () => ({}), atEnd: lossy }),
])('a property warns of its predicate once (%#)', (property) => {
  expect(takeAssumptionWarnings([property])).toEqual([expect.stringContaining("'p' returns a")])
  expect(takeAssumptionWarnings([property])).toEqual([])
})

it.for([
  [(_, { message }) => message.type !== 'vote', [expect.stringContaining("as 'election.vote'")]],
  [(_, { message }) => message.type === 'election.vote' || null, []],
  [(_, { message }) => message.type !== 'other', []],
  [(_, { message }) => message.type.endsWith('vote') || null, []],
  // The host sends this type too.
  [(_, { message }) => message.type === 'ping' || null, []],
])("onSend warns if it names a part's message without the prefix (%#)", ([onSend, warnings]) => {
  const voter = defineNode('voter', {
    initial: () => ({}),
    boot(_state, ctx) {
      ctx.broadcast({ type: 'vote' })
      ctx.broadcast({ type: 'ping' })
    },
    on: { vote() {}, ping() {} },
  })
  const host = defineNode('host', {
    initial: () => ({}),
    parts: [part('election', voter)],
    boot: (_state, ctx) => ctx.broadcast({ type: 'ping' }),
    on: { ping() {} },
  })
  const holds = [traceProperty('p', { memory: () => ({}), onSend })]
  simulate(scenario({ title: 'Votes', nodes: cluster(2, host()), until: 1, holds }), { seed: 1 })
  expect(takeAssumptionWarnings(holds)).toEqual(warnings)
})

it.for([
  [{ onOutput: (_, { time, value }) => time > value.expires }, 'time'],
  [{ onOutput: ({ seen, last }, { value: { term }, at }) => seen + last + term < at }, null],
  [{ onOutput: (_, { node: id, ...rest }) => id !== rest.value.leader }, null],
  [{ onOutput: (_, output) => output.type !== 'lost' }, 'type'],
  [{ onOutput: (memory, output) => memory.output.type !== output.value.type }, null],
  [{ onOutput: (seen, it) => !seen.some((it) => it.term > 1) || it.at > 0 }, null],
  [{ onOutput: (seen, it) => ![...seen].some(([id, it]) => it.term > id) || it.at > 0 }, null],
  [{ onOutput: (_, { value: [key, count] }) => key !== count }, null],
  [{ onOutput: (_, output) => output.part === '' || 'output.type' }, null],
  [{ onSend: (_, { node, message }) => node !== message.leader }, 'node'],
  [{ onSend: (_, send) => send.bytes < 9 && send.from !== send.to }, null],
  [
    {
      onSend(_, send) {
        return send.type !== 'vote'
      },
    },
    'type',
  ],
])('traceProperty warns of a field that does not exist (%#)', ([callbacks, field]) => {
  const property = traceProperty('p', { memory: () => [], ...callbacks })
  expect(takeAssumptionWarnings([property])).toEqual(
    field ? [expect.stringContaining(`reads the field '${field}'`)] : [],
  )
})
