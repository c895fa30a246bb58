import { execFileSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { minutes, Simulation, scenario } from 'lightcone'
import { program } from 'lightcone/host'
import { expect, it } from 'vitest'
import { httpClients } from './http-clients.mjs'

const file = fileURLToPath(new URL('http-replies.mjs', import.meta.url))

function runAsProgram(name: string): unknown {
  const nodes = { app: program(file, { args: [name], nodeVersion: process.version }) }
  const world = scenario({ title: name, nodes, until: minutes(1) })
  const simulation = new Simulation(world, { seed: 1, record: true })
  expect(simulation.run().violations).toEqual([])
  const output = [...simulation.journal!].flatMap(
    ({ detail }) => /^stdout: (.*)/.exec(`${detail}`)?.[1] ?? [],
  )
  return JSON.parse(output.join(''))
}

it.each(Object.keys(httpClients))('%s handles each kind of reply as it does on Node', (name) => {
  // An empty environment names no proxy.
  const real = JSON.parse(execFileSync(process.execPath, [file, name], { env: {} }).toString())
  const failure = { error: expect.any(String) }
  expect(real).toMatchObject({
    whole: 'whole',
    chunked: 'chunked',
    cut: failure,
    cutShortOfLength: failure,
    stalled: failure,
    stalledInBody: failure,
    connectionsForThreeRequests: 1,
  })
  expect(runAsProgram(name)).toEqual(real)
})
