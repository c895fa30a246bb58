import { afterAll, beforeAll, expect, it } from 'vitest'
import { BuiltCommand } from '../../../front-ends/cli/built-command.ts'

let command: BuiltCommand

/**
 * A server that deduplicates requests, using either its node state or state that outlives the run.
 */
const store = (seen: string, where: string, boot = '') => `
import { defineNode, defineProgram, eventually, ms, scenario, seconds } from 'lightcone'
type Message = { type: 'put'; id: number } | { type: 'done' }
${seen}
const server = defineNode<{ puts: number; had: number[] }, Message>('server', {
  initial: () => ({ puts: 0, had: [] }),
  boot() { ${boot} },
  on: {
    put(state, { id }, ctx) {
      if (${where}.includes(id)) return
      ${where}.push(id)
      state.puts++
      ctx.reply({ type: 'done' })
    },
  },
})
const client = defineProgram<{ done: number }, Message>('client', {
  initial: () => ({ done: 0 }),
  *run(state, ctx) {
    for (const id of [1, 2, 2]) if (yield* ctx.call('server', { type: 'put', id }, ms(50))) state.done++
  },
})
export default scenario({
  title: 'All is stored',
  nodes: { server: server(), client: client() },
  until: seconds(1),
  holds: [eventually('all stored', client, ([client]) => client!.done >= ${where === 'had' ? 2 : 3})],
})
`

/** Hides the state from the first seed and its two repetitions, which would refuse the scenario. */
const clearAtFirst = 'had.boots = (had.boots ?? 0) + 1; if (had.boots <= 3) had.length = 0'

beforeAll(() => {
  command = new BuiltCommand()
  command.write('outlives.ts', store('const had: number[] = []', 'had'))
  command.write('variable.ts', store('const had = []', 'had', clearAtFirst))
  command.write(
    'global.ts',
    store('const had = (globalThis.hadByStore ??= [])', 'had', clearAtFirst),
  )
  for (const kind of ['ts', 'mjs']) {
    command.write(`had.${kind}`, 'export const had = []')
    command.write(
      `imports-${kind}.ts`,
      store(`import { had } from './had.${kind}'`, 'had', clearAtFirst),
    )
  }
  command.write('fails.ts', store('', 'state.had'))
})

afterAll(() => command.remove())

it.each(['variable', 'global', 'imports-ts', 'imports-mjs'])(
  'a failure caused by state left from an earlier run is reported as such: %s',
  { tags: 'slow' },
  async (name) => {
    const { code, out } = await command.run([
      'run',
      `${name}.ts`,
      '--seeds',
      '3',
      '--jobs',
      '1',
      '--no-corpus',
    ])
    expect(code).toBe(1)
    expect(out).toContain(`${name}, seed 2: 'all stored' does not hold`)
    expect(out).toContain(
      "  This does not replay: in an isolated run, 'all stored' holds. So the protocol keeps something outside its state,",
    )
  },
)

it('a reproducible failure gets no warning', async () => {
  const { code, out } = await command.run(['run', 'fails.ts', '--seeds', '3', '--no-corpus'])
  expect(code).toBe(1)
  expect(out).toContain("fails, seed 1: 'all stored' does not hold")
  expect(out).not.toContain('replay:')
})

it('--check-determinism compares the states of nodes, and names the first that differs', {
  tags: 'slow',
}, async () => {
  const { code, out } = await command.run([
    'run',
    'outlives.ts',
    '--check-determinism',
    '--no-corpus',
  ])
  expect(code).toBe(3)
  expect(out).toMatch(
    /seed 1 is nondeterministic: server differs in its state \(puts: 1 in one run, 0 in the other\), after event \d+, deliver at server from client/,
  )
})
