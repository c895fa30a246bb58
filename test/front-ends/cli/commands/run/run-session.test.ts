import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { BuiltCommand } from '../../built-command.ts'

/** The rolls that the first 100 seeds give, by the first seed that gives each. */
const rollOfSeed = { 1: 19, 18: 14, 46: 4, 88: 21 }
const unseenRoll = 17

const dice = (fields: string, onBoot = '') => `
import { writeSync } from 'node:fs'
import { always, defineNode, each, mean, scenario, sometimes } from 'lightcone'
const block = (time) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, time)
const die = defineNode('die', {
  initial: () => ({ roll: 0 }),
  boot(state, ctx) { state.roll = ctx.random.int(1, 30); ctx.measure('roll', state.roll); ${onBoot} },
})
const never = (bad) => always('not ' + bad, die, each(({ roll }) => roll !== bad))
export default scenario({ title: 'A die', nodes: { a: die() }, until: 1, ${fields} })`

let command: BuiltCommand
const run = (line: string, options = {}) => command.run(['run', ...line.split(' ')], options)
const countSeeds = ({ out, err }: { out: string; err: string }) =>
  Number(/Runs: ([\d,]+) seeds/.exec(out + err)![1]!.replace(',', ''))

beforeAll(() => {
  command = new BuiltCommand()
  for (const [seed, roll] of Object.entries(rollOfSeed))
    command.write(`at-${seed}.ts`, dice(`holds: [never(${roll})]`))
  command.write('passes.ts', dice(`holds: [never(${unseenRoll})]`))
})

afterAll(() => command.remove())

describe('a bare run', () => {
  it.each([
    [1, 16],
    [18, 32],
    [46, 64],
  ])(
    'that fails at seed %i ends with seed %i, and says how to run all',
    { tags: 'slow' },
    async (seed, last) => {
      const result = await run(`at-${seed}.ts --no-corpus`)
      expect(result.code).toBe(1)
      expect(countSeeds(result)).toBe(last)
      expect(result.out).toContain('; to run all seeds, add --seeds 100\n')
    },
  )

  it('has nothing to add if its last block fails', async () => {
    const { out } = await run('at-88.ts --no-corpus')
    expect(out).toMatch(/100 seeds +violated 'not 21' \(1 run\)\n/)
  })

  it('that passes equals one with --seeds', async () => {
    expect(await run('passes.ts --verbose')).toEqual(await run('passes.ts --verbose --seeds 100'))
  })

  it('ends each scenario by itself, on any number of threads', { tags: 'slow' }, async () => {
    const line = 'at-1.ts passes.ts at-46.ts --no-corpus --jobs'
    const alone = await run(`${line} 1`)
    expect(countSeeds(alone)).toBe(16 + 100 + 64)
    expect(await run(`${line} 3`)).toEqual(alone)
  })

  it("leaves out the later generations of a scenario's own seeds", async () => {
    command.write('many.ts', dice('holds: [never(19)], seeds: 2500'))
    expect((await run('many.ts --no-corpus')).out).toMatch(/ 16 seeds .* add --seeds 2500\n/)
  })

  it('of a program, whose blocks alternate with guided runs, ends with the first block too', {
    tags: 'slow',
  }, async () => {
    command.write('coin.js', "if (Math.random() < 0.5) throw new Error('Tails')")
    command.write(
      'coin.ts',
      `import { scenario } from 'lightcone'
import { program } from 'lightcone/host'
export default scenario({ title: 'A coin', nodes: { a: program('./coin.js') }, until: 1000 })`,
    )
    expect(countSeeds(await run('coin.ts --no-corpus --jobs 1'))).toBe(16)
  })

  it('does not judge what needs all seeds', { tags: 'slow' }, async () => {
    const late = "sometimes('late', die, ([{ roll }]) => roll === 21)"
    const low = "mean('low', 'roll', { below: 2 })"
    const fields = `holds: [never(19), ${low}], reaches: [${late}], diagnostics: 'error'`
    command.write(
      'goals.ts',
      dice(fields, "if (state.roll === 21) ctx.after(0, 'late')").replace(
        'boot(',
        'timeout: { late() {} }, boot(',
      ),
    )
    const { code, out } = await run('goals.ts --no-corpus --strict --verbose')
    expect(out).toMatch(/16 seeds +violated 'not 19' \(1 run\); to run all seeds/)
    expect(out).not.toMatch(/\blate|\blow|never/)
    expect(code).toBe(1)
  })

  it('does not say that a handler never ran, if only a skipped seed reaches it', {
    tags: 'slow',
  }, async () => {
    const source = dice('holds: [never(4)]', "if (state.roll === 14) ctx.after(0, 'late')")
    command.write('skips.ts', source.replace('boot(', 'timeout: { late() {} }, boot('))
    await run('skips.ts --corpus skipped')
    // The saved failure ends this run after a block in which no seed fails.
    const result = await run('skips.ts --corpus skipped --verbose')
    expect(countSeeds(result)).toBe(16)
    expect(result.out).not.toMatch(/\blate\b/)
  })

  it('runs only the first block while a saved failure fails, and all seeds after the fix', {
    tags: 'slow',
  }, async () => {
    command.write('saved.ts', dice('holds: [never(4)]'))
    expect(countSeeds(await run('saved.ts --corpus kept'))).toBe(64)
    const again = await run('saved.ts --corpus kept')
    expect(again.out).toMatch(/16 seeds +1 saved failure does not pass; to run all seeds/)
    expect(again.code).toBe(1)
    expect(countSeeds(await run('saved.ts --corpus kept --seeds 100'))).toBe(100)
    command.write('saved.ts', dice('holds: [never(4)]', 'if (state.roll === 4) state.roll = 5'))
    const fixed = await run('saved.ts --corpus kept')
    expect([fixed.code, countSeeds(fixed)]).toEqual([0, 100])
  })
})

describe('all seeds run after a failure', () => {
  it.each([
    '--seeds 100',
    '--json',
    '--reporter junit',
    '--reporter github-actions',
    '--until-quiet',
  ])('with %s', { tags: 'slow' }, async (flags) => {
    expect(countSeeds(await run(`at-1.ts --no-corpus ${flags}`))).toBe(100)
  })

  it('with --check-determinism', { tags: 'slow' }, async () => {
    expect(countSeeds(await run('at-1.ts --no-corpus --check-determinism --jobs 1'))).toBe(100)
  })

  it('with --for', { tags: 'slow' }, async () => {
    const { out, err } = await run('at-1.ts --no-corpus --for 3s --jobs 1 --ledger log.jsonl')
    expect(countSeeds({ out, err })).toBeGreaterThan(16)
    expect(out).not.toContain('to run all seeds')
  })

  it('in a shard', async () => {
    expect((await run('at-1.ts --shard 1/1')).out).toContain('100 of 100 runs, 5 failed')
  })

  it('in a scenario that expects a violation', async () => {
    command.write('expects.ts', dice('holds: [never(19)], violates: [never(21)]'))
    expect(countSeeds(await run('expects.ts --no-corpus'))).toBe(100)
  })
})

describe('with piped output', () => {
  it('the first failure is printed while the seeds go on', {
    tags: ['slow', 'posix'],
  }, async () => {
    command.write('endless.ts', dice('holds: [never(19)]', 'block(10)'))
    const { code, err } = await run('endless.ts --no-corpus --seeds 1000000 --jobs 1', {
      keepsProgress: true,
      onStderr: (kill: (signal: string) => void) => setTimeout(() => kill('SIGINT'), 1_500),
    })
    expect(err.match(/^lightcone: ✗ .*/gm)).toEqual([
      "lightcone: ✗ endless, seed 1: 'not 19' does not hold",
    ])
    expect(code).toBe(130)
  })
})
