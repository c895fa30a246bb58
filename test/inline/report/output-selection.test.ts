import { linearizable, ms, registerModel } from 'lightcone'
import { program } from 'lightcone/host'
import type { Sim, SimulatedOptions } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { createViolation } from '../../../src/inline/suites/model.ts'
import { writeTempFile } from '../../programs/inline-programs.ts'
import { catchFailure, runOnce } from '../run-once.ts'

async function fail(body: (sim: Sim) => unknown, options?: SimulatedOptions) {
  const { log } = console
  const printed: string[] = []
  console.log = (text) => printed.push(text)
  try {
    const { message } = await catchFailure(runOnce(body, options))
    return { message, output: printed.join('\n') }
  } finally {
    console.log = log
  }
}

it.each([false, true])('logs end at the conflict of a history, unless full: %s', async (full) => {
  const { output } = await fail(
    async (sim) => {
      await sim.record({ f: 'write', key: 'x', value: 1 }, () => sim.sleep(ms(1)))
      await sim.record({ f: 'read', key: 'x' }, async () => {
        await sim.sleep(ms(100))
        console.info('stale read')
        return 0
      })
      await sim.sleep(ms(100))
      console.info('afterwards')
    },
    { holds: [linearizable(registerModel())], full },
  )
  expect(output).toContain('stale read')
  expect(output.includes('afterwards')).toBe(full)
})

it('a line that a step shows is not printed again', { tags: 'slow' }, async () => {
  const file = writeTempFile(`console.log('up and running')
    require('http').createServer((_, response) => {
      console.error('a > b')
      response.end()
    }).listen(80)`)
  const { message, output } = await fail(async (sim) => {
    sim.node('web', program(file))
    await fetch('http://web')
    console.info('up and running')
    expect.fail()
  })
  expect(message).toMatch(/up and running.*a > b/s)
  expect(output).not.toContain('web]')
  expect(output).toContain('test] up and running')
})

it("only the last lines precede a suite's report", async () => {
  const { output } = await fail(async (sim) => {
    await sim.sleep(ms(1))
    for (let line = 1; line <= 50; line++) console.info(`line ${line}`)
    throw createViolation('agreement', '')
  })
  expect(output).toMatch(/^\[1 ms test\] line 41\n.*line 50\n.*40 earlier lines/s)
})
