import { once } from 'node:events'
import net from 'node:net'
import { resolve } from 'node:path'
import { scenario, seconds, simulate } from 'lightcone'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { describe, expect, test } from 'vitest'

const listSubjects = ({ diagnostics = [] }) =>
  diagnostics.filter(({ code }) => code === 'unsimulated-database').map(({ subject }) => subject)

describe.each(['db', 'localhost'])('a failed connection to %s', (host) => {
  test.each([
    [3_306, ['MySQL']],
    [27_017, ['MongoDB']],
    [8_080, []],
  ])('on port %i names %j', async (port, names) => {
    const app = program(resolve('test/real-code/programs/sockets/connect-once.mjs'), {
      args: [`${port}`, host],
    })
    const run = simulate(scenario({ title: 'Connects', nodes: { app }, until: seconds(9) }), {
      seed: 1,
    })
    expect(listSubjects(run)).toEqual(names)

    const { failingRuns } = await simulated(
      { seeds: 1, corpus: false, fails: /E[A-Z]+/ },
      async () => {
        await once(net.connect(port, host), 'connect')
      },
    )
    expect(listSubjects(failingRuns[0])).toEqual(names)
  })
})

test("an inline test's error has the note", async () => {
  const result = simulated({ seeds: 1, corpus: false }, () => once(net.connect(3_306), 'connect'))
  await expect(result).rejects.toThrow('[unsimulated-database:MySQL]')
  await expect(result).rejects.toThrow('sim.fake')
})

test("a server of the test's own on that port gets no note", async () => {
  const [run] = await simulated({ seed: 1, corpus: false }, async (sim) => {
    sim.node('db', () => net.createServer((far) => far.end()).listen(3_306))
    await once(net.connect(3_306, 'db').resume(), 'close')
  })
  expect(listSubjects(run)).toEqual([])
})
