import { execFileSync } from 'node:child_process'
import { postgres } from 'lightcone/databases'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { expect, it } from 'vitest'
import { httpClients } from './http-clients.mjs'
import { documentedPackages } from './manual-table.ts'
import { packageUses } from './package-uses.mjs'
import { requestWhenReady, services } from './services.mjs'

it('the manual lists exactly the packages that are tested', () => {
  expect(documentedPackages.map(({ name }) => name).sort()).toEqual(
    Object.keys({ ...services, ...packageUses, ...httpClients }).sort(),
  )
})

it.each(Object.entries(services))('%s serves a request, with equal hashes', async (_, service) => {
  const { file, build, options, setup, request, reply } = service
  if (build !== undefined)
    execFileSync(process.execPath, build.args, {
      cwd: new URL(build.cwd, import.meta.url),
      env: { ...process.env, ...options.env },
    })
  const db = setup === undefined ? null : await postgres({ setup })
  const api = program(file, { cwd: '.', nodeVersion: process.version, ...options })
  const run = () =>
    simulated({ seed: 1, corpus: false, budget: 1 }, async (sim) => {
      if (db !== null) sim.node('db', db)
      sim.node('api', api)
      expect(await requestWhenReady('http://api:3000', request)).toContain(reply)
    })
  expect((await run())[0].hash).toBe((await run())[0].hash)
})
