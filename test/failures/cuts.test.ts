// Only a cut can bring the failure of `createTicks` forward, so an early report shows that one was made.

import { readFileSync, rmSync } from 'node:fs'
import { at, crash, ms, simulate } from 'lightcone'
import { check } from 'lightcone/fast-check'
import 'lightcone/vitest'
import { expect, it, onTestFinished } from 'vitest'
import { PlayableScenario } from '../../src/failures/recording/playable-scenario.ts'
import { shrinkLabRun } from '../../src/front-ends/learn/exercises/lab-shrinking.ts'
import { BuiltCommand } from '../front-ends/cli/built-command.ts'
import { createTicks } from './cuts/scenarios.ts'

const property = 'no burst'
const ticks = createTicks()
const seed = [1, 2, 3, 4].find((each) => simulate(ticks, { seed: each }).events > 1_000)
const { plan } = simulate(ticks, { seed })
const earlyHeadline = /no burst is violated at receiver after \d{1,2}(\.\d+)? ms/

it('toUphold cuts time out of a run', { tags: 'slow' }, () => {
  const options = { seeds: [seed, seed], corpus: false }
  expect(() => expect(ticks).toUphold(options)).toThrow(earlyHeadline)
})

it('check cuts time out of a run', { tags: 'slow' }, () => {
  const report = new RegExp(`${earlyHeadline.source}.*shrunk from \\d{3,} messages`, 's')
  expect(() => check(createTicks({}, 4), { seed: 1, corpus: false, full: true })).toThrow(report)
})

it('the playground cuts time out of a run', { tags: 'slow' }, () => {
  const playable = new PlayableScenario(ticks, undefined, { engine: '', scenario: 'ticks' })
  const { origin } = playable.createTrace(playable.start({ plan }), plan, property, () => false)
  expect(simulate(ticks, { plan: origin.explained.plan }).endedAt).toBeLessThan(ms(100))
})

it('a lab cuts time out of a run with faults', () => {
  const faults = [at(1, crash('receiver', { lasts: 1 }))]
  const { run } = shrinkLabRun(ticks, { ...plan, faults }, property, {})
  expect(run.endedAt).toBeLessThan(ms(100))
})

it('the command line and its HTML report cut time out of a run', { tags: 'slow' }, async () => {
  const command = new BuiltCommand()
  onTestFinished(() => rmSync(command.folder, { recursive: true }))
  const source = readFileSync(new URL('cuts/scenarios.ts', import.meta.url), 'utf8')
  command.write('ticks.ts', `${source}\nexport default createTicks()\n`)
  const args = ['ticks.ts', '--seed', String(seed), '--no-corpus']
  expect((await command.run(['explain', ...args])).out).toMatch(earlyHeadline)
  await command.run(['run', ...args, '--report', 'run.html'])
  expect(String(command.read('run.html'))).toMatch(earlyHeadline)
})
