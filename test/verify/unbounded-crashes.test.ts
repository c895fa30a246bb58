import {
  always,
  at,
  chaos,
  crash,
  crashes,
  defineNode,
  ms,
  partitions,
  pauses,
  permanentFaults,
  scenario,
  verify,
  wipe,
} from 'lightcone'
import { expect, it } from 'vitest'
import { BuiltCommand } from '../cli/built-command.ts'
import { listKeys } from '../simulator/kernel/emitted-diagnostics.ts'

const counter = defineNode('counter', {
  initial: () => ({ count: 0 }),
  boot: (_state, ctx) => ctx.after(ms(1), 'add'),
  timeout: { add: (state) => state.count++ },
})
const create = (parts) =>
  scenario({
    title: 'Counters',
    nodes: { a: counter(), b: counter(), c: counter() },
    until: ms(100),
    holds: [always('at most 1', counter, (all) => all.every(({ count }) => count <= 1))],
    verify: {},
    ...parts,
  })
const every = ms(10)

it.for([
  ['crashes()', crashes({ every, downFor: [1, 2] })],
  ['chaos()', chaos({ every, lastFor: [1, 2] })],
  ['a timed crash', at(1, crash('a'))],
  ['a wipe', at(1, wipe('a'))],
  ['a conditional crash', { when: () => true, fault: crash('a') }],
  ['a permanent crash', permanentFaults({ kinds: ['crash'], atMost: 1 })],
] as const)('a search is undecided until it has a bound for %s', ([, fault]) => {
  const subject = create({ faults: [fault] })
  const { verdict, diagnostics } = verify(subject)
  expect([verdict, listKeys(diagnostics!)]).toEqual(['undecided', ['not-exercised:crashes']])
  expect(verify(subject, { bounds: { crashes: 1 } }).verdict).toBe('verified')
  expect(verify({ ...subject, verify: { crashes: 0 } }).diagnostics).toBeUndefined()
})

it('pauses and partitions need no bound', () => {
  const timing = { every, lastFor: [1, 2] } as const
  expect(verify(create({ faults: [pauses(timing), partitions(timing)] })).verdict).toBe('verified')
})

it('a search that ends at its expected violation needs no bound', () => {
  const violates = [always('at most 0', counter, (all) => all.every(({ count }) => count === 0))]
  expect(verify(create({ faults: [at(1, crash('a'))], holds: [], violates })).verdict).toBe('shown')
})

it('a checkpoint resumes after crashes: 0 was added', { tags: 'slow' }, async ({
  onTestFinished,
}) => {
  const command = new BuiltCommand()
  onTestFinished(() => command.remove())
  const run = async (bounds: string, options: string) => {
    command.write(
      'counters.js',
      `import { at, crash, defineNode, scenario } from 'lightcone'
      const node = defineNode('node', {
        initial: () => ({ count: 0 }),
        boot: (_state, ctx) => ctx.after(1, 'add'),
        timeout: { add: (state, ctx) => void (++state.count < 9 && ctx.after(1, 'add')) },
      })
      const nodes = { a: node(), b: node() }
      export default scenario({ title: 'Counters', nodes, until: 99, faults: [at(1, crash('a'))], verify: { ${bounds} } })`,
    )
    return (await command.run(`verify ${options}`.split(' '))).code
  }
  const resume = '--resume saved.checkpoint --states 999'
  await run('timeouts: 9', 'counters.js --states 20 --checkpoint saved.checkpoint')
  expect(await run('timeouts: 9, crashes: 1', resume)).toBe(64)
  expect(await run('timeouts: 9', resume)).toBe(2)
  expect(await run('crashes: 0, timeouts: 9', resume)).toBe(0)
  expect(await run('timeouts: 9, crashes: 0', resume)).toBe(0)
})
