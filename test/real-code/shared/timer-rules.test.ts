import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { runOnce } from '../inline/run-once.ts'
import { runProgram, writeTempFile } from '../programs/inline-programs.ts'
import { runProbes } from './timer-probes.mjs'

function writeScript(): string {
  const probes = readFileSync(new URL('timer-probes.mjs', import.meta.url), 'utf8')
  const print =
    'for (const entry of Object.entries(await runProbes())) console.log(JSON.stringify(entry))'
  return writeTempFile(probes + print, 'main.mjs')
}

function runOnNode(): string[] {
  const output = execFileSync(process.execPath, ['--no-warnings', writeScript()])
  return String(output).trim().split('\n')
}

it('the timers of an inline node behave as those of Node.js', async () => {
  let results = {}
  await runOnce(async (sim) => {
    results = await sim.node('app', () => {}).run(runProbes)
  })
  expect(Object.entries(results).map((entry) => JSON.stringify(entry))).toEqual(runOnNode())
})

it('the timers of a program behave as those of Node.js', { tags: 'slow' }, () => {
  expect(runProgram(writeScript())).toEqual(runOnNode())
})
