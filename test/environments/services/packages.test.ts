import { createRequire } from 'node:module'
import { type ProgramOptions, program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { documentedPackages } from './manual-table.ts'
import { packageUses } from './package-uses.mjs'

const require = createRequire(import.meta.url)
const settings = { corpus: false, budget: 1, diagnostics: 'off' } as const

/** Runs a function body in a program. `simulated` repeats the run, and compares all bytes sent. */
async function evaluate(body: string, options?: ProgramOptions, seed = 1): Promise<unknown> {
  const api = program('./evaluate.mjs', { cwd: '.', args: [body], ...options })
  let result: unknown
  await simulated({ ...settings, seed }, async (sim) => {
    sim.node('api', api)
    result = await (await fetch('http://api')).json()
  })
  return result
}

async function expectAsDocumented(cell: string, outcome: Promise<unknown>): Promise<void> {
  if (cell.startsWith('yes')) expect(await outcome).toBeTruthy()
  else await expect(outcome).rejects.toMatchObject({ name: 'UsageError' })
}

const libraries = documentedPackages.filter(({ name }) => name in packageUses)

it.each(libraries)('$name as a program: $asProgram', ({ name, asProgram }) =>
  expectAsDocumented(
    asProgram,
    evaluate(`return require('./package-uses.mjs').packageUses['${name}'](require('${name}'))`),
  ),
)

it("pino's transports log on the simulated disk", async () => {
  const logs = await evaluate(`
    const targets = [
      { target: 'pino-pretty', options: { destination: 'pretty.log' } },
      { target: 'pino/file', options: { destination: 'json.log' } },
    ]
    require('pino')({ transport: { targets } }).info('started')
    await new Promise((resolve) => setTimeout(resolve, 100))
    return ['pretty.log', 'json.log'].map((file) => require('fs').readFileSync(file, 'utf8'))`)
  expect(logs).toEqual([
    expect.stringMatching(/INFO.*started/),
    expect.stringContaining('"msg":"started"'),
  ])
})

describe('a native addon', () => {
  it.each(['bcrypt', '@node-rs/bcrypt'])(
    '%s gives real hashes, with salts from the seed',
    async (name) => {
      const hash = (seed: number) =>
        evaluate(`return require('${name}').hashSync('word', 4)`, {}, seed)
      expect(require(name).compareSync('word', await hash(1))).toBe(true)
      expect(await hash(1)).not.toBe(await hash(2))
    },
  )

  it('passes its errors to the program', async () => {
    expect(
      await evaluate(`return require('bcrypt').hash('word', 'no salt').catch(String)`),
    ).toContain('Invalid salt')
  })

  it("uses the real machine's binary if the program selects another's", async () => {
    const body = `return typeof require('bcrypt/prebuilds/win32-x64/bcrypt.node').encrypt`
    expect(await evaluate(body)).toBe('function')
  })

  it('has its nested functions', async () => {
    const body = `return String(require('@node-rs/xxhash').xxh3.xxh64('a'))`
    expect(await evaluate(body, { addons: ['@node-rs/xxhash'] })).toBe(
      String(require('@node-rs/xxhash').xxh3.xxh64('a')),
    )
  })

  it('runs only if it is listed', async () => {
    const body = `return require('@node-rs/crc32').crc32('123456789')`
    await expect(evaluate(body)).rejects.toThrow("addons: ['@node-rs/crc32']")
    expect(await evaluate(body, { addons: ['@node-rs/crc32'] })).toBe(0xcbf43926)
  })

  it.each([
    [`require('@node-rs/bcrypt').genSaltSync(4)`, 'different results'],
    [`new (require('@node-rs/xxhash').Xxh32)()`, 'native state'],
    [`require('@node-rs/xxhash').xxh32({ read() {} })`, 'arguments are not plain data'],
  ])('is refused in %s', async (body, reason) => {
    await expect(evaluate(body, { addons: ['@node-rs/xxhash'] })).rejects.toThrow(reason)
  })
})

// These come last, because some packages patch the real process.
it.each(libraries)('$name inline: $inline', ({ name, inline }) => {
  const exports = require(name)
  return expectAsDocumented(
    inline,
    simulated({ ...settings, seed: 1 }, async () => {
      expect(await packageUses[name](exports)).toBe(true)
    }),
  )
})
