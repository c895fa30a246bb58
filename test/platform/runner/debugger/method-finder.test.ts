import { execFileSync } from 'node:child_process'
import { resolve } from 'node:path'
import { runInThisContext } from 'node:vm'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { MethodFinder } from '../../../../src/platform/runner/debugger/method-finder.ts'
import { runAsObserver } from '../../../../src/simulator/kernel/observation.ts'

const prelude = `const state = { acks: [] }
function onVote(m) { state.vote = m; log(m, 1) }
function log(m, level) { state.last = m; return m }
const table = { vote: onVote }
const middleware = (m, next) => { log(m, 1); next() };`

/** The listener of a message, and the text at which its step begins. */
const cases = [
  ['(m) => onVote(m)', 'state.vote'],
  ['(m) => { if (state.isDown) return; log(m, 1); onVote(m) }', 'state.vote'],
  ['(m) => { if (!state.isDown) void onVote(m) }', 'state.vote'],
  ['function receive(m) { onVote(m) }', 'state.vote'],
  [
    "function receive(m) { log(m, 1); switch (m.type) { case 'vote': onVote(m); break } }",
    'state.vote',
  ],
  [
    "function receive(m) { if (m.type === 'a') log(m); else if (m.type === 'vote') onVote(m) }",
    'state.vote',
  ],
  [
    "function receive(m) { if (m.type === 'a') return log(m); if (m.type === 'vote') return onVote(m) }",
    'state.vote',
  ],
  ['function receive(m) { table[m.type](log(m, 1)) }', 'state.vote'],
  ['function receive(m) { const handler = table[m.type]; if (handler) handler(m) }', 'state.vote'],
  ['function receive(m) { (table[m.type] ?? log).call(this, m) }', 'state.vote'],
  [
    "function receive(m, _, Vote = 'vote') { if (m.type === Vote) onVote(m); else log(m) }",
    'state.vote',
  ],
  [
    "async (m) => { const body = await log(m); const ok = m.type === 'a' ? log(body) : m.type === 'vote' ? onVote(log(body)) : null; log(ok) }",
    'state.vote',
  ],
  ["(m) => m.type === 'vote' ? onVote(m) : log(m)", 'state.vote'],
  [
    "(m) => { let body = log(''); m.on('data', (text) => (body += text)); m.on('end', () => { onVote(body); log(m) }) }",
    'state.vote',
  ],
  ["(m) => { state.count = 1; m.on('end', () => onVote(m)) }", 'state.count'],
  ["function onPut(m) { const v = m.type === 'a' ? log(1) : log(2); state.v = v }", 'const v'],
  ['(m) => middleware(m, () => onVote(m))', 'state.vote'],
  ['(m, observe) => [() => observe(log), onVote].forEach((step) => step(m))', 'state.vote'],
  ["(m) => { switch (m.type) { case 'vote': state.count = 1; log(m, 1) } }", 'state.count'],
  ["(m) => { switch (m.type) { case 'vote': Object.keys(m) } log(m, 1) }", 'Object.keys'],
  ["function onPing(m) { log({ type: 'pong' }) }", 'log({'],
  ['function onReply(m) { state.count = 1; table[m.type](m) }', 'state.count'],
  ['function tick() { switch (state.role) { default: log(1) } }', 'switch'],
  ['function onAck(m) { state.acks.push(m); table[m.type](m) }', 'state.acks'],
  ["function promote() { table['vote'](1); log(1) }", 'table'],
  ['function flush() { for (const item of []) log(item) }', '[]'],
  ["function größe() { 'ü→😀'; state.count = 1 }", 'state.count'],
].map(([listener, expected], index) => {
  const source = `(() => { ${prelude}\nreturn ${listener} })()`
  const run = runInThisContext(source, { filename: resolve(`listener-${index}.js`) })
  return { listener, expected: expected!, source, run }
})

describe('the method of an event', { tags: 'slow' }, () => {
  let finder: MethodFinder
  beforeAll(() => {
    finder = new MethodFinder((path) => path.includes('listener-'))
  })
  afterAll(() => finder.close())

  it.each(cases)('of $listener begins at $expected', async ({ source, run, expected }) => {
    finder.beginEvent()
    const on = (_event: string, listener: () => void) => Promise.resolve().then(listener)
    await run({ type: 'vote', on }, runAsObserver)
    const { offset } = finder.endEvent()!
    expect(source.slice(offset, offset + expected.length)).toBe(expected)
  })
})

function runCase(name: string): string {
  const args = [
    '--import=./config/register-source-hooks.mjs',
    '--expose-gc',
    'test/platform/runner/debugger/baseline-code.mjs',
    name,
  ]
  return execFileSync(process.execPath, args, { encoding: 'utf8' })
}

// The crash depends on V8's version, so `test/environments/installed/by-npm.test.ts` runs this on each Node.
describe("after the search for a report's methods, Node survives", { tags: 'slow' }, () => {
  it('the use of a compiler that was loaded from its code cache', () => {
    runCase('write the code cache')
    expect(runCase('read the code cache')).toBe('survived\n')
  })

  it('the use of a module that a file of inline tests has evaluated twice', () => {
    expect(runCase('evaluate a module again')).toBe('survived\n')
  })
})
