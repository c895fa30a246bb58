import { setTimeout as sleep } from 'node:timers/promises'
import circuitBreaker from '@fastify/circuit-breaker'
import Fastify from 'fastify'
import { simulated } from 'lightcone/inline'
import { expect, test } from 'vitest'
import { expectBug } from './finding.js'

const threshold = 2

function check(outcomes, options) {
  const operations = (random) => Array.from({ length: 4 }, () => random.pick(outcomes))
  return simulated({ operations, seeds: 20, ...options }, async (sim) => {
    let failures = 0
    const api = sim.node('api', async () => {
      const app = Fastify()
      await app.register(circuitBreaker, { threshold, timeout: 300 })
      app.get('/:outcome', { preHandler: app.circuitBreaker() }, async ({ params }) => {
        if (params.outcome !== 'ok') failures++
        if (params.outcome === 'error') throw new Error('failed')
        if (params.outcome === 'slow') await sleep(400)
        return { message: 'ok' }
      })
      return app.listen({ port: 80, host: '0.0.0.0' })
    })
    await sim.until(() => api.value !== undefined)
    for (const outcome of sim.operations) {
      const { message } = await (await fetch(`http://api/${outcome}`)).json()
      if (message === 'Circuit open')
        expect(failures, 'the circuit opened early').toBeGreaterThanOrEqual(threshold)
    }
  })
}

test('one timeout opens a circuit whose threshold is two', () =>
  check(['ok', 'error', 'slow'], expectBug(/opened early/)))

test('control: errors open it at the threshold', () => check(['ok', 'error']))
