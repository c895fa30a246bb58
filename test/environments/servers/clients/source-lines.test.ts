import { createServer } from 'node:http'
import Redis from 'ioredis'
import { seconds, serviceFaults } from 'lightcone'
import { postgres, redis } from 'lightcone/databases'
import { program } from 'lightcone/host'
import { simulated } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { unwrap } from '../../../failures/explain/unwrap.ts'
import { callers } from './callers.mjs'

const [db, cache] = await Promise.all([postgres(), redis()])

/** Returns the line in each request of a report, with the source line of its row. */
async function listSources(app): Promise<string[][]> {
  const { message } = await simulated({ seeds: 1, corpus: false }, async (sim) => {
    sim.node('db', db)
    sim.node('cache', cache)
    sim.node('api', () => createServer((_, response) => response.end()).listen(80))
    sim.node('app', app)
    await sim.sleep(seconds(1))
    expect.fail()
  }).catch((error) => error)
  const rows = unwrap(message).matchAll(/ calls \w+: .*?line-(\d+).*/g)
  return [...rows].map(([row, line]) => [`callers.mjs:${line}`, /\(([^()]*)\)$/.exec(row)?.[1]])
}

describe.each(Object.keys(callers))("a call through %s has the user's line", (name) => {
  it.each([
    ['inline', () => callers[name]],
    ['in a program', () => program('./callers.mjs', { args: [name] })],
  ])('%s', async (_, createApp) => {
    const sources = await listSources(createApp())
    expect(sources.length).toBeGreaterThanOrEqual(3)
    expect(sources.map(([, actual]) => actual)).toEqual(sources.map(([expected]) => expected))
  })
})

it('a queued command whose reply is lost has the line of its repetition', async () => {
  const faults = [serviceFaults({ kinds: ['drop'] })]
  const { message } = await simulated({ seeds: 1, corpus: false, faults }, async (sim) => {
    sim.node('cache', cache)
    const client = new Redis('redis://cache').on('error', () => {})
    const count = await client.incr('count')
    await sim.endFaults()
    expect(count).toBe(1)
  }).catch((error) => error)
  const rows = unwrap(message).match(/ calls cache: incr count.*/gi)
  expect(rows[0]).toContain('never gets the reply')
  expect(rows[0]).toMatch(/\(source-lines.*\)$/)
  // The repetition would print its line if that were another.
  expect(rows[1]).not.toMatch(/:\d+\)$/)
})
