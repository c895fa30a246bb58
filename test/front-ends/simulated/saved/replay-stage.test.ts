import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ms } from 'lightcone'
import { type SimulatedOptions, simulated } from 'lightcone/inline'
import { beforeAll, expect, it } from 'vitest'
import {
  readCorpus,
  type SavedFailure,
  writeFailure,
} from '../../../../src/platform/corpus/corpus.ts'

const corpus = mkdtempSync(join(tmpdir(), 'lightcone-'))
let saved: SavedFailure

function run(options: SimulatedOptions, { isFixed = true, sends = true } = {}) {
  return simulated({ title: 'pings', corpus, seeds: 1, budget: 1, ...options }, async (sim) => {
    sim.node('server', () => {
      createServer((_, response) => response.end()).listen(80)
    })
    if (sends) await (await fetch('http://server/ping')).text()
    await sim.sleep(ms(1))
    expect(isFixed).toBe(true)
  })
}

beforeAll(async () => {
  await expect(run({ save: true }, { isFixed: false })).rejects.toThrow('Keep:   commit')
  saved = readCorpus(corpus).saved[0]!
  return () => rmSync(corpus, { recursive: true })
}, 60_000)

it('a stale file has the same note, found or named', { tags: 'slow' }, async () => {
  const diagnostics = { 'stale-failure': 'error' } as const
  await expect(run({ diagnostics }, { sends: false })).rejects.toThrow('[stale-failure:')
  await expect(run({ diagnostics, replay: saved.path }, { sends: false })).rejects.toThrow(
    '[stale-failure:',
  )
})

it('a plan that no longer fits fails the test, with advice', { tags: 'slow' }, async () => {
  const { plan } = saved.failure
  const replay = join(corpus, 'unfit.json')
  writeFailure(replay, { ...saved.failure, plan: { ...plan, operations: { stranger: [1] } } })
  await expect(run({ replay })).rejects.toThrow(/cannot be replayed: .*stranger.*delete the file/s)
})
