import { expect, it } from 'vitest'
import { scenario, seconds } from '../../../../src/engine.ts'
import type { ProgramOptions } from '../../../../src/real-code/programs/launch.ts'
import { inlineProgram, runAndGetOutput } from '../inline-programs.ts'

// `time-zone.node.mjs` compares local times with those of Node.js.

const run = (code: string, env: NonNullable<ProgramOptions['env']>) =>
  runAndGetOutput(
    scenario({ title: 'p', nodes: { n1: inlineProgram(code, { env }) }, until: seconds(1) }),
  )

it('a program has the zone of its option env', () => {
  const code = 'log(new Date().getHours())'
  expect(run(code, { TZ: 'Asia/Tokyo' })).toEqual(['9'])
  expect(run(code, () => ({ TZ: 'America/New_York' }))).toEqual(['19'])
  expect(run(code, {})).toEqual(['0'])
})

it('a zone without a name is refused when the program uses local time', () => {
  const env = { TZ: 'JST-9' }
  expect(run('log(new Date().getUTCHours())', env)).toEqual(['0'])
  expect(() => run('try { new Date().getHours() } catch {}', env)).toThrow('TZ=JST-9')
})
