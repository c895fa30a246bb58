// A shrunk plan that still fails on the corrected code would leave the user's test red for ever.

import { readdirSync, readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { join, resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { crashes, ms, partitions, Simulation, scenario, seconds, uniform } from 'lightcone'
import { program } from 'lightcone/host'
import { type Sim, type SimulatedOptions, simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { RunState } from '../../../../src/real-code/inline/run/run-state.ts'
import { readPage, writePageOfScript } from '../../../platform/runner/reports/page-data.ts'
import { catchFailure, runOnce } from '../../../real-code/inline/run-once.ts'
import {
  emptyFolder,
  inlineProgram,
  writeTempFile,
} from '../../../real-code/programs/inline-programs.ts'

const outages = partitions({ every: ms(100), lastFor: [ms(30), ms(100)] })
const restarts = crashes({ every: ms(100), downFor: [ms(10), ms(50)], nodes: ['bank'] })

/** Makes five payments, each until it is acknowledged, and expects five in the balance. */
async function payFiveTimes(sim: Sim, pay: (id: number) => Promise<unknown>) {
  let balance: unknown
  for (let id = 1; id <= 5;) {
    await sim.sleep(ms(40))
    try {
      balance = await pay(id)
      id++
    } catch {}
  }
  expect(balance).toBe(5)
}

const post = async (id: number) =>
  (await fetch(`http://bank/${id}`, { signal: AbortSignal.timeout(50) })).json()

const bugs: [string, SimulatedOptions['faults'], (isFixed: boolean) => (sim: Sim) => unknown][] = [
  [
    'a node that does not save',
    [restarts],
    (isFixed) => (sim) => {
      sim.node('bank', (node) => {
        const paid = new Set(node.load<number[]>('paid'))
        node.onMessage((id: number) => {
          paid.add(id)
          if (isFixed) node.save('paid', [...paid])
          return paid.size
        })
      })
      return payFiveTimes(sim, (id) => sim.call('bank', id, ms(50)))
    },
  ],
  [
    'an HTTP server that applies a retry',
    [outages],
    (isFixed) => (sim) => {
      sim.node('bank', () => {
        const paid = new Set()
        createServer(({ url }, response) =>
          response.end(`${paid.add(isFixed ? url : {}).size}`),
        ).listen(80)
      })
      return payFiveTimes(sim, post)
    },
  ],
  [
    'a program that applies a retry',
    [outages],
    (isFixed) => {
      const file = writeTempFile(`const paid = new Set()
        require('http').createServer(({ url }, response) =>
          response.end(String(paid.add(${isFixed ? 'url' : '{}'}).size))).listen(80)`)
      return (sim) => {
        sim.node('bank', program(file))
        return payFiveTimes(sim, post)
      }
    },
  ],
]

it.each(bugs)(
  'the shrunk plan of %s passes once that is fixed',
  { tags: 'slow' },
  async (title, faults, createBody) => {
    const options = {
      faults,
      network: { latency: uniform(ms(1), ms(10)) },
      healAt: ms(400),
      until: seconds(3),
    }
    const corpus = emptyFolder()
    await catchFailure(simulated({ ...options, title, corpus }, createBody(false)))
    const file = readdirSync(corpus, { recursive: true, encoding: 'utf8' }).find((name) =>
      name.endsWith('.json'),
    )
    const { plan, original } = JSON.parse(readFileSync(join(corpus, file!), 'utf8'))
    expect(plan).not.toEqual(original)
    const replay = (isFixed: boolean) =>
      simulated({ ...options, plan, corpus: false }, createBody(isFixed))
    await expect(replay(false)).rejects.toThrow('to be 5')
    await replay(true)
  },
)

it("keeps a program's output whole, without its colour codes", { tags: 'slow' }, async () => {
  const api = inlineProgram(`log('x'.repeat(300)); console.error('\\x1b[31mthe café\\x1b[0m')`)
  const simulation = new Simulation(scenario({ title: 'Logs', nodes: { api }, until: ms(1) }), {
    seed: 1,
  })
  const { output } = new RunState(simulation.hosts[0]!.environment, { keepsOutput: true }, true)
  simulation.run()
  expect(output).toEqual(
    ['x'.repeat(300), 'the café'].map((text) => ({ at: 0, node: 'api', text })),
  )
  const { message } = await catchFailure(
    runOnce(async (sim) => {
      sim.node('api', api)
      await sim.sleep(1_000)
      throw new Error('no price')
    }),
  )
  expect(message.replace(/\s+/g, ' ')).toContain('> stderr: the café')
})

it('each failure of one test has its own page', { tags: 'slow' }, () => {
  const { out } = writePageOfScript(
    `import { simulated } from 'lightcone/inline'
    for (const seed of [1, 1001, 1])
      await simulated({ title: 'lock', seed, corpus: false, budget: 0 }, () => {
        throw new Error('from start ' + seed + '.')
      }).catch(({ message }) => console.log(message))`,
  )
  const [first, second, repeated] = out.match(/(?<=Viewer: )\S+/g)!
  expect(JSON.stringify(readPage(first).failure)).toContain('from start 1.')
  expect(JSON.stringify(readPage(second!).failure)).toContain('from start 1001.')
  expect(repeated).toBe(first)
})

it('the failing inputs of a fast-check property share one page', { tags: 'slow' }, () => {
  const { out } = writePageOfScript(
    `import * as fc from '${pathToFileURL(resolve('node_modules/fast-check/lib/fast-check.js'))}'
    import { simulated } from 'lightcone/inline'
    const run = (seed) => simulated({ title: 'lock', seed, budget: 0 }, () => {
      throw new Error('no lock')
    }).catch(({ message }) => console.log(message))
    await fc.assert(fc.asyncProperty(fc.nat(), run), { numRuns: 2, examples: [[1], [2]] })`,
  )
  const [first, second] = out.match(/(?<=Viewer: )\S+/g)!
  expect(second).toBe(first)
})
