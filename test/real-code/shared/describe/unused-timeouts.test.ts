import { createServer } from 'node:http'
import { ms } from 'lightcone'
import { program } from 'lightcone/host'
import type { Sim } from 'lightcone/inline'
import { describe, expect, it } from 'vitest'
import { catchFailure, runOnce } from '../../inline/run-once.ts'
import { callServer, runClient, unused, used } from './timeout-clients.mjs'

const file = `${import.meta.dirname}/timeout-clients.mjs`

const starters: Record<string, (sim: Sim, name: string) => unknown> = {
  "a program's fetch": (sim, name) =>
    sim.node('client', program(file, { env: { TIMEOUT_CLIENT: name } })),
  "an async node's fetch": (sim, name) => sim.node('client', () => runClient(name, callServer)),
  'a call of a fake'(sim, name) {
    const db = sim.fake('db', { get: async (_: object) => 1 })
    sim.node('client', () => runClient(name, (signal?: AbortSignal) => db.get({ signal })))
  },
}

describe.each(Object.entries(starters))('the timeout of %s', { tags: 'slow' }, (_, start) => {
  async function report(name: string): Promise<string> {
    const { message } = await catchFailure(
      runOnce(async (sim) => {
        sim.node('server', () => {
          createServer((_request, response) => response.end('ok')).listen(80)
        })
        start(sim, name)
        await sim.sleep(ms(300))
        expect.fail('the end')
      }),
    )
    expect(message).toMatch(/^the end/)
    return message
  }

  it.each(Object.keys(unused))('has no row once the call has finished: %s', async (name) => {
    const message = await report(name)
    expect(message).toContain('client calls')
    expect(message).not.toContain('77 ms')
  })

  it.each(Object.keys(used))('keeps its row if it may matter: %s', async (name) => {
    expect(await report(name)).toContain('77 ms')
  })
})
