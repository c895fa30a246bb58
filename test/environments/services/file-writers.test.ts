import { ms, serviceFaults } from 'lightcone'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'

// Each replaces the file `state`. lowdb does not sync, and so is correct only without power failures.
it.each([
  ['write-file-atomic', 'await require("write-file-atomic")("state", JSON.stringify(data))', true],
  [
    'its synchronous form',
    'require("write-file-atomic").sync("state", JSON.stringify(data))',
    true,
  ],
  ['lowdb', 'await new (require("lowdb-7/node").JSONFile)("state").write(data)', false],
])('%s survives torn writes', async (_name, save, survivesCrashes) => {
  const body = `
    const { readFileSync } = require('fs')
    JSON.parse(readFileSync('state'))
    for (const data of [['small'], ['large'.repeat(120_000)]]) ${save}
    return JSON.parse(readFileSync('state'))[0].length`
  const api = program('./evaluate.mjs', { cwd: '.', args: [body], files: { state: '[]' } })
  const faults = [serviceFaults({ kinds: survivesCrashes ? ['kill', 'crash'] : ['kill'] })]
  const options = { faults, seeds: 3, corpus: false, diagnostics: 'off' } as const
  const { callCoverage } = await simulated(options, async (sim) => {
    sim.node('api', api)
    await sim.sleep(ms(10))
    await fetch('http://api', { signal: AbortSignal.timeout(1_000) }).catch(() => {})
    await sim.endFaults()
    expect(await (await fetch('http://api')).json()).toBe(600_000)
  })
  expect(callCoverage.skipped.singleFaults).toBe(0)
})
