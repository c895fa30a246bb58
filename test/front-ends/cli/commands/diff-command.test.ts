import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../built-command.ts'
import { ballGame } from '../games.ts'

let command: BuiltCommand
let token = ''

beforeAll(async () => {
  command = new BuiltCommand()
  command.write('ball.ts', ballGame)
  const { out } = await command.run(['replay', 'ball.ts', '--seed', '1', '--without', 'fault#1'])
  token = /npx lightcone replay (lc1_\S+)/.exec(out)![1]!
})

afterAll(() => command.remove())

describe('lightcone diff', () => {
  it('shows how the scripts of two seeds differ, and their first divergence', async () => {
    const { code, out } = await command.run(['diff', 'ball.ts', '1', '2', '--context', '2'])
    expect(code).toBe(0)
    expect(out).toMatch(
      /^A: seed 1: violates few balls after 1 s, \d+ events, hash \w{16}\nB: seed 2: /,
    )
    expect(out).toMatch(
      /Their scripts differ:\n {2}only A {2}the scenario's random network, with seed 1\n/,
    )
    expect(out).toMatch(/\n {2}only A {2}fault#1: at [^\n]+ crash n2 for [^\n]+\n/)
    expect(out).toMatch(/\n {2}only B {2}fault#1: at [^\n]+ crash n2 for [^\n]+\n/)
    expect(out).toMatch(
      /\n\nAfter 4 shared events, a different message \(word: \d+ or \d+\): in A the next event is "n2 ← n1 ball [^\n]+\n\n/,
    )
    const tail = out.trim().split('\n').slice(-6)
    expect(tail.map((line) => line.slice(0, 7))).toEqual([
      '   #3  ',
      '   #4  ',
      'A  #5  ',
      'A  #6  ',
      'B  #5  ',
      'B  #6  ',
    ])
  })

  it('runs a swarm failure until the end time that its parameters give', async () => {
    command.write(
      'swarm.ts',
      `import { always, defineNode, scenario } from 'lightcone'
      const node = defineNode('node', {
        initial: () => ({ rang: false }),
        boot: (_, ctx) => ctx.after(10, 'ring'),
        timeout: { ring: (state) => void (state.rang = true) },
      })
      export default scenario({ until: 5 }, ({ until }) => ({
        title: 'Swarm',
        swarm: { until: [20] },
        nodes: { n1: node(), n2: node() },
        until,
        holds: [always('silent', node, (all) => all.every(({ rang }) => !rang))],
      }))`,
    )
    const replayed = await command.run(['replay', 'swarm.ts', '--seed', '1', '--without', 'n2'])
    const failure = /npx lightcone replay (lc1_\S+)/.exec(replayed.out)![1]!
    const { out } = await command.run(['diff', 'swarm.ts', failure, '2'])
    expect(out).toMatch(/^A: [^\n]*violates silent[^\n]*\nB: [^\n]*violates silent/)
  })

  it('writes bigints and sets as tagged records in JSON', async () => {
    command.write(
      'values.ts',
      `import { defineNode, scenario } from 'lightcone'
      const node = defineNode('node', {
        initial: () => ({}),
        boot: (_, ctx) => void ctx.invoke({ ids: new Set([BigInt(ctx.random.int(0, 1e6))]) }),
      })
      export default scenario({ title: 'Values', nodes: { n1: node() }, until: 1 })`,
    )
    const { code, out } = await command.run(['diff', 'values.ts', '1', '2', '--json'])
    expect(code).toBe(0)
    expect(out).toContain('"ids":{"$lightcone":"Set","value":[{"$lightcone":"bigint"')
  })

  it('reports that a seed is identical to itself', async () => {
    const { code, out } = await command.run(['diff', 'ball.ts', '3', '3'])
    expect(code).toBe(0)
    expect(out).toMatch(/^A: [^\n]+\nB: [^\n]+\n\nThey are the same run\.\n$/)
  })

  it('shows the fault that only one of a token and a seed has', async () => {
    command.write('failure.json', '{"format":"lightcone-failure/2"}')
    const { code, out } = await command.run(['diff', 'ball.ts', '1', token])
    expect(code).toBe(0)
    const differences = /Their scripts differ:\n(.*?)\n\n/s.exec(out)![1]!.split('\n')
    expect(differences).toEqual([
      expect.stringMatching(/^ {2}only A {2}fault#1: at .* crash n2 for /),
    ])
    expect(out).toMatch(
      /\d shared events, a different kind of event: in A the next event is "✂ crash n2 for [^"]+" at /,
    )
    expect((await command.run(['diff', 'ball.ts', '1', 'failure.json'])).code).toBe(64)
  })

  it('prints one object with --json', async () => {
    const { out } = await command.run(['diff', 'ball.ts', '1', '2', '--json'])
    expect(JSON.parse(out)).toMatchObject({
      type: 'diff',
      scenario: 'ball',
      a: { verdict: 'violated', endedAt: 1_000_000 },
      b: { verdict: 'violated' },
      difference: { index: 4, differs: 'detail', path: 'word', divergence: { divergesAt: 5 } },
    })
  })

  it.each([
    [['diff', 'none.ts', '1', '2'], 'none.ts'],
    [['diff', 'ball.ts', '1', 'lc1_xyz'], 'Expected a whole token'],
    [
      ['diff', 'ball.ts', '1', '2', '--context', 'some'],
      'Expected --context to be a number of lines',
    ],
    [['diff', 'ball.ts', '1'], "missing required argument 'b'"],
  ])('%j prints an error and exits with 64', async (args, message) => {
    const { code, out, err } = await command.run(args)
    expect(err).toContain(message)
    expect([code, out]).toEqual([64, ''])
  })
})
