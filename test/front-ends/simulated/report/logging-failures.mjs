// Prints the logs and the reports of some failing tests, as JSON. The argument is a server's file.

import { program } from '../../../../src/entries/host.ts'
import { simulated } from '../../../../src/entries/inline.ts'
import { createViolation } from '../../../../src/front-ends/simulated/suites/model.ts'
import { linearizable, ms, registerModel } from '../../../../src/lightcone.ts'

const printed = []
console.log = (text) => printed.push(text)

const fail = (body, options) =>
  simulated({ seed: 1, corpus: false, ...options }, body).catch(({ message }) => ({
    message,
    output: printed.splice(0).join('\n'),
  }))

async function readStaleValue(sim) {
  await sim.record({ f: 'write', key: 'x', value: 1 }, () => sim.sleep(ms(1)))
  await sim.record({ f: 'read', key: 'x' }, async () => {
    await sim.sleep(ms(100))
    console.info('stale read')
    return 0
  })
  await sim.sleep(ms(100))
  console.info('afterwards')
}

const holds = [linearizable(registerModel())]
const results = {
  history: await fail(readStaleValue, { holds }),
  fullHistory: await fail(readStaleValue, { holds, full: true }),
  program: await fail(async (sim) => {
    sim.node('web', program(process.argv[2]))
    await fetch('http://web')
    console.info('up and running')
    throw new Error('the end')
  }),
  suite: await fail(async (sim) => {
    await sim.sleep(ms(1))
    for (let line = 1; line <= 50; line++) console.info(`line ${line}`)
    throw createViolation('agreement', '')
  }),
}
process.stdout.write(JSON.stringify(results))
