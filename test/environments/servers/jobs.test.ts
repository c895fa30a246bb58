import { existsSync, readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { ExampleProject } from './example-project.ts'

const source = `
  import { readFileSync } from 'node:fs'
  import { dirname } from 'node:path'
  import { createPacer, log } from './processes.mjs'
  import { redis } from 'lightcone/databases'
  import { simulated } from 'lightcone/inline'
  import Redis from 'ioredis'
  import { expect, test } from 'vitest'

  const store = await redis({ setup: (path) => log('server in ' + dirname(path)) })

  test('counts once', async () => {
    const pace = createPacer('redis')
    let localRuns = 0
    await simulated({ seeds: 120, jobs: 2 }, async (sim) => {
      localRuns = pace()
      sim.node('store', store)
      expect(await new Redis('redis://store').incr('count')).toBe(1)
    })
    expect(localRuns).toBeLessThan(120)
    console.log(readFileSync('log/events', 'utf8'))
  })`

it('each process of a test has its own server, which ends with it', async () => {
  const project = new ExampleProject()
  const processes = readFileSync('test/front-ends/simulated/jobs/processes.mjs', 'utf8')
  project.write('.', { 'processes.mjs': processes, 'count.test.mjs': source })
  project.write('log', {})
  const { status, stdout, stderr } = project.run('vitest/vitest.mjs', 'run', '--reporter=default')
  expect(status, stderr).toBe(0)
  const folders = [...new Set(stdout.match(/(?<=server in ).+/g))]
  expect(folders).toHaveLength(2)
  await expect.poll(() => folders.filter(existsSync), { timeout: 60_000 }).toEqual([])
})
