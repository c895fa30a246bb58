// These need only Node.js, but start too many processes for the usual tests.

import { afterEach, beforeEach, expect, it } from 'vitest'
import { BuiltCommand } from '../../front-ends/cli/built-command.ts'
import { writeLabAnswer, writeScenario } from '../../real-code/external/project-files.ts'

let project: BuiltCommand

beforeEach(() => {
  project = new BuiltCommand()
})

afterEach(() => project.remove())

const run = (line: string) => project.runInNewProcess(line.split(' '))

it('a failure of an external node is found, explained and saved', async () => {
  const faults = 'crashes({ every: ms(100), downFor: [ms(1), ms(5)] })'
  writeScenario(project, { flaw: 'forgets' }, faults)
  const { code, out } = await run('explain ids.ts --seed 1')
  expect([code, out]).toEqual([1, expect.stringContaining('counter.mjs:42')])
  expect(out).not.toMatch(/→ undefined|external-node/)
  expect((await run('run ids.ts --seeds 2 --jobs 2')).code).toBe(1)
  writeScenario(project, {}, faults)
  expect((await run('run ids.ts --seeds 2')).code).toBe(0)
})

it('the error for a hang names the seed and the step', async () => {
  writeScenario(project, { flaw: 'hangs' })
  const { out, err } = await run('run ids.ts --seeds 1 --stall 2s')
  expect(out + err).toMatch(/seed 1: .*step 4 of n1 .* no line in 2 s/)
})

it('learn grades an external answer, and writes a report of its failure', async () => {
  writeLabAnswer(project, { flaw: 'forgets' })
  const { code, out, err } = await run(
    'learn labs/counter --course course --folder student --report run.html',
  )
  expect([code, out + err]).toEqual([1, expect.stringContaining("Part B. Test 'durable'")])
  expect(project.read('run.html').toString()).toContain('<html')
})
